/**
 * Identifies the build of the agent, so that the resync can detect an operator upgrade without waking the
 * reconciler. Both run the same image, but its name cannot be compared, because Knative replaces the
 * reconciler's tag with a digest.
 */
import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns a digest of the agent's bundle and the Node.js version, or undefined outside the operator's image.
 */
export function agentBuildDigest(folder: string = import.meta.dirname): string | undefined {
  const bundle = join(folder, 'agent.bundle.cjs');
  if (!existsSync(bundle)) return undefined;
  return hash('sha256', `${process.version} ${hash('sha256', readFileSync(bundle))}`).slice(0, 16);
}
