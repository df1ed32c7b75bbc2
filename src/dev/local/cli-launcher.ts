#!/usr/bin/env node
/**
 * The entry point of the installed `mysql-operator` command. It checks the version of Node before it loads a
 * program, because npm installs the package on an older Node too, where the programs fail obscurely.
 */

const NODE_MAJOR = 26;

if (Number.parseInt(process.versions.node, 10) < NODE_MAJOR) {
  console.error(
    `mysql-operator needs Node ${NODE_MAJOR} or later, not ${process.versions.node}. Get it from https://nodejs.org.`,
  );
  process.exit(1);
}

const isResync = process.argv[2] === 'resync';
if (isResync) process.argv.splice(2, 1);
await import(new URL(isResync ? 'resync.js' : 'local.js', import.meta.url).href);
