/**
 * Compares the members' rows and accounts. The agent logs in as the operator even on its own server, because
 * that account's sessions do not keep a Mysql from sleeping.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { ComparisonVerdict } from '../../../mysql/agent-protocol/unlogged-writes-codecs.ts';
import { type AccountOutcome, compareAccounts } from '../../../mysql/checksum/compare-member-accounts.ts';
import {
  compareServers,
  type Server,
  type TablesComparison,
} from '../../../mysql/checksum/compare-tables.ts';
import { keepOutOfDigests } from '../../../mysql/checksum/prepare-session.ts';
import { MAX_TABLES } from '../../../mysql/checksum/survey-writes.ts';
import { shownTable } from '../../../mysql/sql/catalog.ts';
import type { Row, Sql } from '../../../mysql/sql/queryable.ts';
import { Session } from '../../../mysql/sql/session.ts';
import { anySignal } from '../../../util/any-signal.ts';
import type { MemberComparisonPort } from '../../tasks/unlogged/compare-member-data.ts';
import { peerLogin } from '../peer-login.ts';
import { readLine } from '../pod-local-file-io.ts';
import type { PodContext } from '../shared-dependencies.ts';

/** The timeout of the login to each member. */
const LOGIN_TIMEOUT_MS = 10_000;
/**
 * The fraction of time that the comparison's session on each member spends reading. It pauses for the rest.
 */
const LOAD = 0.25;
const MAX_NAMED = 5;

const MEMBERS =
  'SELECT MEMBER_ID AS uuid, MEMBER_HOST AS host, MEMBER_PORT AS port, MEMBER_ROLE AS role FROM performance_schema.replication_group_members' +
  " WHERE MEMBER_STATE = 'ONLINE' AND MEMBER_VERSION NOT LIKE '5.%'";
const TABLES = "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE'";

async function findMembers(sql: Sql, uuids: readonly string[]): Promise<Row[]> {
  const online = await sql.rows(MEMBERS);
  const found = uuids.flatMap((wanted) => online.filter(({ uuid }) => uuid === wanted));
  if (found.length < uuids.length) throw new Error('a member is not ONLINE, or runs MySQL 5.7');
  if (found[0]?.role !== 'PRIMARY') throw new Error('the primary has changed');
  if (Number(await sql.value(TABLES)) > MAX_TABLES)
    throw new Error(`there are more than ${MAX_TABLES} tables`);
  return found;
}

/**
 * Summarizes the differing tables and accounts by member. `copies` maps each server's name in the comparison
 * to its server_uuid.
 */
export function comparisonVerdictOf(
  { others }: TablesComparison,
  copies: ReadonlyMap<string, string>,
  accounts: readonly AccountOutcome[] = [],
): ComparisonVerdict {
  const different = [...copies].flatMap(([name, uuid]) => {
    const tables = others.filter((one) => one.result === 'different' && one.servers.includes(name));
    const own = accounts.filter(({ result, server }) => result === 'different' && server === name);
    const named = [
      ...own.map(({ account }) => `the account ${account}`),
      ...tables.map(({ table }) => shownTable(table)),
    ];
    return named.length > 0 ? [{ uuid, count: named.length, tables: named.slice(0, MAX_NAMED) }] : [];
  });
  const unknown = others.find((one) => one.result === 'unknown');
  const changing = accounts.find(({ result }) => result === 'unknown');
  return {
    different,
    ...(changing && { unknown: `the account ${changing.account} keeps changing` }),
    ...(unknown && { unknown: `${shownTable(unknown.table)}: ${unknown.reason}` }),
  };
}

const podOf = ({ host }: Row): string => host?.split('.')[0] ?? '';

export const memberComparisonPort = ({ server, folders, pod }: PodContext): MemberComparisonPort => ({
  self: () => pod,
  request: () => readLine(folders.config, 'member-comparison'),
  executed: async () => (await server.value('SELECT @@global.gtid_executed')) ?? '',
  async compare(uuids, signal, onProgress) {
    if (!server.dialect.showPair)
      throw new Error(`MySQL ${server.version} has no certificate that the agent can verify`);
    const members = await server.inSession(signal, (sql) => findMembers(sql, uuids));
    const ended = new AbortController();
    const session = { timeout: LOGIN_TIMEOUT_MS, signal: anySignal([signal, ended.signal]) };
    try {
      const servers = new Map<Server, string>();
      for (const member of members) {
        const login = peerLogin(folders, { host: member.host ?? '', port: Number(member.port) });
        const db = await Session.open({ ...login, ...session });
        await keepOutOfDigests(db);
        servers.set({ name: `${podOf(member)}:${member.port}`, db }, member.uuid ?? '');
      }
      const [original, ...copies] = servers.keys();
      if (!original) throw new Error('the request names no member');
      const clock = { now: () => performance.now(), sleep: (pause: number) => sleep(pause, 0, { signal }) };
      // Skip the rows of MEMORY tables. A clone does not copy them, so rebuilding a member could never remove
      // such a difference.
      const comparison = await compareServers({
        original,
        copies,
        load: LOAD,
        clock,
        onProgress,
        skipsMemoryRows: true,
      });
      const accounts = await compareAccounts({ original, copies }, clock.sleep);
      return comparisonVerdictOf(
        comparison,
        new Map([...servers].map(([{ name }, uuid]) => [name, uuid])),
        accounts,
      );
    } finally {
      ended.abort();
    }
  },
});
