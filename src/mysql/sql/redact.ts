/**
 * MySQL's messages quote statements and values, which may hold passwords, hashes and rows. Whoever may read a
 * status, an Event or a log need not be allowed to read those.
 */

/** As regular expressions. */
type Quotation = readonly [opening: string, closing?: string];

/** A value may hold quotes, and a message may be cut off. So all goes up to the last closing, or to the end. */
const without =
  (quotations: readonly Quotation[]) =>
  (message: string): string =>
    quotations.reduce(
      (text, [opening, closing = '$']) =>
        text.replace(new RegExp(`(${opening})(?:.*(?=${closing})|.*)`, 's'), '$1...'),
      message,
    );

const IN_ERRORS: readonly Quotation[] = [
  ['\\b(?:Query|Statement)(?: \\(\\w+\\))?: ', ', Error_code: '],
  ["\\bnear '", "' at line \\d"],
  ["Duplicate entry '", "' for key "],
  [", record '", "' would lead "],
  ["(?:[Ii]ncorrect|Illegal|Invalid) [\\w -]+ (?:value|string):? '", "' for (?:column|function) "],
  ["(?:out of range in|Cannot convert string|XPATH syntax error:) '"],
  ['no partition for value '],
];

/** For the error of a statement. */
export const redacted = without(IN_ERRORS);

/** Of a user's statement that has failed in the error log, not even the error's text stays. */
const withoutKnown = without([
  ["\\bError '", "', Error_code: "],
  ['Could not execute \\w+ event on table [^;]*; ', ', Error_code: '],
  // a scheduled event, after its definer and its name
  ['\\[[^\\]]*@.*?\\]\\.?\\[.*?\\] '],
  // InnoDB's dumps of transactions, records and pages
  ['\\bquery(?: id \\d+|:) |(?:TUPLE|RECORD) ?\\(|len \\d+; hex '],
  ...IN_ERRORS,
]);

const NAMED =
  'channel|column|database|engine|file|host|index|for key|master|option|plugin|server on|source|table|tablespace' +
  '|address|socket|transaction|user|variable|version|group_replication_\\w+';

/** The quotes that are known to hold no statement and no value. */
const HARMLESS = [
  `\\b(?:${NAMED}):? '[^'\\s]*'(?:@'[^'\\s]*')?`,
  "'(?:\\.\\.\\.|group_replication\\w*)'",
  // a setting for which a group refuses a member
  "option value '\\w+',? different from the group '\\w+'",
  // around the message of a plugin or a donor
  "(?:^|\\] )Plugin \\w+ reported: '|from binary log: '|'\\.?$",
  "(?<=[a-z]{2})'[st] ",
];
const QUOTES = new RegExp(`${HARMLESS.join('|')}|(['"]|\\b0x(?=[\\da-f]{17}))`, 'gi');

/** An applier tells where it has stopped, and then the cause, which may have values without quotes. */
const OF_APPLIER = /MY-010584|Error_code|[\da-f-]{36}(?::\w+)?:\d+'/;
const UNKNOWN_CAUSE = /; (?!(?:Error ')?\.\.\.|Could not execute \w+ event on table [^;]*; \.\.\.)/;

function harmlessLength(text: string): number {
  const quote = [...text.matchAll(QUOTES)].find(([, unknown]) => unknown);
  const cause = OF_APPLIER.test(text) ? UNKNOWN_CAUSE.exec(text) : undefined;
  return Math.min(text.length, ...[quote, cause].flatMap((one) => (one ? one.index + one[0].length : [])));
}

/** For a message of the server. In unknown wording, it ends where data may begin, and keeps its error number. */
export function redactedEntry(message: string): string {
  const text = withoutKnown(message);
  const length = harmlessLength(text);
  if (length === text.length) return text;
  const [code = ''] = /, Error_code: (?:MY-)?\d{4,6}\b/.exec(text.slice(length)) ?? [];
  return `${text.slice(0, length)}...${code}`;
}

/** For a text that may end in a line of the error log. */
export const redactedLog = (text: string): string =>
  withoutKnown(text).replace(/\[(?:MY-\d+|System|ERROR|Warning|Note)\] .*/s, redactedEntry);
