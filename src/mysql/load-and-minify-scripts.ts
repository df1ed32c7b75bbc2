/**
 * Loads and minifies the bash scripts of members and Jobs for the ConfigMap. A pod has them all in one
 * folder, so each file name must be unique.
 */

import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { renameFunctions, shortFunctionNames } from './shorten-script-functions.ts';

/** The text of each script, by file name. */
export type Scripts = Readonly<Record<string, string>>;

/** The file beside the bundle into which the build writes the minified scripts. */
export const BUILT_SCRIPTS = 'scripts.json';

/** Matches here-documents and continued lines, whose white space is significant. */
const VERBATIM = /<<'?(?<end>[A-Z]+)\b[\s\S]*?\n\k<end>$|\\\n +/;
const COMMENT = /(?:^| +)#(?: .*)?$/;
const STRIPPED = new RegExp(`(${VERBATIM.source})|${COMMENT.source}|^ +`, 'gm');

/**
 * Removes comments and indentation, which are a third of the text. Quotes are not parsed, so a test checks
 * that bash parses each script the same before and after.
 */
export const stripComments = (script: string): string => script.replace(STRIPPED, '$1');

const QUOTED = /\\.|'[^']*'|"(?:\\.|\$\([^()\n]*\)|[^"\\])*"/;
/** Matches bash's `[[ ]]`, `(( ))` and `${ }`, which have their own syntax and must keep their spaces. */
const BRACKETED = /\[\[ .*? \]\]|\(\(.*\)\)|\$\{.*?\}/;
const AROUND_OPERATOR = / (?=(?:\|\|?|&&?)\s|;;|<<<)|(?<= \|\|?| &&?|;|\w\(\)) (?![;&])/;
const REDUNDANT = /^(?:#!.*)?\n|(?<=["'a-z]) (?=[<>][^(<])|(?<=^[^(\n]*\)) (?=[a-z[])/;
const SQUEEZED = new RegExp(
  `(${VERBATIM.source}|${QUOTED.source}|${BRACKETED.source})|${AROUND_OPERATOR.source}|${REDUNDANT.source}`,
  'gm',
);

/**
 * Matches an arithmetic expansion that has only numbers and variables, and up to two levels of parentheses.
 */
const ARITHMETIC = /\$\(\((?:[^()"\n]|(?<!\$)\((?:[^()"\n]|(?<!\$)\([^()"\n]*\))*\))*\)\)/g;

/** Removes the spaces around arithmetic operators, except before a sign, because `a - -b` is not `a--b`. */
export const squeezeArithmetic = (script: string): string =>
  script.replace(ARITHMETIC, (sum) => sum.replace(/(?<![-+]) ([-+*/%<>?:|&]+) (?![-+])/g, '$1'));

/**
 * Removes empty lines, the spaces around operators, and the shebang, since every script is run as `bash
 * FILE`.
 */
const squeeze = (uncommented: string): string =>
  squeezeArithmetic(uncommented.replace(SQUEEZED, '$1').replace(/ \\\n +/g, ' \\\n'));

/**
 * Reads and minifies all scripts under the folder. Throws if there are none, because the reconciler must not
 * start without them.
 */
export function squeezedScriptsIn(folder: string): Scripts {
  const scripts: Record<string, string> = {};
  for (const path of globSync('**/*.sh', { cwd: folder }).sort()) {
    if (basename(path) in scripts) throw new Error(`${path} has the name of another script in ${folder}`);
    scripts[basename(path)] = squeeze(stripComments(readFileSync(join(folder, path), 'utf8')));
  }
  if (Object.keys(scripts).length === 0) throw new Error(`there are no scripts in ${folder}`);
  return scripts;
}

/** Returns the scripts under the folder as they ship: minified, and with short names for their functions. */
export function scriptsIn(folder: string): Scripts {
  const scripts = squeezedScriptsIn(folder);
  const names = shortFunctionNames(scripts);
  return Object.fromEntries(
    Object.entries(scripts).map(([file, text]) => [file, renameFunctions(text, names)]),
  );
}

let cached: Scripts | undefined;

export function readScripts(): Scripts {
  const built = join(import.meta.dirname, BUILT_SCRIPTS);
  cached ??= existsSync(built)
    ? (JSON.parse(readFileSync(built, 'utf8')) as Scripts)
    : scriptsIn(join(import.meta.dirname, 'scripts'));
  return cached;
}
