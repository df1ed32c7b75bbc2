/**
 * Points the client Services at the doorbell pod while the Mysql falls asleep, sleeps or wakes, and at the
 * members otherwise. It goes by the sleep annotation that is stored on the StatefulSet, never by one that
 * this reconcile is about to write.
 */

import type { Service } from 'kubernetes-types/core/v1.d.ts';
import { doorbellSelector, LABEL } from '../../../api/object-names-labels-and-ports.ts';
import { identityOf, type Live } from '../../../kubernetes/client-interface.ts';
import type { Action } from '../../actions/action.ts';
import { needsNotReadyAddresses } from '../../decide/publish-not-ready-addresses.ts';
import { isOurs } from '../../desired/owner-references.ts';
import { primaryService, readService } from '../../desired/services.ts';
import type { Facts } from '../../facts/facts.ts';
import { awakeSelector } from './desired-doorbell.ts';

type Route = Pick<NonNullable<Service['spec']>, 'selector' | 'publishNotReadyAddresses'>;

/**
 * Returns the patches that switch the Services' selectors between the members and the doorbell. Unlike an
 * apply, a patch also works while the spec cannot be applied. This step is non-disruptive.
 */
export function serviceSelectorPatches(facts: Facts): readonly Action[] {
  const { name } = facts;
  const { mysql, children, sleepRecord: record } = facts.observed;
  const patch = (
    live: Live<Service> | undefined,
    { selector = {}, publishNotReadyAddresses = false }: Route = {},
  ): Action[] => {
    const now = live?.spec?.selector ?? {};
    const keys = Object.keys({ ...now, ...selector });
    if (!live || !isOurs(mysql, live) || keys.every((key) => now[key] === selector[key])) return [];
    const spec = {
      selector: Object.fromEntries(keys.map((key) => [key, selector[key] ?? null])),
      publishNotReadyAddresses,
    };
    return [{ do: 'patchSpec', target: identityOf('Service', live), patch: { spec } }];
  };
  const ofClients = (live: Live<Service> | undefined, usual: Route | undefined): Action[] => {
    if (record) return patch(live, { selector: doorbellSelector(name) });
    return live?.spec?.selector?.[LABEL.doorbell] ? patch(live, usual) : [];
  };
  return [
    ...patch(children.awakeService, {
      selector: awakeSelector(name, record),
      publishNotReadyAddresses: true,
    }),
    ...ofClients(children.primaryService, primaryService(mysql).spec),
    ...ofClients(children.readService, {
      ...readService(mysql).spec,
      publishNotReadyAddresses: needsNotReadyAddresses(facts),
    }),
  ];
}
