/** Copies the pod template of a Mysql to a restored one, whose members have another name in their labels. */
import type { MysqlSpec } from '../api/mysql.ts';
import { LABEL } from '../api/object-names-labels-and-ports.ts';

type PodTemplate = MysqlSpec['podTemplate'];

/** The labels of a member pod whose value is the name of its Mysql. */
const NAME_LABELS: readonly string[] = [LABEL.cluster, LABEL.instance];

/**
 * Returns the template with scheduling rules that select the members of `copy` wherever they selected those
 * of `name`. Otherwise the copy's members would not spread, and a required anti-affinity could leave them
 * without a node. No structure is assumed, because the CRD does not validate these rules.
 */
export function copyPodTemplate(template: PodTemplate, name: string, copy: string): PodTemplate {
  if (!template) return undefined;
  const renamed = (value: unknown): unknown => (value === name ? copy : value);
  const { affinity, topologySpreadConstraints } = template;
  const rules = JSON.parse(JSON.stringify({ affinity, topologySpreadConstraints }), (key, value) => {
    if (NAME_LABELS.includes(key)) return renamed(value);
    const isExpression = NAME_LABELS.includes(value?.key) && Array.isArray(value.values);
    return isExpression ? { ...value, values: value.values.map(renamed) } : value;
  });
  return { ...template, ...rules };
}
