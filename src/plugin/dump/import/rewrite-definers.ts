/**
 * Chooses the DEFINER of each imported view, trigger, routine and event. Such an object fails at run time if
 * its definer is missing or lacks privileges. Without a DEFINER clause, it would run as the operator's own
 * account.
 */
import { unquoted } from '../../../mysql/sql/lexer.ts';
import { quoteName } from '../../../mysql/sql/quote.ts';
import { ACCOUNT, type Statement, tableOf } from '../parse/classify-statements.ts';
import { IDENTIFIER, type MaskedSql, pattern } from '../parse/search-outside-quotes.ts';
import { errorAtLine } from '../parse/split-statements.ts';
import type { AccountPrivileges, Privilege } from './read-database-owners-and-privileges.ts';
import type { ReportChange } from './rewrite-table-definitions.ts';

export interface DefinerContext {
  /** The accounts that exist on the server, each as `user@host`. */
  readonly accounts: readonly string[];
  /** The users in the Mysql's spec.users, with the databases that each owns. */
  readonly users: readonly { readonly name: string; readonly owner?: readonly string[] }[];
  /**
   * The privileges of the target server's accounts. If absent, each definer is assumed to have those that its
   * objects need.
   */
  readonly rights?: AccountPrivileges;
  /** The tables that exist on the server, each as `database.name`. */
  readonly tables?: readonly string[];
  readonly functions?: readonly string[];
  /** True with --keep-definers, which keeps every DEFINER whose account exists on the server. */
  readonly keepsDefiners?: boolean;
}

/**
 * A pattern for the start of a CREATE or ALTER that sets a definer, which ALTER EVENT also does. It may
 * follow a semicolon, because with a custom DELIMITER several statements arrive as one.
 */
const START = String.raw`(?:^|;)\s*(?:CREATE (?:OR REPLACE )?|ALTER (?!\s*(?:PROCEDURE|FUNCTION)\b))(?:ALGORITHM\s*=\s*\w+ )?`;
const OBJECT = String.raw`(VIEW|TRIGGER|PROCEDURE|FUNCTION|EVENT)\b\s*(?:IF NOT EXISTS\b\s*)?(?:(${IDENTIFIER})\s*\.)?`;
/**
 * Matches the definition of a view or stored program up to the end of its optional DEFINER clause. It
 * captures the text before the clause, the definer's user and host, and the object's kind and database.
 */
const HEAD = pattern`(${START})(?:DEFINER\s*=\s*${ACCOUNT}(?:\s*\(\s*\))?)?(?=\s*(?:SQL SECURITY \w+ )?${OBJECT})(?![^(]*\bRETURNS \w+ SONAME\b)`;
const QUALIFIED = pattern`(?<![\w$@.])(${IDENTIFIER})\s*\.\s*(${IDENTIFIER})`;
const AS_INVOKER = pattern`\bSQL SECURITY INVOKER\b`;
/** Matches the system tables that every account may read, at least in part. */
const PUBLIC_TABLE = /^(information_schema\.|performance_schema\.(global|session)_)/i;
const NEEDED: Readonly<Record<string, Privilege>> = { view: 'Select', trigger: 'Trigger', event: 'Event' };
const ROOT = 'root@%';

export const accountName = (user: string, host: string): string =>
  `${unquoted(user)}@${unquoted(host).toLowerCase() || '%'}`;

/**
 * True for the stand-in view that mysqldump creates first, and replaces with the real view later in the dump.
 */
const isPlaceholder = (sql: MaskedSql): boolean =>
  sql.text.startsWith('/*!50001 CREATE VIEW') && !sql.is(/\b(FROM|TABLE)\b|[(;]/i);

function describeChange(named: string | undefined, exists: boolean, chosen: string): string {
  const change = named ? `changed the ${exists ? '' : 'unknown '}DEFINER ${named}` : 'set a missing DEFINER';
  return `${change} to ${chosen}${chosen === ROOT ? ', who has all privileges' : ''}`;
}

interface Program {
  readonly sql: MaskedSql;
  readonly line: number;
  /** The kind of object in lower case, such as `view` or `trigger`. */
  readonly kind: string;
  readonly database: string;
}

export class Definers {
  readonly #server: DefinerContext;
  readonly #accounts: Set<string>;
  /** The accounts that the dump creates or grants privileges to. Their privileges are assumed to suffice. */
  readonly #dumpAccounts = new Set<string>();
  readonly #objects: Set<string>;

  constructor(server: DefinerContext) {
    this.#server = server;
    this.#accounts = new Set(server.accounts);
    this.#objects = new Set([...(server.tables ?? []), ...(server.functions ?? [])]);
  }

  /** Records that the dump creates the account or grants privileges to it. */
  seeAccount(account: string): void {
    this.#accounts.add(account);
    this.#dumpAccounts.add(account);
  }

  seeTable(statement: Statement): void {
    this.#objects.add(tableOf(statement));
  }

  /**
   * Returns the statement with the chosen DEFINER. Throws CommandError if the definer would lack privileges,
   * or if an object in a tenant's database would run as root.
   */
  rewrite({ sql, line, database: current }: Statement, report: ReportChange): MaskedSql {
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
      report(describeChange(named, named === known, chosen));
      return `${start}DEFINER=${quoteName(chosen.replace(/@%$/, ''))}@\`%\` `;
    });
  }

  /** Returns the account to use as DEFINER. `known` is the definer in the dump, if that account exists. */
  #choose(known: string | undefined, program: Program): string {
    const { users, rights, keepsDefiners } = this.#server;
    const { line, kind, database } = program;
    const refusal = (why: string) => errorAtLine(line, `${why}, or pass --keep-definers`);
    const tenantOwnerAccounts = rights?.tenantOwners(database);
    const declared = users.filter(({ owner }) => owner?.includes(database)).map(({ name }) => `${name}@%`);
    const owners = tenantOwnerAccounts ?? declared.filter((one) => this.#accounts.has(one));
    const [owner] = owners;
    if (keepsDefiners) return known ?? owner ?? ROOT;
    if (known && owners.includes(known)) return known;
    if (!owner && tenantOwnerAccounts)
      throw refusal(`the MysqlDatabase of ${database} has no owner to be the DEFINER: add one`);
    if (!owner && known && !this.#canRun(known, program))
      throw refusal(
        `the DEFINER ${known} lacks rights on ${database}: declare an owner of ${database} first`,
      );
    if (!owner) return known ?? ROOT;
    if (known && !tenantOwnerAccounts && !rights?.isAdministrator(known) && this.#canRun(known, program))
      return known;
    const other = this.#inaccessibleObject(owner, program);
    if (other)
      throw refusal(
        `this ${kind} would run as the owner ${owner}, who has no rights on ${other}: change the dump, grant those rights`,
      );
    return owner;
  }

  #canRun(account: string, { sql, kind, database }: Program): boolean {
    return sql.is(AS_INVOKER) || this.#mayHave(account, database, NEEDED[kind] ?? 'Execute');
  }

  #mayHave(account: string, database: string, privilege?: Privilege): boolean {
    return (
      this.#dumpAccounts.has(account) || (this.#server.rights?.mayHave(account, database, privilege) ?? true)
    );
  }

  /**
   * Returns the first table or function in another database that the program uses but `account` cannot
   * access. A qualified name that is no known table or function is taken to be a column.
   */
  #inaccessibleObject(account: string, { sql, database }: Program): string | undefined {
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
