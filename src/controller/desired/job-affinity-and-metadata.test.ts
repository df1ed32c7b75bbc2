import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PodTemplateSpec } from 'kubernetes-types/core/v1.d.ts';
import { aCluster } from '../../../test/support/cluster.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { LABEL } from '../../api/object-names-labels-and-ports.ts';
import { backupJob, verifyJob } from '../features/backup/desired-cronjobs.ts';
import { restoreId, restoreJob } from '../features/backup/desired-restore.ts';
import type { JobKind } from './job-step-types.ts';
import { memberAntiAffinity } from './pod-template.ts';
import { NATIVE_SIDECARS } from './service-mesh-annotations.ts';

const backup = { store: { bucket: 'backups' } };
const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';
const term = (matchLabels: object) => ({ topologyKey: 'zone', labelSelector: { matchLabels } });

function podsOf(spec: Partial<MysqlSpec>): Record<Exclude<JobKind, 'history' | 'undo'>, PodTemplateSpec> {
  const { mysql } = aCluster(spec).observed();
  return {
    backup: backupJob(mysql, backup, 'operator:1').spec?.jobTemplate.spec?.template ?? {},
    verify: verifyJob(mysql, backup, 'operator:1').spec?.jobTemplate.spec?.template ?? {},
    restore: restoreJob(mysql, {}, 'operator:1').spec?.template ?? {},
  };
}
const resourcesOf = ({ spec }: PodTemplateSpec) =>
  [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map(({ resources }) => resources);

test('every container of every Job sets each kind of resource request and limit that the members set', () => {
  for (const side of ['requests', 'limits'] as const) {
    for (const [name, amount] of Object.entries({ cpu: 2, memory: '2Gi', 'ephemeral-storage': '1Gi' })) {
      const pods = Object.values(podsOf({ resources: { [side]: { [name]: amount } } }));
      for (const resources of pods.flatMap(resourcesOf))
        assert.ok(resources?.[side]?.[name], `${side}.${name}`);
    }
  }
  assert.deepEqual(Object.values(podsOf({})).flatMap(resourcesOf).filter(Boolean), []);
});

test('a backup Job requests little CPU, and never more than a member', () => {
  const requestWith = (cpu: string) =>
    resourcesOf(podsOf({ resources: { limits: { cpu } } }).backup)[0]?.requests?.cpu;
  assert.deepEqual(['8', '50m'].map(requestWith), ['100m', '50m']);
});

test("a restore Job inherits the members' affinity except for terms that attract it to member pods, and a backup Job inherits only their node affinity", () => {
  const nodeAffinity = { [REQUIRED]: { nodeSelectorTerms: [] } };
  const members = term({ [LABEL.cluster]: 'db' });
  const web = term({ app: 'web' });
  const affinity = {
    nodeAffinity,
    podAntiAffinity: { [REQUIRED]: [members] },
    podAffinity: { [REQUIRED]: [members, web] },
  };
  const pods = podsOf({ podTemplate: { affinity } });
  assert.deepEqual(pods.restore.spec?.affinity, { ...affinity, podAffinity: { [REQUIRED]: [web] } });
  assert.deepEqual(pods.backup.spec?.affinity, { ...memberAntiAffinity('db'), nodeAffinity });
});

test('a malformed affinity is passed on to a Job unchanged, for the API server to refuse', () => {
  for (const terms of [{}, 'x', [null, 1, { labelSelector: { matchExpressions: {} } }]]) {
    const affinity = { podAffinity: { [REQUIRED]: terms }, podAntiAffinity: { [REQUIRED]: terms } };
    assert.deepEqual(podsOf({ podTemplate: { affinity } }).restore.spec?.affinity, affinity);
  }
});

test("labels from podTemplate or jobPodTemplate cannot make a Job's pod look like a member", () => {
  const labels = { team: 'a', app: 'other', [LABEL.cluster]: 'db', [LABEL.role]: 'primary' };
  assert.deepEqual(podsOf({ podTemplate: { labels }, jobPodTemplate: { labels } }).backup.metadata?.labels, {
    ...podsOf({}).backup.metadata?.labels,
    team: 'a',
  });
});

test("a backup's pod does not inherit labels that the members' anti-affinity or topology spread constraints select", () => {
  const podTemplate = {
    labels: { team: 'a', apart: 'x', spread: 'x' },
    affinity: { podAntiAffinity: { [REQUIRED]: [term({ apart: 'x' })] } },
    topologySpreadConstraints: [term({ spread: 'x' })],
  };
  const { team, apart, spread } = podsOf({ podTemplate }).backup.metadata?.labels ?? {};
  assert.deepEqual([team, apart, spread], ['a', undefined, undefined]);
});

test("a Job's pod inherits the members' annotations and asks Istio for a native sidecar, and spec.jobPodTemplate overrides its annotations and resources", () => {
  const [istio = ''] = Object.keys(NATIVE_SIDECARS);
  const profile = 'container.apparmor.security.beta.kubernetes.io/mysqld';
  const podTemplate = { annotations: { team: 'a', [istio]: 'false', [profile]: 'runtime/default' } };
  const { annotations = {} } = podsOf({ podTemplate }).backup.metadata ?? {};
  assert.deepEqual([annotations.team, annotations[istio], annotations[profile]], ['a', 'true', undefined]);
  const jobPodTemplate = { annotations: { [istio]: 'false' }, resources: { requests: { cpu: '3' } } };
  for (const pod of Object.values(podsOf({ jobPodTemplate }))) {
    assert.equal(pod.metadata?.annotations?.[istio], 'false');
    for (const resources of resourcesOf(pod)) assert.deepEqual(resources, jobPodTemplate.resources);
  }
});

test('the ID derived from spec.restore is the same as in earlier operator releases, so that an operator upgrade does not restart a running restore', () => {
  const spec = {
    image: 'mysql:8.4',
    restore: { name: 'shop' },
    backup,
    podTemplate: { labels: { team: 'a' } },
  };
  const { mysql } = aCluster({ ...spec, resources: { requests: { cpu: 1 } } }).observed();
  assert.equal(restoreId(mysql), '6dfc20f725a6f3dc');
});

test('the Job that copies the source of spec.follow has no Node heap limit, because it holds the definitions of all tables', () => {
  const { restore } = podsOf({ follow: { host: 'old', credentialsSecret: 'old' } });
  assert.doesNotMatch(JSON.stringify(restore.spec?.containers), /max-old-space-size/);
});

test("in the Job that makes a follower's initial copy, the two containers split one member's resource requests, and each has a member's limits", () => {
  const limits = { cpu: '2', memory: '2Gi' };
  const { restore } = podsOf({
    follow: { host: 'old', credentialsSecret: 'old' },
    resources: { limits: { ...limits, 'hugepages-2Mi': '8Mi' } },
  });
  assert.deepEqual(
    restore.spec?.containers.map(({ name, resources }) => ({ name, ...resources })),
    [
      { name: 'seed', requests: { cpu: '200m', memory: '64Mi' }, limits },
      {
        name: 'server',
        requests: { cpu: '1800m', memory: '1984Mi', 'hugepages-2Mi': '8Mi' },
        limits: { ...limits, 'hugepages-2Mi': '8Mi' },
      },
    ],
  );
});
