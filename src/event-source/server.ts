/**
 * Queries a MySQL server for its GTID sets, settings and character sets, and has it convert text. None of
 * these queries reads a user's table.
 */
import { type GtidSet, parseGtidSet } from '../mysql/gtid.ts';
import { sessionOptionsOf, type Target } from '../mysql/sql/connect.ts';
import { quoteName } from '../mysql/sql/quote.ts';
import { Session } from '../mysql/sql/session.ts';
import { messageOf } from '../util/error-message.ts';
import type { Charsets } from './values/text.ts';

const QUERY_TIMEOUT_MS = 15_000;

export const logIn = (target: Target, signal: AbortSignal): Promise<Session> =>
  Session.open({ ...sessionOptionsOf(target, signal), isLimitPerStatement: true, timeout: QUERY_TIMEOUT_MS });

export interface ServerState {
  readonly uuid: string;
  readonly executed: GtidSet;
  readonly purged: GtidSet;
  readonly logsColumnNames: boolean;
  readonly ignoresCase: boolean;
}

export async function readServerState(session: Session): Promise<ServerState> {
  const [[uuid, executed, purged, metadata, lowerCase] = []] = await session.query(
    'SELECT @@server_uuid, @@global.gtid_executed, @@global.gtid_purged, @@global.binlog_row_metadata, @@lower_case_table_names',
  );
  return {
    uuid: uuid ?? '',
    executed: parseGtidSet(executed ?? ''),
    purged: parseGtidSet(purged ?? ''),
    logsColumnNames: metadata === 'FULL',
    ignoresCase: lowerCase !== '0',
  };
}

/**
 * The query that converts text to UTF-8 has failed, as after a lost connection. The value itself may be
 * valid, so the source reconnects and retries instead of stopping with NotDecodable.
 */
export class ConversionFailed extends Error {}

/**
 * Returns the server's character sets, and a function that converts text to UTF-8. That function opens a
 * second session, which `signal` closes, because `session` becomes the binlog dump.
 */
export async function readCharsets(session: Session, target: Target, signal: AbortSignal): Promise<Charsets> {
  const rows = await session.query('SELECT ID, CHARACTER_SET_NAME FROM information_schema.COLLATIONS');
  let converter: Session | undefined;
  return {
    names: new Map(rows.map(([id, name]) => [Number(id), name ?? ''])),
    async convert(bytes, charset) {
      try {
        if (!converter?.isOpen) converter = await logIn(target, signal);
        const original = `CONVERT(x'${bytes.toString('hex')}' USING ${quoteName(charset)})`;
        const [[text, length] = []] = await converter.query(
          `SELECT CONVERT(t USING utf8mb4), LENGTH(t) FROM (SELECT ${original} AS t) AS one`,
        );
        // The server cuts the text short at bytes that are not valid in their character set.
        return Number(length) === bytes.length ? (text ?? undefined) : undefined;
      } catch (cause) {
        throw new ConversionFailed(`text in ${charset} cannot be converted: ${messageOf(cause)}`, { cause });
      }
    },
  };
}
