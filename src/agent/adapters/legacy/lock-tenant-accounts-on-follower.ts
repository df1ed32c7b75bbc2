/**
 * Finds and locks the tenants' accounts on a member of a follower, and ends their sessions.
 *
 * Legacy (data of ab5f151): A follower that was seeded by that release has unlocked tenant accounts, so the
 * agent lifts super_read_only for one unlogged statement that locks them.
 */
import { followerGroupIn, promotionGtidUuid } from '../../../mysql/group/follower-group-uuids.ts';
import { OWN_LOG_OFF } from '../../../mysql/report/unlogged-writes.ts';
import { USER_SESSIONS } from '../../../mysql/sessions/filters.ts';
import { killSession } from '../../../mysql/sessions/kill.ts';
import {
  lockTenantAccountsSql,
  readTenantAccountNames,
} from '../../../mysql/source/lock-copied-tenant-accounts.ts';
import { lockTimeoutFor } from '../../../mysql/sql/lock-timeouts.ts';
import { CLIENT_PREAMBLE } from '../../../mysql/sql/session-init-sql.ts';
import type { TenantsPort } from '../../tasks/legacy/lock-tenant-accounts-on-follower.ts';
import { BACKUP_LOCKS } from '../accounts/password-rotation.ts';
import { readLine } from '../pod-local-file-io.ts';
import { onlyIf } from '../run-statement-if.ts';
import type { PodContext } from '../shared-dependencies.ts';

const isFollowing = (group: string): string =>
  `NOT GTID_SUBSET('${promotionGtidUuid(group)}:1', @@global.gtid_executed)`;

const lockStatements = (group: string, users: readonly string[]): string[] => [
  CLIENT_PREAMBLE,
  OWN_LOG_OFF,
  'SET GLOBAL super_read_only = OFF',
  onlyIf(isFollowing(group), lockTenantAccountsSql(users)),
  `SET ${lockTimeoutFor('restoreReadOnly')}`,
  // Restore super_read_only only if read_only is still on, because a promotion may have lifted it meanwhile.
  'SET GLOBAL super_read_only = @@global.read_only',
];

export const tenantsPort = ({ server, tools, folders }: PodContext): TenantsPort => ({
  followerGroup: () => followerGroupIn(readLine(folders.config, 'my.cnf')),
  unlocked: (group) =>
    server.inSession(undefined, (sql) =>
      readTenantAccountNames(sql, `account_locked = 'N' AND ${isFollowing(group)}`),
    ),
  async lock(group, users) {
    if ((await server.inSession(undefined, (sql) => sql.value(BACKUP_LOCKS))) !== '0')
      throw new Error('the accounts of MysqlDatabases cannot be locked during a backup');
    // The mysql client outlives the agent and continues after an error (--force), so it always reaches the
    // statement that restores super_read_only.
    const { exitCode, errors } = await tools.run('lock-tenants', {
      tool: 'mysql',
      args: ['--force'],
      input: `${lockStatements(group, users).join(';\n')};\n`,
    });
    if (exitCode !== 0 || errors) throw new Error(errors.trim() || `mysql ended with ${exitCode}`);
  },
  endSessions: (group) =>
    server.inSession(undefined, async (sql) => {
      // List the sessions before the locked accounts, so that a session opened after an account was unlocked
      // is never killed.
      const sessions = await sql.rows(USER_SESSIONS);
      const locked = new Set(
        await readTenantAccountNames(sql, `account_locked = 'Y' AND ${isFollowing(group)}`),
      );
      for (const { id, user } of sessions)
        if (locked.has(user ?? '')) await killSession((query) => sql.rows(query), Number(id));
    }),
});
