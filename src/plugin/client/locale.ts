/**
 * The official image sets no locale, and without one for UTF-8 the client's line editor drops what is not ASCII, with no error. Input that does
 * not come from a terminal never passes that editor.
 */

/** Wraps the command line of a program in a member's container. */
export const inUtf8 = (command: readonly string[], locale = 'C.UTF-8'): readonly string[] => [
  'bash',
  '--norc',
  '-c',
  [
    // three bytes, which are one character only in UTF-8
    `is_utf8() { local euro=$'\\xe2\\x82\\xac'; ((\${#euro} == 1)); }`,
    `is_utf8 || export LC_ALL=${locale}`,
    `is_utf8 || echo 'This image has no locale ${locale}, so the client drops typed characters that are not ASCII. Pipe such statements in, or pass them after -- with -e.' >&2`,
    'exec "$@"',
  ].join('; '),
  'bash',
  ...command,
];
