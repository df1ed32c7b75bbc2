/**
 * Resolves the environment variables of containers from literal values, pod fields and Secret keys, as the
 * kubelet does.
 */
import { at, type Json, type JsonObject, textAt } from '../api/json-helpers.ts';
import { namespaceOf, objectsAt } from '../api/object-accessors.ts';

/** The environment variables of each container of a pod, by container name. */
export type Environments = Readonly<Record<string, Readonly<Record<string, string>>>>;

/**
 * Returns the environment variables of a pod's containers. If a required Secret or key is missing, it returns
 * the real kubelet's error message instead.
 */
export function environmentsOf(
  pod: JsonObject,
  address: string,
  secretNamed: (name: string) => JsonObject | undefined,
): Environments | string {
  const trouble: string[] = [];
  const found = (variable: JsonObject): string | undefined => {
    const path = textAt(variable, 'valueFrom', 'fieldRef', 'fieldPath');
    if (path) return path === 'status.podIP' ? address : textAt(pod, ...path.split('.'));
    const wanted = at(variable, 'valueFrom', 'secretKeyRef');
    if (!wanted) return textAt(variable, 'value') ?? '';
    const name = textOrEmpty(wanted, 'name');
    const key = textOrEmpty(wanted, 'key');
    const secret = secretNamed(name);
    const value = textAt(secret, 'data', key);
    if (value !== undefined) return Buffer.from(value, 'base64').toString();
    if (at(wanted, 'optional') !== true) {
      const within = `couldn't find key ${key} in Secret ${namespaceOf(pod)}/${name}`;
      trouble.push(secret ? within : `secret "${name}" not found`);
    }
    return undefined;
  };
  const environments = Object.fromEntries(
    [...objectsAt(pod, 'spec', 'initContainers'), ...objectsAt(pod, 'spec', 'containers')].map(
      (container) => [
        textAt(container, 'name') ?? '',
        Object.fromEntries(
          objectsAt(container, 'env')
            .map((variable) => [textAt(variable, 'name') ?? '', found(variable)] as const)
            .filter((entry): entry is [string, string] => entry[1] !== undefined),
        ),
      ],
    ),
  );
  return trouble[0] ?? environments;
}

const textOrEmpty = (object: Json, field: string): string => textAt(object, field) ?? '';
