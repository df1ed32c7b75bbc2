/**
 * Validates the labels and annotations in the spec. It reports keys that are reserved for the operator, and
 * invalid syntax, which the API server would reject on each object without naming the spec's field.
 */
import type { MysqlSpec } from '../../api/mysql.ts';
import { DOMAIN, ownedLabels } from '../../api/object-names-labels-and-ports.ts';

/**
 * The syntax of a label's name or value (Kubernetes documentation, Labels and Selectors: syntax and character
 * set).
 */
const NAME = '[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?';
const KEY = new RegExp(`^([A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?/)?${NAME}$`);
const VALUE = new RegExp(`^(${NAME})?$`);
const SYNTAX = 'use up to 63 letters, digits, "-", "_" and ".", with a letter or digit at each end';

const isReservedKey = (key: string): boolean =>
  key.startsWith(`${DOMAIN}/`) ||
  Object.hasOwn(ownedLabels(''), key) ||
  key.startsWith('kubernetes.io/service-account.');

function errorOf(kind: 'labels' | 'annotations', key: string, value: string): string | undefined {
  if (isReservedKey(key)) return 'is set by the operator: remove it';
  if (!KEY.test(key)) return `is not a valid key: after an optional prefix such as example.com/, ${SYNTAX}`;
  return kind === 'labels' && !VALUE.test(value) ? `has an invalid value: ${SYNTAX}` : undefined;
}

export function metadataErrors({ commonMetadata, services, pooler }: MysqlSpec): readonly string[] {
  const places = {
    commonMetadata,
    'services.primary': services?.primary,
    'services.read': services?.read,
    'pooler.service': pooler?.service,
  };
  return Object.entries(places).flatMap(([field, place]) =>
    (['labels', 'annotations'] as const).flatMap((kind) =>
      Object.entries(place?.[kind] ?? {}).flatMap(([key, value]) => {
        const error = errorOf(kind, key, value);
        return error ? `spec.${field}.${kind}[${key}] ${error}` : [];
      }),
    ),
  );
}
