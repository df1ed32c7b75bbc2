/**
 * The clients as a program of its own, for a pod. Each line of its standard input is the number of the round that begins. When the input ends,
 * it reads all registers once more and prints what the clients saw, as JSON. Arguments: host, rounds, seed. The password is that of root.
 */
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { createConnection } from 'mysql2';
import { Clients, create } from './clients.ts';

const [host = '', rounds = '', seed = ''] = process.argv.slice(2);

const connect = async () => {
  const server = createConnection({
    host,
    port: Number(process.env.SQL_PORT ?? 3306),
    user: 'root',
    password: readFileSync(`${process.env.CREDENTIALS ?? '/etc/mysql-credentials'}/root-password`, 'utf8'),
    connectTimeout: 1_000,
    ssl: { rejectUnauthorized: false },
  }).promise();
  server.on('error', () => undefined);
  await server.connect();
  return server;
};

async function main(): Promise<void> {
  const server = await connect();
  for (const statement of create(Number(rounds))) await server.query(statement);
  server.destroy();
  const clients = new Clients(Number(seed), connect);
  for await (const line of createInterface({ input: process.stdin })) clients.turnTo(Number(line));
  await clients.stop();
  await clients.readAll(Number(rounds));
  const { operations, sights } = clients.diary;
  process.stdout.write(`${JSON.stringify({ operations, sights })}\n`, () => process.exit());
}

void main();
