/** The bash scripts of a member's pod, as text for the ConfigMap. Their folder lies beside this file and, in an image, beside the bundle. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const NAMES = [
  'env.sh',
  'versions.sh',
  'memory.sh',
  'throughput.sh',
  'options.sh',
  'server.sh',
  'passwd.sh',
  'init.sh',
  'time-zones.sh',
  'memory-tables.sh',
  'accounts.sh',
  'events.sh',
  'run.sh',
  'tools.sh',
  'probe.sh',
  'stop.sh',
  'job.sh',
  'facts.sh',
  'checks.sh',
  'clone.sh',
  'replay.sh',
  'full-text.sh',
  'adopt.sh',
  'source.sh',
  'seed.sh',
  'seed-checks.sh',
  'seed-dump.sh',
  'seed-accounts.sh',
] as const;

/** Throws when a file is missing: a function without its scripts must not start. */
export const readScripts = (
  folder: string = join(import.meta.dirname, 'scripts'),
): Readonly<Record<string, string>> =>
  Object.fromEntries(NAMES.map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
