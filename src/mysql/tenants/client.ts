/** Implements the `Tenants` interface for real MySQL servers. */

import { SQL_PORT } from '../../api/object-names-labels-and-ports.ts';
import { ACCOUNTS_REPLY_LIMIT_BYTES } from '../accounts/apply-users-and-databases.ts';
import { findRemovedUsers } from '../accounts/find-removed-users.ts';
import type { Access, Member } from '../members-interface.ts';
import { toFailure } from '../sql/classify-errors.ts';
import { connectionDetailsOf, type Target } from '../sql/connect.ts';
import { type MemberSession, withMemberSession } from '../sql/member-session.ts';
import { getLock } from '../sql/named-lock.ts';
import { quoteText } from '../sql/quote.ts';
import { endSessionsOf, endStaleSessions } from './count-and-kill-sessions.ts';
import { executeStep } from './execute-step.ts';
import { awaitDiskSpace, hasStuckCommit } from './lock-and-space-checks.ts';
import { planTenants } from './plan.ts';
import { readState } from './read-server-state.ts';
import { runPlan, withoutClaimSteps } from './run-plan.ts';
import { withTableStats } from './table-stats.ts';
import type { Tenants } from './tenants-interface.ts';

/**
 * The time that one reconcile may spend on tenants before it leaves the remaining MysqlDatabases to the next
 * one. It is short, like the timeout below, because a failover may be waiting for the reconcile to end.
 */
const BUDGET_MS = 3_000;
/** The timeout of the whole session that applies the tenants' changes. */
const TIMEOUT_MS = 8_000;
/**
 * A query that returns 1 if the server is writable and this session gets the tenants' lock. The lock keeps
 * two reconciler processes from assigning the same name.
 */
const MAY_WRITE = `SELECT NOT @@global.read_only AND ${getLock("'mysql_operator.tenants'", 0)} AS value`;

const value = async ({ server }: MemberSession, query: string): Promise<unknown> =>
  (await server.rows(query))[0]?.value;

/**
 * Creates the `Tenants` client. `reach` overrides the address of servers that do not listen at their pod's IP
 * and the default port. `extraLoginMs` lengthens the timeouts for a server that shares a busy machine.
 */
export function mysqlTenants(
  reach?: (member: Member) => Pick<Target, 'host' | 'port'>,
  extraLoginMs = 0,
): Tenants {
  function on<T>(
    member: Member,
    access: Access,
    signal: AbortSignal,
    work: (session: MemberSession, target: Target) => Promise<T>,
  ): Promise<T> {
    const place = { ...connectionDetailsOf(member, access), port: SQL_PORT, ...reach?.(member) };
    const target = {
      ...place,
      ...access.operator,
      connectTimeout: BUDGET_MS + extraLoginMs,
      replyLimit: ACCOUNTS_REPLY_LIMIT_BYTES,
    };
    return withMemberSession(target, TIMEOUT_MS + extraLoginMs, signal, (session) =>
      work(session, target),
    ).catch((error: unknown) => {
      throw toFailure(member.name, error);
    });
  }
  return {
    apply: (primary, access, wanted, mayWrite, signal) =>
      on(primary, access, signal, async (session, target) => {
        const isLowOnSpace = mayWrite === 'ifRoom';
        const writes =
          mayWrite &&
          !(isLowOnSpace && (await hasStuckCommit(session))) &&
          Number(await value(session, MAY_WRITE)) === 1;
        const state = await readState(session, access.groupName, wanted);
        const plan = planTenants(wanted, state);
        // On an almost full volume, each step first tests for space with a write to the owners table. That
        // table does not exist before the first tenant, so no step can run then.
        const lacksTable = isLowOnSpace && state.owners.length === 0;
        const end = performance.now() + BUDGET_MS;
        const result = await runPlan(
          mayWrite === true ? plan : withoutClaimSteps(plan),
          async (step) => {
            if (isLowOnSpace) await awaitDiskSpace(session);
            await executeStep(step, { session, target, group: access.groupName });
          },
          () => writes && !lacksTable && performance.now() < end,
        );
        const executed = await value(session, 'SELECT @@global.gtid_executed AS value, RELEASE_ALL_LOCKS()');
        const outcomes = await withTableStats(session.server, wanted.requests, result.outcomes);
        return { ...result, outcomes, executed: String(executed) };
      }),
    endSessions: (member, access, after, signal, extraSessions) =>
      on(member, access, signal, async (session) => {
        const wait = `SELECT WAIT_FOR_EXECUTED_GTID_SET(${quoteText(after)}, 1) AS value`;
        const hasCaughtUp = after === '' || Number(await value(session, wait)) === 0;
        await endStaleSessions(session, extraSessions);
        return hasCaughtUp;
      }),
    removedUsers: (primary, access, wanted, signal) =>
      on(primary, access, signal, (session) => findRemovedUsers(session, wanted)),
    endSessionsOf: (member, access, users, signal) =>
      on(member, access, signal, (session) => endSessionsOf(session, ...users)),
  };
}
