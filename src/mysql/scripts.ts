/** The bash scripts of members and Jobs, as text for the ConfigMap. A pod has them all in one folder, so each file name is unique. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/** By file name. */
export type Scripts = Readonly<Record<string, string>>;

/** A build writes `scriptsIn` of the source into this file, beside the bundle. */
export const BUILT_SCRIPTS = 'scripts.json';

/** Here-documents and continued lines, in which blanks count. */
const VERBATIM = /<<'?(?<end>[A-Z]+)\b[\s\S]*?\n\k<end>$|\\\n +/;
const COMMENT = /(?:^| +)#(?: .*)?$/;
const STRIPPED = new RegExp(`(${VERBATIM.source})|${COMMENT.source}|^ +`, 'gm');

/**
 * Blanks comments and indentation, a third of the text. Quotes are not parsed, so a test lets bash
 * compare each script before and after.
 */
export const stripComments = (script: string): string => script.replace(STRIPPED, '$1');

const QUOTED = /\\.|'[^']*'|"(?:\\.|\$\([^()\n]*\)|[^"\\])*"/;
/** Tests, arithmetic and expansions, which have a syntax of their own. */
const BRACKETED = /\[\[ .*? \]\]|\(\(.*\)\)|\$\{.*?\}/;
const AROUND_OPERATOR = / (?=(?:\|\|?|&&?)\s|;;|<<<)|(?<= \|\|?| &&?|;|\w\(\)) (?![;&])/;
const SPARE = /^(?:#!.*)?\n|(?<=["'a-z]) (?=[<>][^(<])|(?<=^[^(\n]*\)) (?=[a-z[])/;
const SQUEEZED = new RegExp(
  `(${VERBATIM.source}|${QUOTED.source}|${BRACKETED.source})|${AROUND_OPERATOR.source}|${SPARE.source}`,
  'gm',
);

/** Of numbers and variables only, with up to two levels of parentheses. */
const ARITHMETIC = /\$\(\((?:[^()"\n]|(?<!\$)\((?:[^()"\n]|(?<!\$)\([^()"\n]*\))*\))*\)\)/g;

/** The blank before a sign stays: `a - -b` is not `a--b`. */
export const squeezeArithmetic = (script: string): string =>
  script.replace(ARITHMETIC, (sum) => sum.replace(/(?<![-+]) ([-+*/%<>?:|&]+) (?![-+])/g, '$1'));

/** Drops empty lines, the blanks around operators, and the shebang: every script is given to bash by name. */
const squeeze = (uncommented: string): string =>
  squeezeArithmetic(uncommented.replace(SQUEEZED, '$1').replace(/ \\\n +/g, ' \\\n'));

/** Without comments. Throws when there are none: a function without its scripts must not start. */
export function scriptsIn(folder: string): Scripts {
  const scripts: Record<string, string> = {};
  for (const path of globSync('**/*.sh', { cwd: folder }).sort()) {
    if (basename(path) in scripts) throw new Error(`${path} has the name of another script in ${folder}`);
    scripts[basename(path)] = squeeze(stripComments(readFileSync(join(folder, path), 'utf8')));
  }
  if (Object.keys(scripts).length === 0) throw new Error(`there are no scripts in ${folder}`);
  return scripts;
}

let known: Scripts | undefined;

export function readScripts(): Scripts {
  const built = join(import.meta.dirname, BUILT_SCRIPTS);
  known ??= existsSync(built)
    ? (JSON.parse(readFileSync(built, 'utf8')) as Scripts)
    : scriptsIn(join(import.meta.dirname, 'scripts'));
  return known;
}
