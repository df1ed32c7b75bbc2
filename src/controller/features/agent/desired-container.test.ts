import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aMysql } from '../../../../test/support/settings.ts';
import { agentContainerOf } from '../../../api/find-agent-container.ts';
import type { MysqlSpec } from '../../../api/mysql.ts';
import { AGENT_CONTAINER } from '../../../api/object-names-labels-and-ports.ts';
import { podTemplate } from '../../desired/pod-template.ts';
import { podTemplateConflicts } from '../../desired/pod-template-conflicts.ts';
import { memoryLimitOf } from '../../desired/split-member-resources.ts';

const podOf = (spec: Partial<MysqlSpec>) => podTemplate(aMysql(spec), 'operator:1').spec ?? assert.fail();

test("a user's containers keep their names, also the agent's", () => {
  const containers = ['agent', AGENT_CONTAINER].map((name) => ({ name, image: 'theirs' }));
  const initContainers = [{ name: `${AGENT_CONTAINER}-2`, image: 'theirs' }];
  const spec = { podTemplate: { containers, initContainers } };
  assert.deepEqual(podTemplateConflicts(aMysql(spec)), []);
  assert.partialDeepStrictEqual(agentContainerOf(podOf(spec)), {
    name: `${AGENT_CONTAINER}-3`,
    image: 'operator:1',
  });
  assert.equal(agentContainerOf({ containers }), undefined);
});

describe('the resources of the server and the agent', () => {
  const resourcesOf = (spec: Partial<MysqlSpec>) => podOf(spec).containers.map(({ resources }) => resources);
  const both = <T>(amounts: T) => ({ requests: amounts, limits: amounts });

  test('are Guaranteed and add up to those of a Guaranteed spec', () => {
    assert.deepEqual(resourcesOf({ resources: both({ cpu: 4, memory: '8Gi', 'hugepages-2Mi': '1Gi' }) }), [
      both({ cpu: '3800m', memory: '8128Mi', 'hugepages-2Mi': '1Gi' }),
      both({ cpu: '200m', memory: '64Mi' }),
    ]);
  });

  test('leave it to Kubernetes to make requests of limits', () => {
    assert.deepEqual(resourcesOf({ resources: { limits: { cpu: '0.5', memory: '1Gi' } } }), [
      { limits: { cpu: '450m', memory: '960Mi' } },
      { limits: { cpu: '50m', memory: '64Mi' } },
    ]);
  });

  test('keep the ratio of limit to request, which a LimitRange may bound', () => {
    const resources = { requests: { cpu: '250m', memory: '1Gi' }, limits: { cpu: 1, memory: '2Gi' } };
    assert.deepEqual(resourcesOf({ resources }), [
      { requests: { cpu: '225m', memory: '992Mi' }, limits: { cpu: '900m', memory: '1984Mi' } },
      { requests: { cpu: '25m', memory: '32Mi' }, limits: { cpu: '100m', memory: '64Mi' } },
    ]);
  });

  test("limit the agent's memory, and no CPU, where the spec has only requests", () => {
    assert.deepEqual(resourcesOf({ resources: { requests: { cpu: 1, memory: '1Gi' } } }), [
      { requests: { cpu: '900m', memory: '960Mi' } },
      { requests: { cpu: '100m', memory: '64Mi' }, limits: { memory: '64Mi' } },
    ]);
  });

  test('stay BestEffort', () => {
    assert.deepEqual(resourcesOf({}), [undefined, undefined]);
    for (const resources of [{}, { limits: { 'ephemeral-storage': '1Gi' } }, { requests: { cpu: 0 } }])
      assert.deepEqual(resourcesOf({ resources }), [resources, undefined]);
  });

  test('are both as given with spec.agent.resources', () => {
    const server = both({ cpu: '2', memory: '2Gi' });
    const agent = both({ cpu: '100m', memory: '128Mi' });
    assert.deepEqual(resourcesOf({ resources: server, agent: { resources: agent } }), [server, agent]);
  });

  test('keep a text that is no quantity, for the API server to refuse', () => {
    const [server] = resourcesOf({ resources: { limits: { cpu: 'two', memory: '1Gi' } } });
    assert.equal(server?.limits?.cpu, 'two');
  });

  test("tell the spec's memory limit", () => {
    for (const memory of ['512Mi', '1Gi', '1000000000'])
      for (const agent of [{}, { resources: {} }])
        assert.equal(
          memoryLimitOf(podOf({ resources: { limits: { memory } }, agent }).containers[0]),
          memory,
        );
  });
});
