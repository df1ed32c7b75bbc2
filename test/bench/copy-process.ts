/** One copy in a process of its own, so that its memory can be told. Prints its peak in MiB. */
import { createConnection } from 'mysql2/promise';
import { copyDatabases } from '../../src/seed/copy/copy.ts';

const { source, socketPath } = JSON.parse(process.argv[2] ?? '');
await copyDatabases({
  connectSource: () => createConnection({ ...source, ssl: { rejectUnauthorized: false } }),
  connectTarget: () => createConnection({ socketPath, user: 'root' }),
  excludedSchemas: [],
  say: (line) => console.error(`… ${(performance.now() / 1_000).toFixed(1)} s: ${line}`),
});
console.log(process.resourceUsage().maxRSS / 1_024);
