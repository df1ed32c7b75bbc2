import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LABEL } from '../api/object-names-labels-and-ports.ts';
import { copyPodTemplate } from './copy-pod-template.ts';

/**
 * Returns a template that selects this Mysql in several ways, and has the text `shop` in other places too.
 */
const selecting = (name: string) => ({
  labels: { team: 'shop' },
  topologySpreadConstraints: [
    { maxSkew: 1, labelSelector: { matchLabels: { [LABEL.cluster]: name, team: 'shop' } } },
  ],
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { labelSelector: { matchExpressions: [{ key: LABEL.cluster, values: [name, 'billing'] }] } },
        { labelSelector: { matchExpressions: [{ key: 'team', values: ['shop'] }] } },
        { labelSelector: { matchLabels: { [LABEL.instance]: name } } },
        { labelSelector: { matchLabels: { [LABEL.cluster]: 'shop-2' } } },
      ],
    },
  },
});

test("a restored Mysql's scheduling rules select its own members where the original's selected the original's", () => {
  assert.deepEqual(copyPodTemplate(selecting('shop'), 'shop', 'copy'), selecting('copy'));
});

test('a pod template without scheduling rules is copied unchanged', () => {
  assert.equal(copyPodTemplate(undefined, 'shop', 'copy'), undefined);
  assert.deepEqual(copyPodTemplate({ labels: { team: 'shop' } }, 'shop', 'copy'), {
    labels: { team: 'shop' },
  });
});
