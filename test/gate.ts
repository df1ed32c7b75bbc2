/** What every commit passes after `npm test`. Each test runs on one version; `everything` in steps.ts has the others. */
import { basename } from 'node:path';
import VERSIONS from './env/versions.json' with { type: 'json' };
import { onImage, only, onServer, type Parts, type Step } from './steps.ts';
import { filesOf } from './suites.ts';

/** Files of test/mysqld. Several run at once in this order, so the long ones come first. */
const ON_8_4 = `workload members moment mixed data applier follow-source mysql-57 follow-members restore-comparison accepted-loss
  follow-workers follow-tenants unsafe-settings released time-zone converted follow-migration dumps copy follow-identity
  crowded firewall dumps-exact routing checksum tables standalone connect follow-checks follow-cutover preflight sql-layer
  pooler-programs pooler-logins other-engines shutdown follow-login member-memory`;
const ON_9_7 = `non-interference tenants-history pooler-switchover
  jobs rounds users binlog-purge replay writable unlogged healing events full-text lost-cluster backup sessions objects
  planned query-logs tenants tenants-guards tenants-full differential pooler-pool pooler-setup
  unsafe defaults config settings own-scripts accounts locks options-review`;
/** Integration tests that only compute. */
const UNTIMED = ['help', 'alerts', 'shellcheck', 'health'];

const files = (names: string): string => only(...names.split(/\s+/));

export function gate(parts: Parts): readonly Step[] {
  const integration = new Set(filesOf('integration').map((file) => basename(file, '.test.ts')));
  return [
    { script: 'mutants', needs: 'cpu', args: ['--sample'] },
    { script: 'test:integration', needs: 'cpu', args: [only(...integration.difference(new Set(UNTIMED)))] },
    { script: 'test:integration', args: [only(...UNTIMED)] },
    { script: 'test:simulation' },
    onSeries(parts, ['8.4'], 'test:tools', only('tools')),
    onSeries(parts, ['8.4', '8.0'], 'test:mysqld', files(ON_8_4)),
    onSeries(parts, ['9.7', '8.4'], 'test:mysqld', files(ON_9_7)),
    onImageOf(parts, '8.4', 'test:upgrade', '--keep', only('compatibility')),
    onImageOf(parts, '9', 'test:mysql', '--keep', only('kill-primary', 'kill-all')),
    onImageOf(parts, '8.4', 'test:mysql', '--keep', only('token', 'tenant', 'velero', 'burst', 'node-power')),
    onImageOf(parts, '8.4', 'test:cluster', '--keep', only('contract')),
  ];
}

type Series = keyof typeof VERSIONS;

/** `series`: the tested one, then the one from which its tests migrate. No other series stands in, except any 9.x for 9.7. */
function onSeries(
  { servers }: Parts,
  series: readonly [Series, Series?],
  script: Step['script'],
  ...args: string[]
): Step {
  const serverOf = (wanted: Series) =>
    servers.findLast(({ version }) => version.startsWith(wanted === '9.7' ? '9.' : `${wanted}.`));
  const wanted = series.filter((one) => one !== undefined);
  const [tested = { version: VERSIONS[series[0]], folder: '' }, before] = wanted.map(serverOf);
  const missing = wanted
    .filter((one) => !serverOf(one))
    .map((one) => `MySQL ${VERSIONS[one]} (test/env/mysql.sh ${one})`);
  return { ...onServer(tested, before, script, ...args), missing };
}

/** The tag must name the series: no other image stands in. */
function onImageOf(parts: Parts, series: string, script: Step['script'], ...args: string[]): Step {
  const image = parts.images.findLast((one) =>
    `${one.replace(/@.*/, '').replace(/.*:/, '').replace('-', '.')}.`.startsWith(`${series}.`),
  );
  const step = onImage(parts, image ?? `mysql:${series}`, script, ...args);
  return image
    ? step
    : { ...step, missing: [...(step.missing ?? []), `an image with the tag ${series} (--mysql-images)`] };
}
