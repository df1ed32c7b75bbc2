/**
 * Turns each statement of a dump into the statements to send to the server. Row values are sent byte for
 * byte, except those of generated columns.
 */

import {
  METRICS_USER,
  OPERATOR_USER,
  OWNERS_SCHEMA,
  POOLER_USER,
  REPLICATION_USER,
} from '../../../api/operator-account-names.ts';
import { SYSTEM_SCHEMAS } from '../../../mysql/sql/catalog.ts';
import { unquoted } from '../../../mysql/sql/lexer.ts';
import { quoteName } from '../../../mysql/sql/quote.ts';
import { toText } from '../../client/sql-session.ts';
import { ACCOUNT, ALTER_DATABASE, type Statement, tableOf } from '../parse/classify-statements.ts';
import { withItems } from '../parse/create-table.ts';
import { type MaskedSql, NAME, pattern } from '../parse/search-outside-quotes.ts';
import { errorAtLine, type StatementOrComment, TOOL_WARNING } from '../parse/split-statements.ts';
import type { ImportMessages } from './collect-messages.ts';
import { GeneratedColumns } from './drop-generated-column-values.ts';
import type { KeysAddedAfterRows } from './find-keys-added-after-rows.ts';
import { findWrittenDatabases, UNKNOWN_DATABASE } from './find-written-databases.ts';
import { accountName, type DefinerContext, Definers } from './rewrite-definers.ts';
import {
  type Constraint,
  ConstraintNames,
  withMysqlConstraints,
} from './rewrite-mariadb-and-myisam-constraints.ts';
import { MyisamKeys } from './rewrite-myisam-keys.ts';
import { rewriteRoutineTypesAndEngines } from './rewrite-routine-types-and-engines.ts';
import {
  type ReportChange,
  withInnoDb,
  withMysqlCollations,
  withMysqlColumns,
} from './rewrite-table-definitions.ts';
import { sanitizeSetStatement } from './sanitize-set-statements.ts';
import { refusalsOf } from './unsupported-statements.ts';

export interface Destination extends DefinerContext {
  /** The database given with --database. */
  readonly database: string | undefined;
  /** The CHECK and foreign key constraints that already exist on the server. */
  readonly constraints?: readonly Constraint[];
}

const RESERVED_USER = new RegExp(
  `^(root|mysql|${OPERATOR_USER}|${REPLICATION_USER}|${METRICS_USER}|${POOLER_USER}|(mysql|mariadb)\\..*)$`,
);
const ABOUT_ACCOUNTS = pattern`^\s*(?:(?:CREATE|ALTER|DROP|RENAME) (?:OR REPLACE )?(?:USER|ROLE)|SET (?:PASSWORD|DEFAULT ROLE)|(?:GRANT|REVOKE)\b[^]*?(?=\b(?:TO|FROM)\b))`;
const LISTED_ACCOUNT = pattern`(?:^|,|\b(?:TO|FROM|FOR)\b)\s*(?:IF (?:NOT )?EXISTS )?(?!(?:TO|FROM|FOR)\b)${ACCOUNT}`;
const ON_PROCEDURE = pattern`^\s*GRANT EXECUTE ON PROCEDURE (${NAME})\.`;
const REPLICATION = pattern`^\s*(?:CHANGE|START|STOP|RESET) (?:MASTER|SLAVE|REPLICA|REPLICATION|BINARY LOGS|ALL SLAVES)\b`;
const SESSION_CONTROL = /^\s*(UNLOCK|COMMIT|ROLLBACK|BEGIN|START|FLUSH)\b/i;
const CHARACTER_SET = pattern`^\s*SET (?:NAMES|CHARACTER SET|CHARSET) (${NAME})`;

/**
 * The SQL modes that are added to the dump's own while rows are inserted. Dumps turn strict mode off, and the
 * server would then truncate or replace a value that does not fit.
 */
const STRICT = 'STRICT_ALL_TABLES,ALLOW_INVALID_DATES';
const LAX = 'ALLOW_INVALID_DATES';

export const isSystemSchema = (database: string): boolean => SYSTEM_SCHEMAS.includes(database.toLowerCase());

/** Throws CommandError if the statement selects a character set in which the dump cannot be parsed safely. */
export function refuseUnreadable({ kind, sql, line }: Statement): void {
  // In these character sets, the second byte of a character can equal a backslash.
  const characterSet = kind === 'set' ? unquoted(sql.match(CHARACTER_SET)[1] ?? '') : '';
  if (/^(big5|cp932|gbk|gb18030|sjis)$/i.test(characterSet))
    throw errorAtLine(
      line,
      `a dump in ${characterSet} cannot be read safely: dump again with --default-character-set=utf8mb4`,
    );
}

/**
 * Throws CommandError if the statement cannot be adapted to MySQL, or would write outside the `chosen`
 * database.
 */
export function refuseUnsafe(statement: Statement, chosen: string | undefined): void {
  refuseUnreadable(statement);
  if (chosen) refuseOthers(statement, chosen);
  const [why] = isSystemSchema(statement.database) ? [] : refusalsOf(statement);
  if (why) throw errorAtLine(statement.line, why);
}

function refuseOthers({ kind, sql, line, database }: Statement, chosen: string): void {
  const targets = findWrittenDatabases(kind === 'alter database' ? redirected(sql, chosen) : sql);
  // A statement on a system schema is no reason to refuse the dump, because the import skips it.
  const other = targets.find(
    (name) => name !== chosen && !(isSystemSchema(name) && isSystemSchema(database)),
  );
  if (other === undefined) return;
  throw errorAtLine(
    line,
    other === UNKNOWN_DATABASE
      ? 'this statement does not show which database it writes to. Leave out --database'
      : `the dump would write to the database ${toText(other)}, not to ${toText(chosen)}. Remove that name from the dump, or leave out --database`,
  );
}

/**
 * Points an ALTER DATABASE at the `chosen` database. mysqldump writes such statements, with the original
 * database's name, around a stored program that was created under another collation.
 */
const redirected = (sql: MaskedSql, chosen: string): MaskedSql =>
  sql.replace(ALTER_DATABASE, ([all = '', name = '']) => all.slice(0, -name.length) + quoteName(chosen));

export class Rewriter {
  readonly #destination: Destination;
  readonly #keys: KeysAddedAfterRows;
  readonly #messages: ImportMessages;
  readonly #definers: Definers;
  readonly #withoutEnum = new Set<string>();
  readonly #constraints: ConstraintNames;
  readonly #generated = new GeneratedColumns();
  readonly #myisamKeys = new MyisamKeys();
  #addedModes = '';

  constructor(destination: Destination, keys: KeysAddedAfterRows, messages: ImportMessages) {
    this.#destination = destination;
    this.#keys = keys;
    this.#messages = messages;
    this.#definers = new Definers(destination);
    this.#constraints = new ConstraintNames(destination.constraints ?? []);
  }

  comment({ text, line }: StatementOrComment): void {
    if (/^\/\*M?!/.test(text)) this.#messages.add('skipped a command that is only for MariaDB', line);
    if (TOOL_WARNING.test(text)) this.#messages.add('skipped a warning of mysqldump', line);
  }

  /** Returns the statements to send, of which the last replaces `statement`, or none if it is skipped. */
  rewrite(statement: Statement): readonly string[] {
    refuseUnsafe(statement, this.#destination.database);
    const { kind, sql, line, database } = statement;
    const report: ReportChange = (change) => this.#messages.add(change, line);
    if (kind === 'other' && sql.is(ABOUT_ACCOUNTS)) return this.#account(sql, report);
    if (isSystemSchema(database) && kind !== 'set' && !(kind === 'other' && sql.is(SESSION_CONTROL))) {
      report(
        `skipped the system schema ${database}${database === 'mysql' ? ' with its accounts: declare those in spec.users' : ''}`,
      );
      // Switch to a read-only database, so that later statements cannot write to the previously selected one.
      return kind === 'use' ? ['USE information_schema'] : [];
    }
    if (kind === 'rows') return this.#rows(statement, report);
    this.#constraints.see(statement);
    this.#generated.see(statement);
    if (this.#keys.moved.has(statement.number)) {
      report('moved keys from ALTER TABLE into CREATE TABLE');
      return [];
    }
    if (sql.is(REPLICATION)) {
      report('skipped a replication command');
      return [];
    }
    return [...this.#addModes(''), withMysqlCollations(this.#definition(statement, report), report).text];
  }

  #definition(statement: Statement, report: ReportChange): MaskedSql {
    const { kind, sql, number, database } = statement;
    if (kind === 'set') return sanitizeSetStatement(sql, report);
    const { database: chosen } = this.#destination;
    if (kind === 'alter database' && chosen && database !== chosen) {
      report(`changed ALTER DATABASE ${database} to ${chosen}`);
      return redirected(sql, chosen);
    }
    if (kind === 'alter table') return this.#withKeys(withInnoDb(sql, report), statement, report);
    if (kind !== 'create table')
      return this.#definers.rewrite(
        { ...statement, sql: rewriteRoutineTypesAndEngines(sql, report) },
        report,
      );
    this.#definers.seeTable(statement);
    if (sql.is(/\bENUM\b/i)) this.#withoutEnum.delete(tableOf(statement));
    else this.#withoutEnum.add(tableOf(statement));
    const create = withMysqlColumns(withInnoDb(sql, report), report);
    const keys = this.#keys.definitions.get(number);
    const whole = withMysqlConstraints(keys ? withItems(create, keys) : create, report);
    return this.#withKeys(whole, statement, report);
  }

  #withKeys(sql: MaskedSql, statement: Statement, report: ReportChange): MaskedSql {
    const adapted = this.#myisamKeys.adapt(sql, statement, report);
    return this.#constraints.withUniqueNames(adapted, statement, report);
  }

  #rows(statement: Statement, report: ReportChange): readonly string[] {
    const sql = this.#generated.withoutValues(statement, report);
    // Do without strict mode if the rows may hold an ENUM's error value '', which strict mode rejects.
    const isStrict = this.#withoutEnum.has(tableOf(statement)) || !sql.text.includes("''");
    return [...this.#addModes(isStrict ? STRICT : LAX), sql.text];
  }

  #addModes(modes: string): readonly string[] {
    const before = this.#addedModes;
    if (modes === before) return [];
    this.#addedModes = modes;
    if (!modes) return ['SET sql_mode = @import_mode'];
    return [
      before
        ? `SET sql_mode = CONCAT(@import_mode, ',${modes}')`
        : `SET @import_mode = @@sql_mode, sql_mode = CONCAT(@@sql_mode, ',${modes}')`,
    ];
  }

  #account(sql: MaskedSql, report: ReportChange): readonly string[] {
    // Skip grants on the pooler's stored procedure, which exists only on a Mysql with a pooler.
    if (unquoted(sql.match(ON_PROCEDURE)[1] ?? '') === OWNERS_SCHEMA) {
      report("skipped a grant on the pooler's probe, which the operator manages");
      return [];
    }
    const named = sql.with(sql.text.slice(sql.match(ABOUT_ACCOUNTS)[0]?.length)).matches(LISTED_ACCOUNT);
    const declared = sql.is(/^\s*GRANT\b/i) ? [] : this.#destination.users.map(({ name }) => `${name}@%`);
    for (const [, user = '', host = ''] of named) {
      const account = accountName(user, host);
      if (
        RESERVED_USER.test(unquoted(user)) ||
        /^(CURRENT_)?USER$/i.test(user) ||
        declared.includes(account)
      ) {
        report(`skipped a statement on the account ${account}, which the operator manages`);
        return [];
      }
    }
    if (sql.is(/^\s*(CREATE|GRANT)\b/i))
      for (const [, user = '', host = ''] of named) this.#definers.seeAccount(accountName(user, host));
    return [sql.text];
  }
}
