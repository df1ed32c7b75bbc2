/** The pages for readers, and what they tell to apply and to type. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import type { Mysql } from '../../src/api/mysql.ts';

export const ROOT = new URL('../..', import.meta.url).pathname;

export const pages = ['README.md', ...globSync('docs/**/*.md', { cwd: ROOT }).sort()].map((page) => ({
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

const PART = /^#{1,3} (?<heading>.+)$|^ *```(?<info>.*)\n(?<text>[\s\S]*?)^ *```$/gm;

/** Fails for a block of commands that cannot be run, and does not say so behind its fence. */
export function sectionsOf({ page, text }: (typeof pages)[number]): readonly Section[] {
  const sections: { heading: string; steps: (Mysql | string)[] }[] = [];
  for (const { groups = {} } of text.matchAll(PART)) {
    const { heading, info = '', text: block = '' } = groups;
    if (heading) sections.push({ heading, steps: [] });
    const steps = sections.at(-1)?.steps ?? [];
    if (info === 'console') {
      const commands = commandsIn(block);
      for (const command of commands) {
        const advice = `${page}: "${command}" is not run. Say why behind the fence: console not run: …`;
        assert.match(command, RUNNABLE, advice);
      }
      steps.push(commands.join('\n'));
    } else if (info.startsWith('console')) assert.match(info, /^console not run: \w/, page);
    else if (info === 'yaml' && block.startsWith('apiVersion: '))
      steps.push(...parseAllDocuments(block).map((document) => document.toJS() as Mysql));
  }
  return sections;
}

/** The lines behind a prompt, and those that belong to them: bash tells where a command ends. All others are what it prints. */
function commandsIn(block: string): readonly string[] {
  const commands: string[] = [];
  let isOpen = false;
  for (const line of block.split('\n')) {
    if (line.startsWith('$ ')) commands.push(line.slice(2));
    else if (isOpen) commands.push(`${commands.pop()}\n${line}`);
    else continue;
    const { status, stderr } = spawnSync('bash', ['-n', '-c', commands.at(-1) ?? ''], { encoding: 'utf8' });
    isOpen = status !== 0 || stderr !== '' || line.endsWith('\\');
  }
  return commands;
}
