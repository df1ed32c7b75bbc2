/**
 * Removes quoted statements and values from MySQL's messages. They may hold passwords, hashes and rows, which
 * the readers of a status, an Event or a log may not be allowed to see.
 */

/** The regular expressions for the text before and after a part of a message that must be removed. */
type Quotation = readonly [opening: string, closing?: string];

/**
 * Returns a function that replaces the quoted parts of a message with `...`. It removes everything up to the
 * last closing pattern, or to the end, because a value may contain quotes and a message may be truncated.
 */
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

/** Removes quoted SQL and values from the error message of a statement. */
export const redacted = without(IN_ERRORS);

/**
 * Removes the known forms of user data from an entry of the error log. For a user's failed statement, the
 * error's text is removed too.
 */
const withoutKnown = without([
  ["\\bError '", "', Error_code: "],
  ['Could not execute \\w+ event on table [^;]*; ', ', Error_code: '],
  // This matches a scheduled event's error, which follows its definer and its name.
  ['\\[[^\\]]*@.*?\\]\\.?\\[.*?\\] '],
  // This matches InnoDB's dumps of transactions, records and pages.
  ['\\bquery(?: id \\d+|:) |(?:TUPLE|RECORD) ?\\(|len \\d+; hex '],
  ...IN_ERRORS,
]);

const NAMED =
  'channel|column|database|engine|file|host|index|for key|master|option|plugin|server on|source|table|tablespace' +
  '|address|socket|transaction|user|variable|version|group_replication_\\w+';

/** The patterns of quoted text that is known to hold no statement and no user data. */
const HARMLESS = [
  `\\b(?:${NAMED}):? '[^'\\s]*'(?:@'[^'\\s]*')?`,
  "'(?:\\.\\.\\.|group_replication\\w*)'",
  // This matches the value of a setting for which a group refuses a member.
  "option value '\\w+',? different from the group '\\w+'",
  // This matches the quotes around the message of a plugin or a donor.
  "(?:^|\\] )Plugin \\w+ reported: '|from binary log: '|'\\.?$",
  "(?<=[a-z]{2})'[st] ",
];
const QUOTES = new RegExp(`${HARMLESS.join('|')}|(['"]|\\b0x(?=[\\da-f]{17}))`, 'gi');

/**
 * Matches an applier's error message. Such a message gives the position and then the cause, which may contain
 * unquoted values.
 */
const APPLIER_MESSAGE = /MY-010584|Error_code|[\da-f-]{36}(?::\w+)?:\d+'/;
const UNKNOWN_CAUSE = /; (?!(?:Error ')?\.\.\.|Could not execute \w+ event on table [^;]*; \.\.\.)/;

function harmlessLength(text: string): number {
  const quote = [...text.matchAll(QUOTES)].find(([, unknown]) => unknown);
  const cause = APPLIER_MESSAGE.test(text) ? UNKNOWN_CAUSE.exec(text) : undefined;
  return Math.min(text.length, ...[quote, cause].flatMap((one) => (one ? one.index + one[0].length : [])));
}

/**
 * Redacts a message from the server's error log. A message of unknown form is cut where user data may begin,
 * but keeps its error number.
 */
export function redactedEntry(message: string): string {
  const text = withoutKnown(message);
  const length = harmlessLength(text);
  if (length === text.length) return text;
  const [code = ''] = /, Error_code: (?:MY-)?\d{4,6}\b/.exec(text.slice(length)) ?? [];
  return `${text.slice(0, length)}...${code}`;
}

/** Redacts a text that may end with a line of the server's error log. */
export const redactedLog = (text: string): string =>
  withoutKnown(text).replace(/\[(?:MY-\d+|System|ERROR|Warning|Note)\] .*/s, redactedEntry);
