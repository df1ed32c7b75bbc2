/**
 * Keeps the queries that a merge (merge.ts) has sent to the primary without locks, each with a digest of its
 * answer. The plan of an undo comes from such a merge, which depends on nothing else that can change. So if
 * the same queries give the same answers under locks, the undo can commit that merge's result without
 * computing it again.
 */
import { createHash } from 'node:crypto';
import { isMissing } from '../../mysql/accounts/tenant-owners-table.ts';
import type { Rows } from '../../mysql/sql/queryable.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import type { UndoSession } from '../base/session.ts';

/**
 * The table of the queries, on the Job's private server. They are not kept in memory, because together they
 * contain the key of every row that the mistakes have changed.
 */
const CREATE_READS =
  'CREATE TABLE noted_reads (place INT PRIMARY KEY, query LONGTEXT CHARACTER SET utf8mb4, digest CHAR(64))';

const digestOf = (rows: Rows): string => createHash('sha256').update(JSON.stringify(rows)).digest('hex');

export class NotedReads {
  readonly #db: UndoSession;
  #count = 0;

  private constructor(db: UndoSession) {
    this.#db = db;
  }

  /** `db` is the session of the workspace. The reads of an earlier merge are forgotten. */
  static async begin(db: UndoSession): Promise<NotedReads> {
    await db.run('DROP TABLE IF EXISTS noted_reads');
    await db.run(CREATE_READS);
    return new NotedReads(db);
  }

  /** Keeps a query and the digest of its answer. `lockingQuery` is the query with FOR UPDATE or FOR SHARE. */
  async note(lockingQuery: string, answer: Rows): Promise<void> {
    this.#count += 1;
    await this.#db.run(
      `INSERT INTO noted_reads VALUES (${this.#count}, ${quoteText(lockingQuery)}, '${digestOf(answer)}')`,
    );
  }

  /** Repeats the queries with their locks, and resolves with false at the first answer that has changed. */
  async stillHold(primary: UndoSession): Promise<boolean> {
    for (let place = 1; place <= this.#count; place += 1) {
      const [[query, digest] = []] = await this.#db.run(
        `SELECT query, digest FROM noted_reads WHERE place = ${place}`,
      );
      const answer = await primary
        .queryBytes(String(query))
        .catch((error: unknown) => (isMissing(error) ? undefined : Promise.reject(error)));
      if (!answer || digestOf(answer) !== digest) return false;
    }
    return true;
  }
}
