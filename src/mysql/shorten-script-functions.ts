/**
 * Gives short names to the functions of the pod scripts, which saves room in every Mysql's ConfigMap. A pod
 * copies all scripts at once, so the names need not agree between releases.
 */

type Texts = Readonly<Record<string, string>>;

/** Matches the functions that tests call or replace by name. */
const KEPT =
  /^((admin|memory|throughput)_options|standalone_option|(start|stop)_private|make_data|memory_kills|copy_scripts)$/;
/** Matches a definition. A name without an underscore is left alone, since it may be a word of a message. */
const DEFINITION = /^[a-z]+_\w+(?=\(\))/gm;
/** Matches the text before a command's name. */
const BEFORE_COMMAND = String.raw`(?:^|[;&|)]|(?<![(=])\(|[{!] |\b(?:if|elif|then|else|do|while|until) ) *`;

/**
 * Returns the short name of each function that can have one. A function keeps its name if that word occurs
 * anywhere but at the start of a command, where it could be a variable or a part of some SQL.
 */
export function shortFunctionNames(scripts: Texts): ReadonlyMap<string, string> {
  const all = Object.values(scripts).join('\n');
  const count = (pattern: string) => all.match(new RegExp(pattern, 'gm'))?.length;
  const names = [...new Set(all.match(DEFINITION))].filter(
    (name) =>
      !KEPT.test(name) && count(`\\b${name}\\b`) === count(`${name}(?<=${BEFORE_COMMAND}${name})(?![\\w=])`),
  );
  return new Map(names.map((name, index) => [name, `_${index.toString(36)}`]));
}

export const renameFunctions = (script: string, names: ReadonlyMap<string, string>): string =>
  script.replace(/\w+/g, (word) => names.get(word) ?? word);
