#!/usr/bin/env node
/** The installed `mysql-operator`. Older Nodes lack what the programs use, zstd for one, so there it starts the Node that the package brings. */
import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { whenInterrupted } from './interrupt.ts';

const NODE_MAJOR = 24;

/** An optional dependency, which its install script completes. Ends the process when it is absent. */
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
  // no signal: the terminal sends Ctrl-C to both, and a second one would cut the cleanup short
  else if (child.connected) child.disconnect();
}
