/** Why a member that is not ONLINE could not start, by its error log and by the note of the last command. */

import { ADMIN_PORT, SQL_PORT } from '../../api/names.ts';
import type { MemberAnswer, Refusals } from '../members.ts';
import type { MemberSession } from '../sql/member.ts';
import { redactedEntry } from '../sql/redact.ts';
import { PREEMPTIVE_GC } from './certification.ts';
import { lastFailedStart } from './failed-start.ts';

/** How MY-013467 begins: the group has admitted the member, but can neither clone it nor send it the binary logs that it needs. */
export const NO_DONOR = 'No valid or ONLINE members exist to get the missing data from the group';
/** Without a donor to clone, a member may also try the binary logs, and stay RECOVERING until its retries are used up. */
const LOGS_PURGED = /error 1236 .*purged/s;
export const needsClone = (trouble: string): boolean =>
  trouble.startsWith(NO_DONOR) || LOGS_PURGED.test(trouble);

/** MY-013780, which names no port. */
const NO_CONNECTION =
  /^(Failed to establish MySQL client connection in Group Replication)\. Error establishing.*/s;
const PORTS_ADVICE =
  `members must reach each other on ports ${SQL_PORT} and ${ADMIN_PORT}. If a firewall or mesh closes ${ADMIN_PORT},` +
  ' open it, or set spec.config.admin_address to 127.0.0.1 and delete the pods of all members';

const MOST_NAMED = 5;

const HAS_DONOR =
  "SELECT 1 FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = 'group_replication_recovery'" +
  " AND SERVICE_STATE = 'ON' AND RECEIVED_TRANSACTION_SET <> ''";

/** Undefined: no start has ever failed. */
export async function startTrouble(
  session: MemberSession,
  isRecovering: boolean,
): Promise<Pick<MemberAnswer, 'refused' | 'trouble'> | undefined> {
  const [[logged], noted] = await Promise.all([
    session.server.rows(session.dialect.refusal),
    lastFailedStart(session),
  ]);
  if (!logged && !noted) return undefined;
  const times = Number(logged?.times ?? 0);
  const byLog: Refusals | undefined = times > 0 ? { times, secondsAgo: Number(logged?.ago) } : undefined;
  const refused = noted
    ? {
        // the log tells only of groups
        times: Math.max(noted.times, noted.kind === 'group' ? times : 0),
        secondsAgo: noted.secondsAgo,
        failed: noted.kind,
      }
    : byLog;
  // a join that succeeds logs errors too, of a seed that did not answer or of a donor without the binary logs
  if (isRecovering && (await session.server.rows(HAS_DONOR)).length > 0) return { refused, trouble: '' };
  const words = redactedEntry(unwrapped(noted?.message ?? String(logged?.message ?? '')));
  return {
    refused,
    trouble: refused
      ? await withPersisted(words.replace(NO_CONNECTION, `$1: ${PORTS_ADVICE}`), session)
      : words,
  };
}

/** A plugin's message without the words that the server puts around it. */
const unwrapped = (message: string): string => message.replace(/^Plugin \w+ reported: '(.*)'$/s, '$1');

/** They outlast the pod and win over spec.config, so neither a new pod nor a corrected spec helps. */
async function withPersisted(words: string, { server, dialect }: MemberSession): Promise<string> {
  const names = (dialect.persisted ? await server.rows(dialect.persisted) : [])
    .map(({ name }) => String(name))
    .filter((name) => name !== PREEMPTIVE_GC);
  if (names.length === 0) return words;
  const spoken = words.toLowerCase().replace(/[ -]/g, '_');
  const sorted = names.toSorted((a, b) => Number(spoken.includes(b)) - Number(spoken.includes(a)));
  const named = `${sorted.slice(0, MOST_NAMED).join(', ')}${names.length > MOST_NAMED ? ', …' : ''}`;
  return `${words.replace(/[.\s]+$/, '')}. If a persisted variable is the cause (${named}), run RESET PERSIST with its name on this member, then restart its pod`;
}
