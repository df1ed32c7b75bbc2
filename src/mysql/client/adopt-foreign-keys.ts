/**
 * Gives a joining member its group's kind of foreign keys. A new volume starts with the default for new data,
 * and recovery from the binary log would leave it at that. A failover would then change what REPLACE deletes.
 */
import { Retryable } from '../../errors.ts';
import {
  CREATE_MARKER,
  canChooseForeignKeys,
  DROP_MARKER,
  hasMarker,
  NATIVE_KEYS,
} from '../config/foreign-keys-marker.ts';
import { OWN_LOG_OFF } from '../report/unlogged-writes.ts';
import type { MemberSession } from '../sql/member-session.ts';

/** What one member of a group says about its foreign keys. */
export interface MemberKeys {
  /** True if its data use InnoDB's own keys whenever spec.config does not choose. */
  readonly isNative: boolean;
  readonly isPrimary: boolean;
}

export async function readMemberKeys({ server, version }: MemberSession): Promise<MemberKeys> {
  const primary = await server.rows(
    "SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_ID = @@server_uuid AND MEMBER_ROLE = 'PRIMARY'",
  );
  return {
    isNative: !canChooseForeignKeys(version) || (await hasMarker(server)),
    isPrimary: primary.length > 0,
  };
}

/**
 * Selects the running value, if the marker has determined it. The option comes from another file if
 * spec.config sets it, and from none in a pod of an earlier release. A restart would then change nothing.
 */
const VALUE_FROM_MARKER =
  `SELECT @@global.${NATIVE_KEYS} AS native FROM performance_schema.variables_info` +
  ` WHERE VARIABLE_NAME = '${NATIVE_KEYS}' AND VARIABLE_PATH LIKE '%/foreign-keys.cnf'`;

/**
 * Sets the joiner's marker as the primary has it, because clients have seen the primary's behaviour. Returns
 * true if mysqld is restarting to apply it, in which case a later join must follow.
 */
export async function adoptForeignKeys(
  { server }: MemberSession,
  group: readonly MemberKeys[],
): Promise<boolean> {
  const model = group.find(({ isPrimary }) => isPrimary) ?? group[0];
  if (!model) throw new Retryable('cannot join the group, because none of its members could be queried');
  if ((await hasMarker(server)) !== model.isNative) {
    await server.query(OWN_LOG_OFF);
    // The server stays read_only meanwhile.
    await server.query('SET GLOBAL super_read_only = OFF');
    try {
      await server.query(model.isNative ? CREATE_MARKER : DROP_MARKER);
    } finally {
      await server.query('SET GLOBAL super_read_only = ON');
    }
  }
  const [running] = await server.rows(VALUE_FROM_MARKER);
  if (!running || (Number(running.native) === 1) === model.isNative) return false;
  await server.query('RESTART');
  return true;
}
