/** Implements `npm run help`, which lists the npm scripts. */
import { runScriptCli } from '../src/tools/script-cli-runner.ts';
import { GROUPS } from './scripts.ts';

const FOOTER = `Run a script as npm run NAME. Most take -- --help. These commands also install and start what their tests need:
  .ci/run --core    25 min            Runs what every commit must pass
  .ci/run           25 to 40 min      Runs the gate: the core, and the tests of what has changed
  .ci/run --full    many hours        Runs everything; --resume goes on after a stop`;

async function main(): Promise<void> {
  for (const [title, scripts] of Object.entries(GROUPS)) {
    const lines = Object.entries(scripts).map(
      ([name, [duration, purpose]]) => `  ${name.padEnd(18)}${duration.padEnd(18)}${purpose}`,
    );
    console.log(`${[title, ...lines].join('\n')}\n`);
  }
  console.log(FOOTER);
}

await runScriptCli({
  help: 'npm run help\n\nLists the npm scripts in groups, each with its rough duration on two cores.',
  options: {},
  main,
});
