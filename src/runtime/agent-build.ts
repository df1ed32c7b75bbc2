/**
 * Lets the resync notice an upgrade of the operator without waking the function. They share an image, but not its name: Knative replaces the
 * function's tag by a digest.
 */
import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A digest of the agent's bundle and of the Node that runs it. Undefined outside the image. */
export function agentBuild(folder: string = import.meta.dirname): string | undefined {
  const bundle = join(folder, 'agent.bundle.cjs');
  if (!existsSync(bundle)) return undefined;
  return hash('sha256', `${process.version} ${hash('sha256', readFileSync(bundle))}`).slice(0, 16);
}
