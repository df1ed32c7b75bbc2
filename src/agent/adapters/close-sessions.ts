/** Finds and closes the sessions of applications. */

import { FROM_APPLICATIONS } from '../../mysql/sessions/filters.ts';
import { killMatchingSessions } from '../../mysql/sessions/kill.ts';
import type { SessionsPort } from '../tasks/close-sessions-on-demotion.ts';
import { readText } from './pod-local-file-io.ts';
import type { PodContext } from './shared-dependencies.ts';

/**
 * An SQL condition on the error summary tables for ER_OPTION_PREVENTS_STATEMENT, with which a read-only
 * server refuses a write.
 */
const REFUSED = 'ERROR_NUMBER = 1290 AND SUM_ERROR_RAISED > 0';
const APPLICATIONS = `SELECT PROCESSLIST_ID AS id ${FROM_APPLICATIONS} AND @@global.super_read_only`;
const SESSIONS = {
  all: APPLICATIONS,
  refused: `${APPLICATIONS} AND THREAD_ID IN (SELECT THREAD_ID FROM performance_schema.events_errors_summary_by_thread_by_error WHERE ${REFUSED})`,
};
const REFUSALS = `SELECT IFNULL(SUM(SUM_ERROR_RAISED), 0) FROM performance_schema.events_errors_summary_global_by_error WHERE ${REFUSED}`;

export const sessionsPort = ({ server, folders, duration }: PodContext): SessionsPort => ({
  routeLag: duration('ROUTE_LAG', 2),
  roleLabel: () => readText(folders.podInfo, 'role')?.trim(),
  refusedWrites: async () => (server.dialect.countsErrors ? Number(await server.value(REFUSALS)) : undefined),
  closeSessions: (which, signal) =>
    server.inSession(signal, (sql) => killMatchingSessions(sql, SESSIONS[which])),
});
