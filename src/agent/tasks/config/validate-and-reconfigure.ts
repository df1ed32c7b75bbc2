/** Validates a spec.config and applies as much of it to the running server as SET GLOBAL allows. */

import type { ConfigReport } from '../../../mysql/agent-protocol/config-result-codec.ts';
import { FIXED } from '../../../mysql/config/my-cnf.ts';
import { Disconnected, type Remembered } from '../task-types.ts';
import type { ConfigPort, ConfigStamp, DryRun, SpecConfig } from './io-interface.ts';
import { byVariable, type Change, setVariables } from './set-variables.ts';

export interface ReconfigureContext {
  readonly port: ConfigPort;
  /**
   * The variables that an unfinished attempt may have changed, and whose running values may therefore differ
   * from the saved option file.
   */
  readonly touched: Remembered<readonly string[]>;
  log(message: string): void;
}

/**
 * Replaces the digest of spec.config in the pod's option file while only the dynamic variables have been
 * applied, and the others wait for a restart.
 */
const PARTIAL = '-';

/**
 * Applies the `wanted` entries, and reports whether they were applied, were refused or need a restart.
 * Rejects if the attempt should be retried.
 */
export async function reconfigure(
  { port, touched, log }: ReconfigureContext,
  kept: SpecConfig,
  stamp: ConfigStamp,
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
    // If the server has restarted meanwhile, it may have read the option file before the update, so the
    // attempt must be repeated.
    if ((await port.serverStart()) !== start) throw new Disconnected('the server has restarted');
    touched.set(undefined);
  }

  // A fixed variable that has passed the checks keeps its value, as when its default is written down. It
  // needs neither SET GLOBAL nor a restart.
  const toSet = { ...change, names: change.names.filter((name) => !FIXED.includes(name)) };
  touched.set(toSet.names);
  const { statics, refusals } = await setVariables(port, toSet, target);
  if (refusals.length > 0) {
    await setVariables(port, toSet, current);
    await confirm();
    return report('refused', refusals.join('; '));
  }
  if (statics.length > 0) {
    // Save only the dynamic changes. Static ones must take effect through the rollout, one member at a time,
    // and not at the next crash.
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
  const before = byVariable(kept, current);
  const after = byVariable(wanted, current);
  const differing = [...before.keys(), ...after.keys()].filter(
    (name) => before.get(name)?.join('\n') !== after.get(name)?.join('\n'),
  );
  return { names: [...new Set([...differing, ...touched])].sort(), before, after };
}

/**
 * Returns the changed names that mysqld does not accept as options. A variable without an option, such as
 * time_zone, would make the next start fail. Variables of installed plugins and components are looked up on
 * the running server, because a dry run does not know them.
 */
async function unknownIn(port: ConfigPort, { names, after }: Change, { options }: DryRun): Promise<string[]> {
  const unknown: string[] = [];
  for (const name of names) {
    const [line] = after.get(name) ?? [];
    if (line === undefined || line.startsWith('loose_') || options.has(name)) continue;
    if (!(await port.isInstalled(name))) unknown.push(name);
  }
  return unknown;
}

/**
 * Returns the reason why mysqld would fail to start with the change or would misinterpret it, if there is
 * one.
 */
function faultOf({ names }: Change, current: DryRun, target: DryRun): string | undefined {
  if (target.errors.length > 0) return target.errors.join('; ');
  const warnings = target.warnings.join('; ').replaceAll('-', '_');
  for (const name of names) {
    if (warnings.includes(`option '${name}': boolean`)) return `${name} must be ON or OFF`;
    if (FIXED.includes(name) && fixedValue(name, current) !== fixedValue(name, target))
      return `${name} is fixed at initialization`;
  }
  return undefined;
}

/** Returns a fixed variable's value. A dry run of MySQL 5.7 prints no default for innodb_data_file_path. */
const fixedValue = (name: string, { options }: DryRun): string | undefined =>
  options.get(name) || (name === 'innodb_data_file_path' ? 'ibdata1:12M:autoextend' : undefined);
