/**
 * Interprets the user's mysqldump options, so that the plugin can honour them when it writes the rows itself.
 */

export interface RowOptions {
  hasRows: boolean;
  verb: 'INSERT' | 'INSERT IGNORE' | 'REPLACE';
  namesColumns: boolean;
  /** True if an INSERT may hold several rows (--extended-insert). */
  isExtended: boolean;
  where: string | undefined;
  /** The tables excluded with --ignore-table, each as `database.table`. */
  readonly ignored: string[];
  /** The character set of the dump (--default-character-set). */
  charset: string;
  /** The options that the plugin does not implement. If there are any, mysqldump must write the rows. */
  readonly foreign: string[];
}

/**
 * Matches the mysqldump options that do not affect how or where the rows are written, so the plugin can still
 * write them itself.
 */
const ROW_NEUTRAL_OPTION =
  /^(-[tnREq]|--no-(create-(info|db)|tablespaces)|--(single-transaction|hex-blob|set-gtid-purged=OFF|default-character-set=utf8mb4|max-allowed-packet=.*)|--(skip-)?(triggers|routines|events|add-drop-(table|database|trigger)|add-locks|lock-tables|dump-date|comments|quick|column-statistics)(=\w+)?)$/;
const SHORT: Readonly<Record<string, string>> = {
  '-d': '--no-data',
  '-c': '--complete-insert',
  '-e': '--extended-insert',
};

/**
 * Returns why the export refuses these options, or undefined if it accepts them. mysqldump must write to
 * standard output and end with its closing line, which is the only proof that the dump is complete.
 */
export function unsupportedOptionsMessage({ foreign }: RowOptions): string | undefined {
  const elsewhere = foreign.find((arg) => /^(-[rTV?]|--(result[-_]file|tab|help|version)(=|$))/.test(arg));
  if (elsewhere) return `with ${elsewhere}, mysqldump sends no dump: export without it`;
  const compact = foreign.findLast((arg) => /^--([a-z]+[-_])?compact(=|$)/.test(arg));
  const isXml = foreign.some((arg) => /^(--xml|-[a-zA-Z]*X)/.test(arg));
  if (!compact || isXml || /^--(skip|disable)|=(0|off|false)$/i.test(compact)) return undefined;
  return '--compact omits the last line, which shows that a dump is complete. For a shorter dump, use --skip-add-drop-table and --skip-add-locks';
}

export function rowOptionsOf(args: readonly string[]): Readonly<RowOptions> {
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
  const rest = [...args];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const option = SHORT[arg] ?? arg.replace(/^--[\w-]+/, (name) => name.replaceAll('_', '-'));
    const [, name, attached] =
      /^(--where|--ignore-table)(?:=(.*))?$/s.exec(option) ?? /^(-w)(.+)?$/s.exec(option) ?? [];
    if (name === '--ignore-table') options.ignored.push(attached ?? rest.shift() ?? '');
    else if (name) options.where = attached ?? rest.shift();
    else if (option === '--no-data') options.hasRows = false;
    else if (option === '--replace') options.verb = 'REPLACE';
    else if (option === '--insert-ignore') options.verb = 'INSERT IGNORE';
    else if (option === '--complete-insert') options.namesColumns = true;
    else if (/^--(skip-)?extended-insert$/.test(option)) options.isExtended = !option.includes('skip');
    else if (!ROW_NEUTRAL_OPTION.test(option)) options.foreign.push(arg);
    const charset = option === '--default-character-set' ? `${option}=${rest[0]}` : option;
    options.charset = /^--default-character-set=(\w+)$/.exec(charset)?.[1]?.toLowerCase() ?? options.charset;
  }
  return options;
}
