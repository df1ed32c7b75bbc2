/** Faults that kubectl cannot cause. The person who made the cluster names a command for each; without it, the tests that need it are skipped. */

import { execFile } from 'node:child_process';
import { missing } from '../../support/requires.ts';

interface Tool {
  /** The reason for node:test to skip a test. Undefined when the command is there. */
  readonly missing: string | undefined;
  readonly run: (...args: readonly string[]) => Promise<string>;
}

/** Seconds that a command may take. */
const DEADLINE = 300;

/** `variable` holds the command's first words; the arguments are appended. */
function tool(variable: string): Tool {
  const command = process.env[variable];
  return {
    missing: command ? undefined : missing(variable),
    run: (...args) =>
      new Promise((resolve, reject) => {
        const script = `${command} "$@"`;
        execFile('sh', ['-c', script, 'sh', ...args], { timeout: DEADLINE * 1_000 }, (error, out, err) =>
          error
            ? reject(new Error(`${variable} ${args.join(' ')}: ${err || out || error.message}`))
            : resolve(out),
        );
      }),
  };
}

/** Takes NAMESPACE/POD. Stops all packets between this pod and other pods. */
export const cut = tool('CLUSTER_CUT');
/** Takes NAMESPACE/POD. Undoes `cut`. */
export const heal = tool('CLUSTER_HEAL');
/** Runs a command on the first node, as root and in the node's own mount namespace. */
export const onNode = tool('CLUSTER_NODE');
/** Takes `off`, `on`, `cut` or `heal`, and a node: its power, or its network cable. */
export const power = tool('CLUSTER_POWER');
/** Takes an image archive, and loads it onto the nodes. */
export const load = tool('CLUSTER_LOAD');
