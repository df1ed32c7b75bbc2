/**
 * Causes the faults that kubectl cannot. An environment variable supplies the command for each, and the tests
 * that need a missing command are skipped.
 */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { missing } from '../../support/requires.ts';

interface Tool {
  /** The skip reason for node:test, or undefined if the command is configured. */
  readonly missing: string | undefined;
  readonly run: (...args: readonly string[]) => Promise<string>;
  /** Starts the command, and ends it with SIGTERM when the result is disposed of. */
  readonly start: (...args: readonly string[]) => AsyncDisposable;
}

/** The timeout of a command, in seconds. */
const DEADLINE = 300;

/** Wraps the shell command in this environment variable. The arguments of `run` are appended to it. */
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
    start(...args) {
      const child = spawn('sh', ['-c', `exec ${command} "$@"`, 'sh', ...args], { stdio: 'ignore' });
      const ended = once(child, 'exit');
      return {
        async [Symbol.asyncDispose]() {
          if (!child.kill()) throw new Error(`${variable} ${args.join(' ')} has ended too early`);
          await ended;
        },
      };
    },
  };
}

/** Drops all packets between the pod NAMESPACE/POD and other pods. */
export const cut = tool('CLUSTER_CUT');
/** Reconnects the pod NAMESPACE/POD after `cut`. */
export const heal = tool('CLUSTER_HEAL');
/** Runs a command on the first node, as root and in the node's own mount namespace. */
export const onNode = tool('CLUSTER_NODE');
/** Switches a node's power (`off`, `on`) or network (`cut`, `heal`). Takes the action and the node's name. */
export const power = tool('CLUSTER_POWER');
/** Loads an image archive onto the nodes. */
export const load = tool('CLUSTER_LOAD');
/** Causes the faults that leave a member alive. ailments.ts says which arguments it must take. */
export const ail = tool('CLUSTER_AIL');
