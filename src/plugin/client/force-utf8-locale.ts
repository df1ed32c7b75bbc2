/**
 * Gives the interactive mysql client a UTF-8 locale. The official image sets none, and the client's line
 * editor then silently drops non-ASCII characters. Piped input is unaffected, because it bypasses the line
 * editor.
 */

/**
 * Wraps a command in a shell that sets a UTF-8 locale if needed, and warns if the image lacks that locale.
 */
export const withUtf8Locale = (command: readonly string[], locale = 'C.UTF-8'): readonly string[] => [
  'bash',
  '--norc',
  '-c',
  [
    // The euro sign has three bytes, which bash counts as one character only in a UTF-8 locale.
    `is_utf8() { local euro=$'\\xe2\\x82\\xac'; ((\${#euro} == 1)); }`,
    `is_utf8 || export LC_ALL=${locale}`,
    `is_utf8 || echo 'This image has no locale ${locale}, so the client drops typed characters that are not ASCII. Pipe such statements in, or pass them after -- with -e.' >&2`,
    'exec "$@"',
  ].join('; '),
  'bash',
  ...command,
];
