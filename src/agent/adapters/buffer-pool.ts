/** Reads how far the server has loaded its buffer pool, and makes it save the list of its pages. */
import type { BufferPoolPort } from '../tasks/keep-buffer-pool-warm.ts';
import type { PodContext } from './shared-dependencies.ts';

const NAMES = ['load_status', 'reads', 'read_ahead'].map((name) => `'Innodb_buffer_pool_${name}'`);
const STATUS = `SHOW GLOBAL STATUS WHERE Variable_name IN (${NAMES.join(', ')}, 'Innodb_pages_created', 'Uptime')`;
const IS_DEFAULT =
  "SELECT 1 FROM performance_schema.variables_info WHERE VARIABLE_NAME = 'innodb_buffer_pool_dump_pct'" +
  " AND VARIABLE_SOURCE = 'COMPILED'";

/** Returns the loaded share from Innodb_buffer_pool_load_status, or undefined if no load is running. */
function loadedShare(status: string): number | undefined {
  const [, loaded, all] = /^Loaded (\d+)\/(\d+) pages/.exec(status) ?? [];
  if (all) return Number(loaded) / Number(all);
  return status.startsWith('Loading ') ? 0 : undefined;
}

export const bufferPoolPort = ({ server }: PodContext): BufferPoolPort => ({
  async read() {
    const rows = await server.rows(STATUS);
    const text = (suffix: string) => rows.find((row) => row.Variable_name?.endsWith(suffix))?.Value ?? '';
    return {
      loaded: loadedShare(text('load_status')),
      uptimeSeconds: Number(text('Uptime')),
      newPages: Number(text('reads')) + Number(text('read_ahead')) + Number(text('pages_created')),
    };
  },
  async saveAllPages() {
    // MySQL 5.7 does not show where the value of a variable comes from.
    if (!server.dialect.persisted || !(await server.value(IS_DEFAULT))) return;
    await server.results('SET GLOBAL innodb_buffer_pool_dump_pct = 100');
  },
  async save() {
    await server.results('SET GLOBAL innodb_buffer_pool_dump_now = ON');
  },
});
