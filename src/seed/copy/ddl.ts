/** Runs definitions on the target. They hold no rows, so the log may have what the server says of them. */
import { quoteName } from '../../mysql/sql/quote.ts';
import { during, explained, isRefusal } from './failure.ts';
import type { Bytes, CopySession } from './session.ts';

/** Deprecated syntax and character sets; a definer whose account comes later. */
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
    await during('choosing a database', this.session.query(`USE ${quoteName(database)}`));
    this.#database = database;
  }

  /** `what` as in "the table shop.orders". */
  async create(what: string, statement: Bytes): Promise<void> {
    const warnings = await this.session
      .execute(statement)
      .catch((error: unknown) => Promise.reject(this.failure(what, error)));
    for (const { code, message } of warnings)
      if (!EXPECTED_WARNINGS.includes(code)) this.say(`${what}: warning ${code}: ${message}`);
  }

  failure(what: string, error: unknown): unknown {
    if (isRefusal(error)) this.say(`${what}: ${error.message}`);
    return explained(error, `creating ${what}`);
  }
}
