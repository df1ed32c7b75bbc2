/**
 * A test application that moves money between accounts. A trigger turns each row that its client inserts into
 * a transfer, in the same transaction.
 */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { clientsOf, WRITTEN } from '../../e2e/faults/clients.ts';
import type { E2eTest } from '../../e2e/support/e2e.ts';
import { pollCluster } from '../../e2e/support/kubectl.ts';
import { local, primaryOf } from '../../e2e/support/members.ts';

const ACCOUNTS = 500;
const OPENING_BALANCE = 1_000;

const SCHEMA = `${WRITTEN};
USE orders;
CREATE TABLE accounts (id INT PRIMARY KEY, balance BIGINT NOT NULL);
CREATE TABLE transfers (id INT PRIMARY KEY, payer INT NOT NULL, payee INT NOT NULL, amount INT NOT NULL);
INSERT INTO accounts VALUES ${Array.from({ length: ACCOUNTS }, (_, id) => `(${id}, ${OPENING_BALANCE})`)};
DELIMITER //
CREATE TRIGGER transfer AFTER INSERT ON written FOR EACH ROW BEGIN
  DECLARE payer, payee, amount INT;
  SET payer = FLOOR(RAND() * ${ACCOUNTS}), payee = FLOOR(RAND() * ${ACCOUNTS}), amount = 1 + FLOOR(RAND() * 100);
  UPDATE accounts SET balance = balance - amount WHERE id = payer;
  UPDATE accounts SET balance = balance + amount WHERE id = payee;
  INSERT INTO transfers VALUES (NEW.id, payer, payee, amount);
END//`;

const READ = `START TRANSACTION READ ONLY, WITH CONSISTENT SNAPSHOT;
SELECT JSON_ARRAYAGG(JSON_ARRAY(id, balance)) FROM orders.accounts;
SELECT IFNULL(JSON_ARRAYAGG(JSON_ARRAY(id, payer, payee, amount)), '[]') FROM orders.transfers`;

/** The account balances and money transfers that one server holds. */
export interface Books {
  readonly accounts: readonly (readonly [id: number, balance: number])[];
  readonly transfers: readonly (readonly [id: number, payer: number, payee: number, amount: number])[];
}

async function booksOn(at: E2eTest, pod: string): Promise<Books> {
  const [accounts = '', transfers = ''] = (await local(at, pod, READ)).split('\n');
  return { accounts: JSON.parse(accounts), transfers: JSON.parse(transfers) };
}

const missingIn = ({ transfers }: Books, acknowledged: readonly number[]): number[] => {
  const stored = new Set(transfers.map(([id]) => id));
  return acknowledged.filter((id) => !stored.has(id));
};

/**
 * Returns a message for missing transfers and for wrong balances, or an empty list if the ledger is right.
 */
export function errorsIn(books: Books, acknowledged: readonly number[], accounts = ACCOUNTS): string[] {
  const moved = new Map<number, number>();
  for (const [, payer, payee, amount] of books.transfers) {
    moved.set(payer, (moved.get(payer) ?? 0) - amount);
    moved.set(payee, (moved.get(payee) ?? 0) + amount);
  }
  const missing = missingIn(books, acknowledged);
  const wrong = books.accounts.filter(([id, balance]) => balance !== OPENING_BALANCE + (moved.get(id) ?? 0));
  const excess = books.accounts.reduce((sum, [, balance]) => sum + balance, -accounts * OPENING_BALANCE);
  return [
    missing.length > 0 && `${missing.length} acknowledged transfers are missing, from ${missing[0]} on`,
    wrong.length > 0 && `${wrong.length} balances do not follow from the transfers`,
    excess !== 0 && `the sum of the balances is off by ${excess}`,
  ].filter((error) => error !== false);
}

export type Ledger = Awaited<ReturnType<typeof openLedger>>;

export async function openLedger(at: E2eTest) {
  const primary = () => primaryOf(at, 'm');
  await pollCluster('the database is there', 60, async () => local(at, await primary(), 'USE orders'));
  await local(at, await primary(), SCHEMA);
  const clients = await clientsOf(at, ['plain']);
  const givenUp = new Set<number>();
  const acknowledged = () => clients.rows.map(({ id }) => Number(id)).filter((id) => !givenUp.has(id));
  return {
    write: () => clients.write(),
    acknowledged,
    /**
     * Returns the times of the transfers acknowledged after `since`, in milliseconds since 1970 by the
     * client's clock.
     */
    timesSince: (since: number) => clients.rows.map(({ time }) => time).filter((time) => time > since),
    /**
     * Call this after the user has set the accept-data-loss annotation. It drops from the expected transfers
     * those acknowledged between `from` and `until` that the primary lacks, and returns how many they are.
     */
    async giveUp(from: number, until: number): Promise<number> {
      const atRisk = clients.rows
        .filter(({ time }) => time > from && time < until)
        .map(({ id }) => Number(id));
      const lost = missingIn(await booksOn(at, await primary()), atRisk);
      for (const id of lost) givenUp.add(id);
      return lost.length;
    },
    /**
     * Throws unless, within a minute, each pod has every acknowledged transfer and balances that match its
     * transfers.
     */
    async check(pods: readonly string[]): Promise<void> {
      const expected = acknowledged();
      for (const pod of pods)
        await pollCluster(`the ledger on ${pod} is right`, 60, async () => {
          assert.deepEqual(errorsIn(await booksOn(at, pod), expected), []);
          return true;
        });
    },
    /**
     * Throws unless all pods soon hold identical ledgers, including unacknowledged transfers. The client must
     * have stopped.
     */
    async compare([first = '', ...others]: readonly string[]): Promise<void> {
      for (const pod of others)
        await pollCluster(`${pod} has the ledger of ${first}`, 30, async () =>
          isDeepStrictEqual(await booksOn(at, pod), await booksOn(at, first)),
        );
    },
    stop: () => at.kubectl('delete', 'pod', 'clients'),
    [Symbol.dispose]: () => clients[Symbol.dispose](),
  };
}
