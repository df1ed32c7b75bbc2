/**
 * `npm run soak` applies random spec changes and faults to many simulated Mysqls, and reports whether they
 * converged and whether the reconciler leaks memory.
 */
import { Misused, runScriptCli, type Values, wholeNumber } from '../../../src/tools/script-cli-runner.ts';
import type { SoakReport } from './soak.ts';

const HELP = `npm run soak -- [options]

Random turns of many Mysqls on the embedded cluster (resized, rolled, killed, cut off, deleted, edited by hand, …), with one function
that runs all the time, 2 % of the events lost and 0.5 % of its requests failing. Tells which Mysqls did not come to rest in time, what
happened that must never happen, and how the function's memory and handles grow. Ends with 1 when any of that is bad.

  --minutes N    of turns (10); making the Mysqls and waiting for the end come on top, two or three minutes
  --mysqls N     (200)
  --patience N   seconds after its last act in which a Mysql must be at rest (120)
  --seed N       of the turns (1); what is measured in real time is not repeated exactly
  --json         print one JSON object at the end
  --help         this text`;

const OPTIONS = {
  minutes: { type: 'string', default: '10' },
  mysqls: { type: 'string', default: '200' },
  patience: { type: 'string', default: '120' },
  seed: { type: 'string', default: '1' },
  json: { type: 'boolean', default: false },
} as const;

async function main(values: Values<typeof OPTIONS>): Promise<number> {
  const minutes = Number(values.minutes);
  if (!(minutes >= 0)) throw new Misused(`--minutes must be a number from 0, not ${values.minutes}`);
  // The cluster is loaded only now, so that --help and a wrong option are answered at once.
  const { soak } = await import('./soak.ts');
  const started = performance.now();
  const report = await soak({
    minutes,
    mysqls: wholeNumber('mysqls', values.mysqls),
    timeout: wholeNumber('patience', values.patience),
    seed: wholeNumber('seed', values.seed, 0),
    rest: 15,
    progress: (text) => console.error(`[${Math.round((performance.now() - started) / 1_000)}s] ${text}`),
  });
  console.log(values.json ? JSON.stringify(report) : textOf(report));
  return report.ok ? 0 : 1;
}

function textOf(report: SoakReport): string {
  const { convergence, memory, handles, events, requests } = report;
  const width = Math.max(...Object.keys(report.byTurn).map((name) => name.length), 0);
  const kinds = [...new Set([...Object.keys(handles.begin), ...Object.keys(handles.end)])];
  return [
    ...Object.entries(report.byTurn).map(([name, count]) => `${name.padEnd(width)}  ${count}`),
    '',
    `turns               ${report.turns} on ${report.mysqls} Mysqls, seed ${report.seed}`,
    `back at rest        ${convergence ? `p50 ${convergence.median.toFixed(1)} s, p95 ${convergence.p95.toFixed(1)} s, most ${convergence.most.toFixed(1)} s` : 'never'}`,
    `missed              ${report.missed.length}`,
    ...report.missed.map((line) => `                    ${line}`),
    `must never happen   ${report.violations.length}`,
    ...report.violations.map((line) => `                    ${line}`),
    `writes at rest      ${report.restlessWrites}`,
    `events              ${events.sent}, ${events.lost} of them lost`,
    `requests            ${requests.all}, ${requests.writes} of them writes, ${requests.failed} failed`,
    `resident memory     ${memory.rssMiB.begin} → ${memory.rssMiB.end} MiB, most ${memory.rssMiB.most}, slope ${memory.rssSlope} MiB an hour`,
    `heap after GC       ${memory.heapMiB.begin} → ${memory.heapMiB.end} MiB, slope ${memory.heapSlope} MiB an hour`,
    `open handles        ${kinds.map((kind) => `${kind} ${handles.begin[kind] ?? 0} → ${handles.end[kind] ?? 0}`).join(', ')}`,
    report.ok ? 'all well' : 'NOT well',
  ].join('\n');
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
