/** Generates docs/design/legacy.md from the comments that mark code for earlier releases. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { table } from './markdown-table.ts';

/**
 * A comment paragraph that marks code as needed only for the pods or stored data of an earlier operator
 * release.
 */
export interface LegacyMarker {
  readonly kind: 'pods' | 'data';
  readonly commit: string;
  readonly text: string;
}

/** Matches a block comment, or consecutive line comments of TypeScript or Bash. */
const COMMENT = /^ *\/\*\*[\s\S]*?\*\/|(?:^ *(?:\/\/|#)(?: .*)?\n)+/gm;
const COMMENT_SYNTAX = /\*\/$|^ *(?:\/\*\*|\*\/?|\/\/|#)/gm;
const MARKER = /Legacy\s+\((pods|data)\s+of\s+([0-9a-f]{7})\):([\s\S]*?)(?=\n *\n|Legacy\s+\(|$)/g;

/**
 * Parses the comment paragraphs in a source file that mark code as needed only for an earlier operator
 * release.
 */
export const legacyMarkersIn = (source: string): LegacyMarker[] =>
  (source.match(COMMENT) ?? [])
    .flatMap((comment) => [...comment.replace(COMMENT_SYNTAX, '').matchAll(MARKER)])
    .map(([, kind, commit = '', text = '']) => ({
      kind: kind === 'pods' ? 'pods' : 'data',
      commit,
      text: text.trim().replace(/\s+/g, ' '),
    }));

const INTRODUCTION = `<!-- Generated from comments in the code by \`npm run generate\`: do not edit. -->
# Code for earlier releases

An upgrade of the operator restarts no database, and opens everything that earlier releases stored. This page lists the code that exists only for those two promises. Whole mechanisms are in \`legacy/\` folders, and smaller branches stay beside their callers.

Each row names the newest commit that needs the code, and what of that commit it serves:

- **pods**: members, agents, poolers or Jobs that the release started. Such code can go once upgrades no longer promise to keep those pods running.
- **data**: what the release stored in volumes, buckets or Kubernetes objects. Such code stays, unless a tested migration replaces it.

To add a row, begin a paragraph of the code's comment with \`Legacy (pods of COMMIT):\` or \`Legacy (data of COMMIT):\`, and run \`npm run generate\`.
`;

export function legacyTable(root: string): string {
  const rows = globSync('{src,functions}/**/*.{ts,sh}', { cwd: root })
    .filter((file) => !file.endsWith('.test.ts'))
    .sort()
    .flatMap((file) =>
      legacyMarkersIn(readFileSync(join(root, file), 'utf8')).map(({ kind, commit, text }) => [
        `[${file}](../../${file})`,
        commit,
        kind,
        text,
      ]),
    );
  return [INTRODUCTION, ...table(['File', 'Commit', 'Serves', 'Why'], rows), ''].join('\n');
}
