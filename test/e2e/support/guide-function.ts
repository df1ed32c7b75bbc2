/** Runs the function that a page of the manual offers to copy, as a Knative Service. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { suite } from './names.ts';

export const KNATIVE_SERVICE = { apiVersion: 'serving.knative.dev/v1', kind: 'Service' };

export const pageOf = (name: string): string =>
  readFileSync(new URL(`../../../docs/user/${name}`, import.meta.url), 'utf8');

export function functionOf(
  page: string,
  name: string,
  annotations: object = {},
  env: readonly object[] = [],
): object {
  const program = /```js\n(.*?) *```/s.exec(pageOf(page))?.[1] ?? assert.fail('the page has no function');
  const command = ['node', '--input-type=module', '-e', program];
  const template = {
    metadata: { annotations: { 'autoscaling.knative.dev/window': '20s', ...annotations } },
    spec: { containers: [{ image: suite().image, imagePullPolicy: 'IfNotPresent', command, env }] },
  };
  return { ...KNATIVE_SERVICE, metadata: { name }, spec: { template } };
}
