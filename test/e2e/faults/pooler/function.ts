/**
 * A Knative function with a pool of ten connections. Each request uses all ten, and returns the pod's name.
 */
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { createPool } from 'mysql2/promise';

const pool = createPool({
  uri: process.env.DATABASE_URL ?? '',
  allowPublicKeyRetrieval: true,
  connectionLimit: 10,
  connectTimeout: 60_000,
});

createServer((_, response) => {
  const inserts = Array.from({ length: 10 }, () => pool.query('INSERT INTO visits VALUES ()'));
  // The pause makes requests slow enough for Knative to add pods.
  Promise.all([...inserts, pause(2_000)]).then(
    () => response.end(hostname()),
    (error) => response.writeHead(500).end(String(error)),
  );
}).listen(8_080);
process.on('SIGTERM', () => process.exit());
