/** What the user's options for mysqldump mean for the rows of an export. */

export interface RowOptions {
  hasRows: boolean;
  verb: 'INSERT' | 'INSERT IGNORE' | 'REPLACE';
  namesColumns: boolean;
  /** Several rows in a statement. */
  isExtended: boolean;
  where: string | undefined;
  /** As database.table. */
  readonly ignored: string[];
  /** Of the dump. */
  charset: string;
  /** Those that only mysqldump can carry out. */
  readonly foreign: string[];
}

/** They leave the rows, and the statements around them, as they are. */
const OF_DEFINITIONS =
  /^(-[tnREq]|--no-(create-(info|db)|tablespaces)|--(single-transaction|hex-blob|set-gtid-purged=OFF|default-character-set=utf8mb4|max-allowed-packet=.*)|--(skip-)?(triggers|routines|events|add-drop-(table|database|trigger)|add-locks|lock-tables|dump-date|comments|quick|column-statistics)(=\w+)?)$/;
const SHORT: Readonly<Record<string, string>> = {
  '-d': '--no-data',
  '-c': '--complete-insert',
  '-e': '--extended-insert',
};

/** Why an export cannot succeed with these options: only the last line of mysqldump's output shows that it is complete. */
export function refusalOf({ foreign }: RowOptions): string | undefined {
  const elsewhere = foreign.find((word) => /^(-[rTV?]|--(result[-_]file|tab|help|version)(=|$))/.test(word));
  if (elsewhere) return `with ${elsewhere}, mysqldump sends no dump: export without it`;
  const compact = foreign.findLast((word) => /^--([a-z]+[-_])?compact(=|$)/.test(word));
  const isXml = foreign.some((word) => /^(--xml|-[a-zA-Z]*X)/.test(word));
  if (!compact || isXml || /^--(skip|disable)|=(0|off|false)$/i.test(compact)) return undefined;
  return '--compact omits the last line, which shows that a dump is complete. For a shorter dump, use --skip-add-drop-table and --skip-add-locks';
}

export function rowOptionsOf(words: readonly string[]): Readonly<RowOptions> {
  const options: RowOptions = {
    hasRows: true,
    verb: 'INSERT',
    namesColumns: false,
    isExtended: true,
    where: undefined,
    ignored: [],
    charset: 'utf8mb4',
    foreign: [],
  };
  const rest = [...words];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const option = SHORT[word] ?? word.replace(/^--[\w-]+/, (name) => name.replaceAll('_', '-'));
    const [, name, attached] =
      /^(--where|--ignore-table)(?:=(.*))?$/s.exec(option) ?? /^(-w)(.+)?$/s.exec(option) ?? [];
    if (name === '--ignore-table') options.ignored.push(attached ?? rest.shift() ?? '');
    else if (name) options.where = attached ?? rest.shift();
    else if (option === '--no-data') options.hasRows = false;
    else if (option === '--replace') options.verb = 'REPLACE';
    else if (option === '--insert-ignore') options.verb = 'INSERT IGNORE';
    else if (option === '--complete-insert') options.namesColumns = true;
    else if (/^--(skip-)?extended-insert$/.test(option)) options.isExtended = !option.includes('skip');
    else if (!OF_DEFINITIONS.test(option)) options.foreign.push(word);
    const charset = option === '--default-character-set' ? `${option}=${rest[0]}` : option;
    options.charset = /^--default-character-set=(\w+)$/.exec(charset)?.[1]?.toLowerCase() ?? options.charset;
  }
  return options;
}
