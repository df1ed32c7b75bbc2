/**
 * Finds resource amounts with a wrong unit. The CRD refuses most of them, but not those that are stored
 * already, those of sidecars, or those of a new Mysql on Kubernetes 1.29.
 */
import type { Container } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { AGENT_CONTAINER, SERVER_CONTAINER } from '../../api/object-names-labels-and-ports.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import type { Facts } from '../facts/facts.ts';

interface ResourcesField {
  /** The path of the object that has the field `resources`. */
  readonly path: string;
  readonly resources: MysqlSpec['resources'];
  /** The members' container that gets these resources. It is absent if other pods get them. */
  readonly container?: string;
}

const IN_BYTES = /^(memory$|ephemeral-storage$|hugepages-)/;
/** From this size on, an amount in `m` is how Kubernetes prints a fraction: 1.2Gi is 1288490188800m. */
const MIN_BYTES = 1e6;

/** Returns one message for each wrong amount. A message begins with the amount's path. */
export function quantityErrors(facts: Facts): readonly string[] {
  return resourcesFields(facts).flatMap((field) =>
    (['requests', 'limits'] as const).flatMap((kind) =>
      Object.entries(field.resources?.[kind] ?? {}).flatMap(([name, amount]) => {
        // Kubernetes reads null as 0, and ignores spaces around a quantity.
        const text = `${amount ?? 0}`.trim();
        const fault = `${field.path}.resources.${kind}.${name} is ${text}`;
        const remedy = `write ${spellingOf(name, text)}`;
        const value = quantity(text);
        if (value === undefined) return [`${fault}, which is not a quantity: ${remedy}`];
        const isMillibytes = IN_BYTES.test(name) && text.endsWith('m') && value < MIN_BYTES;
        return isMillibytes && !isInUse(facts, field, kind, name)
          ? [`${fault}, and m means thousandths of a byte: ${remedy}`]
          : [];
      }),
    ),
  );
}

function resourcesFields({ spec, bootstrapRecord }: Facts): readonly ResourcesField[] {
  const sidecars = (['containers', 'initContainers'] as const).flatMap((list) =>
    (spec.podTemplate?.[list] ?? []).map((one, index) => ({
      path: `spec.podTemplate.${list}[${index}]`,
      resources: (one as Container).resources,
      container: one.name,
    })),
  );
  const mayRunJobs = spec.backup !== undefined || !bootstrapRecord;
  return [
    { path: 'spec', resources: spec.resources, container: SERVER_CONTAINER },
    { path: 'spec.agent', resources: spec.agent?.resources, container: AGENT_CONTAINER },
    { path: 'spec.metrics', resources: spec.metrics?.resources, container: 'exporter' },
    ...sidecars,
    { path: 'spec.pooler', resources: spec.pooler?.resources },
    { path: 'spec.jobPodTemplate', resources: mayRunJobs ? spec.jobPodTemplate?.resources : undefined },
  ];
}

/**
 * True if an amount in thousandths of a byte is rolled out already. Pods run well with such a request, and
 * the state Invalid would stop all updates of their Mysql. The live amount need not equal the spec's, because
 * it is rounded and shared with the agent.
 */
function isInUse(
  { observed, bootstrapRecord }: Facts,
  { container }: ResourcesField,
  kind: 'requests' | 'limits',
  name: string,
): boolean {
  const pod = observed.children.statefulSet?.spec?.template.spec;
  // A deleted StatefulSet must be created again.
  if (!pod) return bootstrapRecord !== undefined;
  if (!container) return true;
  const live = [...pod.containers, ...(pod.initContainers ?? [])].find((one) => one.name === container);
  return (quantity(live?.resources?.[kind]?.[name] ?? '') ?? MIN_BYTES) < MIN_BYTES;
}

/** Returns the quantity that the text probably means, or an example. */
function spellingOf(name: string, text: string): string {
  if (!IN_BYTES.test(name)) return name === 'cpu' ? 'it as in 2 or 500m' : 'a number';
  const [, number, unit] = /^([\d.]+) ?([KMGT])/.exec(text.toUpperCase()) ?? [];
  return unit ? `${number}${unit}i` : 'a size such as 2Gi';
}
