/** Warns about components and plugins that some members lack. The warnings do not change the state. */
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { Installed } from '../../../mysql/agent-protocol/component-codecs.ts';
import { CLASSIC_HASHING } from '../../../mysql/components/classic-hashing.ts';
import { names } from '../../decide/message-parts.ts';
import type { Facts } from '../../facts/facts.ts';

const KINDS = [
  { kind: 'components', noun: 'component', field: 'spec.components' },
  { kind: 'plugins', noun: 'plugin', field: 'spec.config.plugin_load_add' },
] as const;

export function componentWarnings({ spec, online }: Facts): readonly string[] {
  const reporting = online.flatMap((view) => {
    const installed = readValue(view.report?.agent, 'installed');
    return installed ? [{ ...view, installed }] : [];
  });
  const lacking = (kind: keyof Installed, name: string) =>
    reporting.filter(({ installed }) => !installed[kind].includes(name));
  // A version whose hash functions are built in has no classic_hashing to install.
  const declared = (spec.components ?? []).filter((name) => name !== CLASSIC_HASHING);
  const missing = declared
    .filter((name) => lacking('components', name).length > 0)
    .map(
      (name) =>
        `spec.components names ${name}, which is not installed on ${names(lacking('components', name))}: check that the image has component_${name}.so, or restart the pod if it was uninstalled by hand.`,
    );
  const differing = KINDS.flatMap(({ kind, noun, field }) =>
    [...new Set(reporting.flatMap(({ installed }) => installed[kind]))]
      .filter((name) => !declared.includes(name) && lacking(kind, name).length > 0)
      .map((name) => {
        const having = reporting.filter(({ installed }) => installed[kind].includes(name));
        return `The ${noun} ${name} is installed only on ${names(having)}: add it to ${field}, so that all members have it.`;
      }),
  );
  return [...missing, ...differing];
}
