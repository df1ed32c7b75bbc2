/** Keeps the logs of a test file's pods, because a rare failure cannot be explained without them. */
import { appendFileSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { INSTALLED } from './installation.ts';
import type { Pod } from './pod.ts';

const ROOT = join(import.meta.dirname, '../../..');
const PROGRAM = relative(ROOT, process.argv[1] ?? '').replaceAll('/', '-');
const FILE = join(ROOT, '.cache/server-logs', `${INSTALLED?.version}`, `${PROGRAM}.log`);

let isFirst = true;

/** Adds these pods' logs to the file of this process. The first call replaces the file of an earlier run. */
export function saveLogs(pods: readonly Pod[]): void {
  mkdirSync(dirname(FILE), { recursive: true });
  if (isFirst) rmSync(FILE, { force: true });
  isFirst = false;
  for (const { member, folder, log } of pods) appendFileSync(FILE, `=== ${member.name} in ${folder}\n${log}`);
}
