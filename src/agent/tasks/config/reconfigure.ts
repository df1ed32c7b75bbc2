/** Gives the running server a spec.config, as far as SET GLOBAL can. */
import { FIXED } from '../../../mysql/config/config.ts';
import type { ConfigReport } from '../../../mysql/protocol/config.ts';
import { Disconnected, type Remembered } from '../task.ts';
import type { ConfigPort, DryRun, SpecConfig, Stamp } from './port.ts';
import { byVariable, type Change, setVariables } from './variables.ts';

export interface Reconfiguring {
  readonly port: ConfigPort;
  /** Variables in which the server may differ from what is kept, after a run that was cut short. */
  readonly touched: Remembered<readonly string[]>;
  log(message: string): void;
}

/** In place of the digest, while only a part of that spec.config is kept. */
const PARTIAL = '-';

/** Rejects when it is to be tried again. */
export async function reconfigure(
  { port, touched, log }: Reconfiguring,
  kept: SpecConfig,
  stamp: Stamp,
  wanted: readonly string[],
): Promise<ConfigReport> {
  const { digest } = stamp;
  const { pods } = kept.stamp ?? stamp;
  const report = (outcome: ConfigReport['outcome'], detail: string) => ({ digest, outcome, detail });

  const start = await port.serverStart();
  const current = await port.dryRun(kept.entries);
  const entries = await port.respell(wanted);
  const change = changeOf(kept.entries, entries, current, touched.get() ?? []);
  if (change.names.length === 0) {
    port.keep({ stamp: { digest, pods }, entries });
    return report('applied', current.warnings.join('; '));
  }

  const unknown = await unknownIn(port, change, current);
  if (unknown.length > 0) return report('refused', `unknown variable ${unknown.join(', ')}`);
  const target = await port.dryRun(entries);
  const fault = faultOf(change, current, target) ?? (await port.validate());
  if (fault !== undefined) return report('refused', fault);
  if (pods !== stamp.pods) return report('restart', 'for another image or memory limit');

  async function confirm(): Promise<void> {
    // a server that has started meanwhile may have read the file too early
    if ((await port.serverStart()) !== start) throw new Disconnected('the server has restarted');
    touched.set(undefined);
  }

  touched.set(change.names);
  const { statics, refusals } = await setVariables(port, change, target);
  if (refusals.length > 0) {
    await setVariables(port, change, current);
    await confirm();
    return report('refused', refusals.join('; '));
  }
  if (statics.length > 0) {
    // the rest comes with the rollout, one member at a time, and not with the next crash
    const lines = new Map(change.after);
    for (const name of statics) lines.set(name, change.before.get(name) ?? []);
    port.keep({ stamp: { digest: PARTIAL, pods }, entries: [...lines.values()].flat() });
    await confirm();
    return report('restart', `for ${statics.join(' ')}`);
  }
  port.keep({ stamp, entries });
  await confirm();
  log(`spec.config: set ${change.names.join(' ')}`);
  return report('applied', target.warnings.join('; '));
}

function changeOf(
  kept: readonly string[],
  wanted: readonly string[],
  current: DryRun,
  touched: readonly string[],
): Change {
  const [before, after] = [byVariable(kept, current), byVariable(wanted, current)];
  const differing = [...before.keys(), ...after.keys()].filter(
    (name) => before.get(name)?.join('\n') !== after.get(name)?.join('\n'),
  );
  return { names: [...new Set([...differing, ...touched])].sort(), before, after };
}

/** A variable without an option, such as time_zone, would fail the next start. Only the running server knows those of what is installed. */
async function unknownIn(port: ConfigPort, { names, after }: Change, { options }: DryRun): Promise<string[]> {
  const unknown: string[] = [];
  for (const name of names) {
    const [line] = after.get(name) ?? [];
    if (line === undefined || line.startsWith('loose_') || options.has(name)) continue;
    if (!(await port.isInstalled(name))) unknown.push(name);
  }
  return unknown;
}

/** Why mysqld would not start with the change, or not with its meaning. */
function faultOf({ names }: Change, current: DryRun, target: DryRun): string | undefined {
  if (target.errors.length > 0) return target.errors.join('; ');
  const warnings = target.warnings.join('; ').replaceAll('-', '_');
  for (const name of names) {
    if (warnings.includes(`option '${name}': boolean`)) return `${name} must be ON or OFF`;
    if (FIXED.includes(name) && current.options.get(name) !== target.options.get(name))
      return `${name} is fixed at initialization`;
  }
  return undefined;
}
