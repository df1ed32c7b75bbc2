/**
 * Applies the Secret's passwords to this member's system accounts. The SQL comes from accounts.sh, which also
 * runs at each server start.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { SECRET_KEY, USER_ROOT_KEY } from '../../../api/secret-keys-and-values.ts';
import { ALL_ACCOUNTS, holderIn } from '../../../mysql/activity/describe-lock-holders.ts';
import { readLongHeldLocks } from '../../../mysql/locks/find-locks-blocking-account-changes.ts';
import type { RotationPort } from '../../tasks/accounts/rotate-system-account-passwords.ts';
import { readText } from '../pod-local-file-io.ts';
import { digestOf } from '../secret-digest.ts';
import type { PodContext } from '../shared-dependencies.ts';

const KEYS = [SECRET_KEY.operator, SECRET_KEY.replication, SECRET_KEY.root, USER_ROOT_KEY];

export const BACKUP_LOCKS =
  "SELECT COUNT(*) FROM performance_schema.metadata_locks WHERE OBJECT_TYPE IN ('GLOBAL', 'BACKUP LOCK') AND LOCK_TYPE = 'SHARED'";

/** Matches the timestamp with which the shell scripts begin each log line. */
const LOG_TIMESTAMP = /^\d{4}-\S+Z /gm;

/** Returns a file's modification time in milliseconds since the epoch, or 0 if the file does not exist. */
const modified = (path: string): number => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;

export const rotationPort = ({ server, tools, folders: { credentials, run } }: PodContext): RotationPort => ({
  secret: () => digestOf(KEYS.map((key) => readText(credentials, key))),
  lastStart() {
    // Each server start writes start.sql just before it reads the Secret (start_member in server.sh).
    const started = modified(join(run, 'start.sql'));
    // The folder itself is checked too, because only its modification time shows that a key was removed.
    return {
      id: started,
      hasSecret: ['.', ...KEYS].every((key) => modified(join(credentials, key)) < started),
    };
  },
  async setAccounts(signal) {
    const statements = await tools.run('accounts', { tool: 'accounts' }, signal);
    if (statements.exitCode !== 0) throw new Error(statements.errors.replace(LOG_TIMESTAMP, '').trim());
    const wait = await server.inSession(signal, async (sql) => {
      const isLocked = (await sql.value(BACKUP_LOCKS)) !== '0';
      const holder = holderIn(ALL_ACCOUNTS, await readLongHeldLocks(sql));
      return holder ? { holder } : isLocked && {};
    });
    if (wait) return wait;
    // The mysql client outlives the agent and continues after an error (--force), so it always reaches the
    // statement that restores super_read_only.
    const { exitCode, errors } = await tools.run(
      'set-accounts',
      { tool: 'mysql', args: ['--force'], input: statements.output },
      signal,
    );
    if (exitCode !== 0 || errors) throw new Error(errors.trim() || `mysql ended with ${exitCode}`);
    return 'set';
  },
});
