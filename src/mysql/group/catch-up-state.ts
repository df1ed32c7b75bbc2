/** Names and reads the channel through which a member catches up outside its group (docs/adr/0058). */
import { compareVersions } from '../dialect-for-version.ts';
import type { CatchUpChannel } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';

export const CATCH_UP_NAME = "'catch_up'";
export const FOR_CATCH_UP = `FOR CHANNEL ${CATCH_UP_NAME}`;

/**
 * The bit that is added to the member's server_id while it catches up. An ordinary channel silently skips
 * every transaction with the server's own id, such as the last ones of a former primary. No member's usual id
 * has this bit.
 */
export const ID_BIT = 2 ** 31;
/** An SQL condition that is true from the start of a catch-up until its end or a restart of the server. */
export const IS_CATCHING_UP = `(@@global.server_id >= ${ID_BIT})`;

export const CATCH_UP_CHANNEL =
  'SELECT c.SOURCE_UUID AS donor, c.RECEIVED_TRANSACTION_SET AS received, c.SERVICE_STATE AS receiver,' +
  ' a.SERVICE_STATE AS applier FROM performance_schema.replication_connection_status c' +
  ` JOIN performance_schema.replication_applier_status a USING (CHANNEL_NAME) WHERE CHANNEL_NAME = ${CATCH_UP_NAME}`;

/** True if this MySQL version can catch up outside its group. Older ones recover inside it. */
export const canCatchUp = (version: string): boolean => compareVersions(version, '8.0.27') >= 0;

export async function readCatchUpChannel({ server }: MemberSession): Promise<CatchUpChannel | undefined> {
  const [row] = await server.rows(CATCH_UP_CHANNEL);
  return (
    row && {
      donor: row.donor ?? '',
      received: (row.received ?? '').replace(/\s+/g, ''),
      isReceiving: row.receiver === 'ON',
      isApplying: row.applier === 'ON',
    }
  );
}
