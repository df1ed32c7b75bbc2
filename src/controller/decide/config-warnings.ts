/** Entries of spec.config that do not take effect as they are written. Clusters run with such entries, so they are no reason for Invalid. */
import type { Mysql } from '../../api/mysql.ts';
import { contradictions } from '../../mysql/options.ts';
import type { Facts } from '../facts/facts.ts';

export const configWarnings = ({ observed: { mysql }, primary }: Facts): readonly string[] => [
  ...droppedByKubectl(mysql).map(
    (name) => `spec.config.${name} has no value, so kubectl apply left it out: write true, or remove it.`,
  ),
  ...contradictions(mysql.spec.config).map(
    (names) => `spec.config has different values for ${names.join(' and ')}: keep one.`,
  ),
  ...(primary?.config?.detail ? [`MySQL warns about spec.config: ${primary.config.detail}.`] : []),
];

/** To client-side apply, null means "remove". Only its annotation still has the entry. */
function droppedByKubectl({ metadata, spec: { config = {} } }: Mysql): readonly string[] {
  const applied = metadata.annotations?.['kubectl.kubernetes.io/last-applied-configuration'];
  if (!applied?.includes('null')) return [];
  try {
    return Object.entries(JSON.parse(applied)?.spec?.config ?? {})
      .filter(([name, value]) => value === null && !Object.hasOwn(config, name))
      .map(([name]) => name);
  } catch {
    return [];
  }
}
