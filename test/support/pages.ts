/** The pages for readers, and what they tell to apply and to type. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import type { Mysql } from '../../src/api/mysql.ts';

export const ROOT = new URL('../..', import.meta.url).pathname;

const manual = globSync('docs/**/*.md', { cwd: ROOT, exclude: ['**/node_modules/**'] }).sort();
export const pages = ['README.md', ...manual].map((page) => ({
  page,
  text: readFileSync(join(ROOT, page), 'utf8'),
}));

export interface Section {
  readonly heading: string;
  /** Mysqls to apply and scripts to type, in the order of the page. */
  readonly steps: readonly (Mysql | string)[];
}

/** What reaches nothing but the cluster that KUBECONFIG names, or this machine. */
const RUNNABLE = /^(kubectl|curl -i http:\/\/127\.0\.0\.1:8080\/) /;

const TUTORIAL = 'docs/user/tutorial.md';
const ON_A_CLUSTER = 'console on a cluster';

const PART = /^#{1,3} (?<heading>.+)$|^ *```(?<info>.*)\n(?<text>[\s\S]*?)^ *```$/gm;

/** Fails for a block of commands that cannot be run, and does not say so behind its fence. */
export function sectionsOf({ page, text }: (typeof pages)[number]): readonly Section[] {
  const sections: { heading: string; steps: (Mysql | string)[] }[] = [];
  for (const { groups = {} } of text.matchAll(PART)) {
    const { heading, info = '', text: indented = '' } = groups;
    const block = indented.replaceAll(new RegExp(`^${/^ */.exec(indented)?.[0]}`, 'gm'), '');
    if (heading) sections.push({ heading, steps: [] });
    const steps = sections.at(-1)?.steps ?? [];
    if (info === 'console') {
      const commands = commandsIn(block).map(({ command }) => command);
      for (const command of commands) {
        const advice = `${page}: "${command}" is not run. Say why behind the fence: console not run: …`;
        assert.match(command, RUNNABLE, advice);
      }
      steps.push(commands.join('\n'));
    } else if (info === ON_A_CLUSTER) assert.equal(page, TUTORIAL, 'no test types this page on a cluster');
    else if (info.startsWith('console')) assert.match(info, /^console not run: \w/, page);
    else if (info === 'yaml' && block.startsWith('apiVersion: '))
      steps.push(...parseAllDocuments(block).map((document) => document.toJS() as Mysql));
  }
  return sections;
}

interface Typed {
  command: string;
  /** Empty where the page shows none. */
  output: string;
}

/** Those that need Knative and real servers. */
export const tutorialCommands = (): readonly Typed[] =>
  [...readFileSync(join(ROOT, TUTORIAL), 'utf8').matchAll(PART)].flatMap(({ groups = {} }) =>
    groups.info === ON_A_CLUSTER ? commandsIn(groups.text ?? '') : [],
  );

/** The lines behind a prompt, and those that belong to them: bash tells where a command ends. All others are what it prints. */
function commandsIn(block: string): readonly Typed[] {
  const typed: Typed[] = [];
  let last: Typed = { command: '', output: '' };
  let isOpen = false;
  for (const line of block.split('\n')) {
    if (line.startsWith('$ ')) {
      last = { command: line.slice(2), output: '' };
      typed.push(last);
    } else if (isOpen) last.command += `\n${line}`;
    else {
      last.output = `${last.output}\n${line}`.trim();
      continue;
    }
    const { status, stderr } = spawnSync('bash', ['-n', '-c', last.command], { encoding: 'utf8' });
    isOpen = status !== 0 || stderr !== '' || line.endsWith('\\');
  }
  return typed;
}
