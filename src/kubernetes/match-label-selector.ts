/** Evaluates a Kubernetes label selector against a set of labels. */

import type { LabelSelector } from 'kubernetes-types/meta/v1.d.ts';

export type Labels = Readonly<Record<string, string>>;

export const matchesLabelSelector = (
  { matchLabels = {}, matchExpressions = [] }: LabelSelector,
  labels: Labels,
): boolean =>
  Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
  matchExpressions.every(({ key, operator, values = [] }) => {
    const exists = Object.hasOwn(labels, key);
    const isIn = exists && values.includes(labels[key] ?? '');
    return { In: isIn, NotIn: !isIn, Exists: exists, DoesNotExist: !exists }[operator];
  });
