/**
 * MySQL's messages quote statements and values, which may hold passwords, hashes and rows. Whoever may read a
 * status, an Event or a log need not be allowed to read those. A message may be cut off anywhere, and a value may
 * hold quotes, so each pattern reaches to the last possible end of the quotation, or to the end of the text.
 */
const QUOTATIONS: readonly (readonly [opening: string, closing: string])[] = [
  // an applier's error may be any error, so only its number stays
  ["\\bError '", "', Error_code: [\\w-]+"],
  ['Could not execute \\w+ event on table [^;]*; ', ' Error_code: [\\w-]+'],
  ['\\b(?:[Qq]uery|[Ss]tatement)(?: \\(\\w+\\))?: ', '$'],
  ["\\bnear '", "' at line \\d+"],
  ["Duplicate entry '", "' for key "],
  ["Foreign key constraint for table .*?, record '", "' would lead "],
  ["(?:[Ii]ncorrect|Illegal|Invalid|Bad) [\\w -]+ (?:value|string):? '", "' for (?:column|function) "],
  ["(?:out of range in|Cannot convert string|XPATH syntax error:) '", '$'],
  ['no partition for value ', '$'],
  // InnoDB's dumps of records and pages
  ['(?:TUPLE ?\\(|RECORD ?\\(|len \\d+; hex )', '$'],
];

const PATTERNS = QUOTATIONS.map(
  ([opening, closing]) => new RegExp(`(${opening})(?:.*(?=${closing})|.*)`, 's'),
);

export const redacted = (message: string): string =>
  PATTERNS.reduce((text, pattern) => text.replace(pattern, '$1...'), message);
