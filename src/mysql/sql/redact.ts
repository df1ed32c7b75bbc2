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

/** For a line of the error log. Of a user's statement that has failed there, not even the error's text stays. */
export const redactedLog = without([
  ["\\bError '", "', Error_code: "],
  ['Could not execute \\w+ event on table [^;]*; ', ', Error_code: '],
  ['Event Scheduler: \\[.*?\\]\\.?\\[.*?\\] '],
  // InnoDB's dumps of transactions, records and pages
  ['\\bquery(?: id \\d+|:) |(?:TUPLE|RECORD) ?\\(|len \\d+; hex '],
  ...IN_ERRORS,
]);
