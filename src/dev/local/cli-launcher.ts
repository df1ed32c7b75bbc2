#!/usr/bin/env node
/**
 * The entry point of the installed `mysql-operator` command. Node versions before 24 lack features that the
 * programs use, such as zstd, so on those it starts the Node binary that comes with the package.
 */
import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { whenInterrupted } from './wait-for-interrupt.ts';

const NODE_MAJOR = 24;

/**
 * Returns the path of the Node binary from the optional dependency `node`, whose install script downloads it.
 * Exits the process if the binary is missing.
 */
function packagedNode(): string {
  try {
    return createRequire(import.meta.url).resolve('node/bin/node');
  } catch {
    console.error(
      `mysql-operator needs Node ${NODE_MAJOR}, not ${process.versions.node}: upgrade, or install again with optional dependencies and the install script of the package "node" allowed.`,
    );
    process.exit(1);
  }
}

const isResync = process.argv[2] === 'resync';
if (isResync) process.argv.splice(2, 1);
const program = new URL(isResync ? 'resync.js' : 'local.js', import.meta.url);

if (Number.parseInt(process.versions.node, 10) >= NODE_MAJOR) {
  await import(program.href);
} else {
  const child = spawn(packagedNode(), [fileURLToPath(program), ...process.argv.slice(2)], {
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
  });
  child.once('exit', (code) => process.exit(code ?? 1));
  await whenInterrupted();
  if (isResync) child.kill();
  // Disconnect instead of sending a signal. The terminal sends Ctrl-C to the child too, and a second signal
  // would cut its cleanup short.
  else if (child.connected) child.disconnect();
}
