/**
 * Chooses the account as which a view, trigger, routine or event runs. It fails in use if that account is missing
 * or lacks rights. Without a DEFINER it would run as the operator's own account.
 */
import { unquoted } from '../../../mysql/sql/lexer.ts';
import { quoteName } from '../../../mysql/sql/quote.ts';
import { ACCOUNT, type Statement, tableOf } from '../parse/read.ts';
import { atLine } from '../parse/split.ts';
import { IDENTIFIER, pattern, type Sql } from '../parse/sql.ts';
import type { Note } from './definitions.ts';
import type { Privilege, Rights } from './rights.ts';

export interface Accounts {
  /** As user@host. */
  readonly accounts: readonly string[];
  /** Of the spec. */
  readonly users: readonly { readonly name: string; readonly owner?: readonly string[] }[];
  /** Absent: every account is taken to have those that it needs. */
  readonly rights?: Rights;
  /** Those that the server has, as database.name. */
  readonly tables?: readonly string[];
  readonly functions?: readonly string[];
  /** --keep-definers */
  readonly keepsDefiners?: boolean;
}

/** ALTER EVENT sets the definer too. With another DELIMITER, other statements may come first. */
const START = String.raw`(?:^|;)\s*(?:CREATE (?:OR REPLACE )?|ALTER (?!\s*(?:PROCEDURE|FUNCTION)\b))(?:ALGORITHM\s*=\s*\w+ )?`;
const OBJECT = String.raw`(VIEW|TRIGGER|PROCEDURE|FUNCTION|EVENT)\b\s*(?:IF NOT EXISTS\b\s*)?(?:(${IDENTIFIER})\s*\.)?`;
/** The groups are all before the definer, its user and host, and the object's kind and database. */
const HEAD = pattern`(${START})(?:DEFINER\s*=\s*${ACCOUNT}(?:\s*\(\s*\))?)?(?=\s*(?:SQL SECURITY \w+ )?${OBJECT})(?![^(]*\bRETURNS \w+ SONAME\b)`;
const QUALIFIED = pattern`(?<![\w$@.])(${IDENTIFIER})\s*\.\s*(${IDENTIFIER})`;
const AS_INVOKER = pattern`\bSQL SECURITY INVOKER\b`;
/** Every account may read these, or a part of them. */
const PUBLIC_TABLE = /^(information_schema\.|performance_schema\.(global|session)_)/i;
const NEEDED: Readonly<Record<string, Privilege>> = { view: 'Select', trigger: 'Trigger', event: 'Event' };
const ROOT = 'root@%';

export const accountName = (user: string, host: string): string =>
  `${unquoted(user)}@${unquoted(host).toLowerCase() || '%'}`;

/** mysqldump replaces it by the real view. */
const isPlaceholder = (sql: Sql): boolean =>
  sql.text.startsWith('/*!50001 CREATE VIEW') && !sql.is(/\b(FROM|TABLE)\b|[(;]/i);

function changeInWords(named: string | undefined, exists: boolean, chosen: string): string {
  const change = named ? `changed the ${exists ? '' : 'unknown '}DEFINER ${named}` : 'set a missing DEFINER';
  return `${change} to ${chosen}${chosen === ROOT ? ', who has all privileges' : ''}`;
}

interface Program {
  readonly sql: Sql;
  readonly line: number;
  /** In lower case. */
  readonly kind: string;
  readonly database: string;
}

export class Definers {
  readonly #server: Accounts;
  readonly #accounts: Set<string>;
  /** The dump itself looks after their rights. */
  readonly #ofDump = new Set<string>();
  readonly #objects: Set<string>;

  constructor(server: Accounts) {
    this.#server = server;
    this.#accounts = new Set(server.accounts);
    this.#objects = new Set([...(server.tables ?? []), ...(server.functions ?? [])]);
  }

  /** The dump creates the account, or grants something to it. */
  seeAccount(account: string): void {
    this.#accounts.add(account);
    this.#ofDump.add(account);
  }

  seeTable(statement: Statement): void {
    this.#objects.add(tableOf(statement));
  }

  /** Throws CommandError if the object would not work, or would run as root for a team. */
  rewrite({ sql, line, database: current }: Statement, note: Note): Sql {
    if (isPlaceholder(sql)) return sql;
    let isInBody = false;
    return sql.replace(HEAD, ([all = '', start, user = '', host = '', keyword = '', qualifier = '']) => {
      if (isInBody) return all;
      const kind = keyword.toLowerCase();
      isInBody = kind !== 'view';
      const named = user && !/^CURRENT_USER$/i.test(user) ? accountName(user, host) : undefined;
      const known = named && [named, accountName(user, '')].find((one) => this.#accounts.has(one));
      const chosen = this.#choose(known, { sql, line, kind, database: unquoted(qualifier) || current });
      if (chosen === named) return all;
      note(changeInWords(named, named === known, chosen));
      return `${start}DEFINER=${quoteName(chosen.replace(/@%$/, ''))}@\`%\` `;
    });
  }

  /** `known`: the dump's definer, if it exists here. */
  #choose(known: string | undefined, program: Program): string {
    const { users, rights, keepsDefiners } = this.#server;
    const { line, kind, database } = program;
    const refusal = (why: string) => atLine(line, `${why}, or pass --keep-definers`);
    const team = rights?.tenantOwners(database);
    const declared = users.filter(({ owner }) => owner?.includes(database)).map(({ name }) => `${name}@%`);
    const owners = team ?? declared.filter((one) => this.#accounts.has(one));
    const [owner] = owners;
    if (keepsDefiners) return known ?? owner ?? ROOT;
    if (known && owners.includes(known)) return known;
    if (!owner && team)
      throw refusal(`the MysqlDatabase of ${database} has no owner to be the DEFINER: add one`);
    if (!owner && known && !this.#canRun(known, program))
      throw refusal(
        `the DEFINER ${known} lacks rights on ${database}: declare an owner of ${database} first`,
      );
    if (!owner) return known ?? ROOT;
    if (known && !team && !rights?.isAdministrator(known) && this.#canRun(known, program)) return known;
    const other = this.#outOfReach(owner, program);
    if (other)
      throw refusal(
        `this ${kind} would run as the owner ${owner}, who has no rights on ${other}: change the dump, grant them`,
      );
    return owner;
  }

  #canRun(account: string, { sql, kind, database }: Program): boolean {
    return sql.is(AS_INVOKER) || this.#mayHave(account, database, NEEDED[kind] ?? 'Execute');
  }

  #mayHave(account: string, database: string, privilege?: Privilege): boolean {
    return this.#ofDump.has(account) || (this.#server.rights?.mayHave(account, database, privilege) ?? true);
  }

  /** The first table or function of another database. A name with a dot that is neither is a column. */
  #outOfReach(account: string, { sql, database }: Program): string | undefined {
    if (sql.is(AS_INVOKER)) return undefined;
    return sql
      .matches(QUALIFIED)
      .map(([, schema = '', name = '']) => ({
        schema: unquoted(schema),
        object: `${unquoted(schema)}.${unquoted(name)}`,
      }))
      .filter(
        ({ schema, object }) =>
          schema !== database && this.#objects.has(object) && !PUBLIC_TABLE.test(object),
      )
      .find(({ schema }) => !this.#mayHave(account, schema))?.object;
  }
}
