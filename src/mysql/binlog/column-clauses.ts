/**
 * Reads what a logged ALTER TABLE does to columns. The server has accepted the statement, so its syntax needs
 * no checking. Source: MySQL manual, ALTER TABLE Statement.
 */
import { tokenPattern, unquoted } from '../sql/lexer.ts';
import { quoteText } from '../sql/quote.ts';
import { decodeName, lexableText } from './client-charset.ts';
import { clockIn, type RawStatement, rawStatementIn, type StatementClock } from './query-event.ts';

export type ColumnClause =
  | { readonly action: 'add'; readonly name: string; readonly initial: InitialValue | undefined }
  | { readonly action: 'drop'; readonly name: string }
  /** MODIFY, CHANGE, ALTER or RENAME COLUMN. `isMoved` is true if the column gets another position. */
  | { readonly action: 'alter'; readonly name: string; readonly newName: string; readonly isMoved: boolean };

/** What decides the value that the existing rows get in a new column. */
export interface InitialValue extends StatementClock {
  /**
   * The column's type, nullability and default. This SQL is built anew from keywords, numbers and strings, so
   * it can do nothing but define a column.
   */
  readonly definition: string;
}

/** After ADD, DROP or ALTER, each of these reserved words begins a clause that is not about a column. */
const NO_COLUMN = /^(CHECK|CONSTRAINT|FOREIGN|FULLTEXT|INDEX|KEY|PARTITION|PRIMARY|SPATIAL|UNIQUE)$/i;

/** Returns the clauses of a query event that has no checksum, in their order. */
export const columnClausesIn = (event: Buffer): ColumnClause[] =>
  columnClausesOf(rawStatementIn(event), clockIn(event));

export function columnClausesOf(statement: RawStatement, clock: StatementClock): ColumnClause[] {
  const pattern = tokenPattern(statement.backslashEscapes, statement.ansiQuotes);
  const tokens = Array.from(lexableText(statement).matchAll(pattern)).flatMap(([, token]) => token ?? []);
  const nameIn = (token = ''): string => decodeName(unquoted(token), statement.collation) ?? '';
  const added = ([name = '', ...rest]: readonly string[]): ColumnClause[] => {
    if (NO_COLUMN.test(name)) return [];
    const definition = definitionIn(rest, statement);
    return [
      { action: 'add', name: nameIn(name), initial: definition ? { ...clock, definition } : undefined },
    ];
  };
  // The clauses follow ALTER TABLE and the table's name, which may have a database.
  return splitAtCommas(tokens.slice(tokens[3] === '.' ? 5 : 3)).flatMap(
    ([verb = '', ...all]): ColumnClause[] => {
      const isColumn = all[0]?.toUpperCase() === 'COLUMN';
      const rest = all.slice(Number(isColumn));
      const [name = '', second, third] = rest;
      const altered = (newName: string | undefined): ColumnClause[] => {
        const isMoved = rest.slice(1).some((token) => /^(FIRST|AFTER)$/i.test(token));
        return [{ action: 'alter', name: nameIn(name), newName: nameIn(newName), isMoved }];
      };
      switch (verb.toUpperCase()) {
        case 'ADD':
          return name === '('
            ? splitAtCommas(rest.slice(1, rest.lastIndexOf(')'))).flatMap(added)
            : added(rest);
        case 'DROP':
          return NO_COLUMN.test(name) ? [] : [{ action: 'drop', name: nameIn(name) }];
        case 'ALTER':
        case 'MODIFY':
          return NO_COLUMN.test(name) ? [] : altered(name);
        case 'CHANGE':
          return altered(second);
        case 'RENAME':
          return isColumn ? altered(third) : [];
        default:
          return [];
      }
    },
  );
}

/** Joins each pair of parentheses with its content into one group. Every other token is a group by itself. */
function groupsOf(tokens: readonly string[]): string[][] {
  const groups: string[][] = [];
  let depth = 0;
  for (const token of tokens) {
    if (depth === 0) groups.push([]);
    groups.at(-1)?.push(token);
    depth += Number(token === '(') - Number(token === ')');
  }
  return groups;
}

function splitAtCommas(tokens: readonly string[]): string[][] {
  const lists: string[][] = [[]];
  for (const group of groupsOf(tokens))
    if (group[0] === ',') lists.push([]);
    else lists.at(-1)?.push(...group);
  return lists;
}

/** Matches the words that end a column's type or default, because they begin another attribute. */
const ATTRIBUTE =
  /^(NOT|NULL|DEFAULT|ON|(IN)?VISIBLE|UNIQUE|PRIMARY|KEY|COMMENT|COLUMN_FORMAT|STORAGE|\w*ENGINE_ATTRIBUTE|SRID|REFERENCES|CONSTRAINT|CHECK|FIRST|AFTER|PARTITION|REMOVE|;)$/i;
/** Matches the attributes with which each row gets a value of its own. */
const PER_ROW = /^(AUTO_INCREMENT|SERIAL|AS)$/i;
/** Matches the words of the defaults that give all rows one value: literals, the time, and empty JSON. */
const CONSTANT_WORD =
  /^(\d\w*|_\w+|[bnx]|e\d*|NULL|TRUE|FALSE|NOW|CURRENT_TIMESTAMP|LOCALTIME(STAMP)?|JSON_(ARRAY|OBJECT))$/i;

/** Returns undefined if the rows' value does not follow from the definition alone. */
function definitionIn(tokens: readonly string[], statement: RawStatement): string | undefined {
  const groups = groupsOf(tokens);
  const words = groups.map(([first = '']) => first.toUpperCase());
  if (words.some((word) => PER_ROW.test(word))) return undefined;
  const attributeAt = (start: number): string[] => {
    const end = words.findIndex((word, at) => at > start && (ATTRIBUTE.test(word) || word === 'COLLATE'));
    return groups.slice(start, end < 0 ? undefined : end).flat();
  };
  // A foreign key's action can be SET DEFAULT.
  const defaultAt = words.findIndex((word, at) => word === 'DEFAULT' && words[at - 1] !== 'SET');
  const value = defaultAt < 0 ? [] : attributeAt(defaultAt + 1);
  if (value.some((token) => /^\w/.test(token) && !CONSTANT_WORD.test(token))) return undefined;
  const isRequired = words.some((word, at) => word === 'NOT' && words[at + 1] === 'NULL');
  const [type, initial] = [attributeAt(0), value].map((part) => rebuilt(part, statement));
  if (type === undefined || initial === undefined) return undefined;
  return `${type} ${isRequired ? 'NOT NULL' : 'NULL'}${initial && ` DEFAULT ${initial}`}`;
}

const ESCAPES: Readonly<Record<string, string>> = {
  ...{ 0: '\0', b: '\b', n: '\n', r: '\r', t: '\t', Z: '\x1a' },
  ...{ '%': '\\%', _: '\\_' },
};

/** Joins tokens into SQL for a UTF-8 session. Returns undefined if one is no word, number, string or sign. */
function rebuilt(tokens: readonly string[], statement: RawStatement): string | undefined {
  let text = '';
  for (const token of tokens) {
    const part = /^(\w+|[(),.+-])$/.test(token) ? token : stringIn(token, statement);
    // Two dashes could begin a comment, and a string after an introducer may not be in the client's set.
    const isUnsafe =
      (part === '-' && text.endsWith('-')) || (/\b_(?!utf8)\w+$/.test(text) && /\P{ASCII}/u.test(token));
    if (part === undefined || isUnsafe) return undefined;
    const isApart = /[\w']$/.test(text) && /^\w/.test(part);
    text += isApart || (text.endsWith("'") && part.startsWith("'")) ? ` ${part}` : part;
  }
  return text;
}

function stringIn(
  token: string,
  { collation, ansiQuotes, backslashEscapes }: RawStatement,
): string | undefined {
  const quote = token.charAt(0);
  if (quote !== "'" && (quote !== '"' || ansiQuotes)) return undefined;
  const content = decodeName(token.slice(1, -1), collation);
  if (content === undefined) return undefined;
  if (!backslashEscapes) return quoteText(content.replaceAll(quote + quote, quote));
  const escaped = new RegExp(String.raw`\\([^])|${quote}${quote}`, 'g');
  return quoteText(content.replace(escaped, (_, char = quote) => ESCAPES[char] ?? char));
}
