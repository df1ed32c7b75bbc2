/** The statements of a handover, and the file by which stop.sh asks for it. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { holdChannel } from '../../mysql/channel.ts';
import type { HandoverPort } from '../tasks/handover.ts';
import { readLine } from './files.ts';
import type { Pod } from './pod.ts';
import { literal, type Sql } from './sql.ts';

/** Milliseconds. Waiting for a server that hangs must leave time for its shutdown. */
const [TIMEOUT, SCHEDULER_TIMEOUT] = [15_000, 2_000];

export function handoverPort({ server, folders }: Pod): HandoverPort {
  const request = join(folders.run, 'stopping');
  const within = <Value>(timeout: number, work: (sql: Sql) => Promise<Value>): Promise<Value> =>
    server.inSession(AbortSignal.timeout(timeout), work, timeout);

  return {
    isStopRequested: () => existsSync(request),
    confirmStop: () => rmSync(request, { force: true }),
    async stopEventScheduler() {
      await within(SCHEDULER_TIMEOUT, (sql) => sql.results('SET GLOBAL event_scheduler = OFF'));
    },
    async leaveGroup() {
      await within(TIMEOUT, (sql) => sql.results('STOP GROUP_REPLICATION'));
    },
    async view() {
      const [own = [], peers = []] = await within(TIMEOUT, (sql) =>
        sql.results(`SELECT @@server_uuid AS id; ${server.dialect.peers}`),
      );
      const secondaries = peers.filter(({ state, role }) => state === 'ONLINE' && role === 'SECONDARY');
      return {
        isPrimary: peers.some(({ id, role }) => id === own[0]?.id && role === 'PRIMARY'),
        successor: secondaries.flatMap(({ id }) => id ?? []).sort()[0],
      };
    },
    handOver: (successor) =>
      within(TIMEOUT, async (sql) => {
        const { setPrimary } = server.dialect;
        if (!setPrimary) throw new Error(`MySQL ${server.version} cannot switch its primary`);
        if (readLine(folders.config, 'follow')) await holdChannel((statement) => sql.results(statement));
        return (await sql.value(setPrimary(literal(successor)))) ?? '';
      }),
  };
}
