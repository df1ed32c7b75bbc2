/**
 * Runs DDL on the target. The statements contain no row data, so the server's warnings and errors may be
 * logged in full.
 */
import { quoteName } from '../sql/quote.ts';
import { asCopyFailure, isRefusal, withCopyErrors } from './copy-errors.ts';
import type { Bytes, CopySession } from './raw-bytes-session.ts';

/**
 * The warnings that are not logged: deprecated syntax or character sets, and a definer whose account is
 * copied later.
 */
const EXPECTED_WARNINGS = [1287, 1681, 3719, 3778, 4079, 6124, 1449];

export class Ddl {
  readonly session: CopySession;
  readonly say: (line: string) => void;
  #database: string | undefined;

  constructor(session: CopySession, say: (line: string) => void) {
    this.session = session;
    this.say = say;
  }

  async use(database: string): Promise<void> {
    if (database === this.#database) return;
    await withCopyErrors('choosing a database', this.session.query(`USE ${quoteName(database)}`));
    this.#database = database;
  }

  /**
   * Runs a DDL statement and logs unexpected warnings. `what` names the object in messages, as in "the table
   * shop.orders".
   */
  async create(what: string, statement: Bytes): Promise<void> {
    const warnings = await this.session
      .execute(statement)
      .catch((error: unknown) => Promise.reject(this.failure(what, error)));
    for (const { code, message } of warnings)
      if (!EXPECTED_WARNINGS.includes(code)) this.say(`${what}: warning ${code}: ${message}`);
  }

  failure(what: string, error: unknown): unknown {
    if (isRefusal(error)) this.say(`${what}: ${error.message}`);
    return asCopyFailure(error, `creating ${what}`);
  }
}
