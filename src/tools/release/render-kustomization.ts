/** Renders a kustomization with the kustomize that is built into kubectl. */
import { execFileSync } from 'node:child_process';
import { Misused } from '../script-cli-runner.ts';

/** Returns the rendered manifests of `folder`. Throws Misused if kubectl is not installed. */
export function kustomize(folder: string): string {
  try {
    return execFileSync('kubectl', ['kustomize', folder], { encoding: 'utf8', maxBuffer: 64 << 20 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    throw new Misused('kubectl is not on the PATH: it renders the manifests', { cause: error });
  }
}
