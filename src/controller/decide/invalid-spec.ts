/** Validates the spec, and reports the state Invalid. */

import { quantity } from '../../kubernetes/quantity.ts';
import { unsafeByName } from '../../mysql/config/unsafe-settings.ts';
import { configValidationErrors, unsafeEntries } from '../../mysql/config/validate-and-render-options.ts';
import { upgradeObstacle } from '../../mysql/upgrade-paths.ts';
import { ipAddress } from '../desired/certificate-names.ts';
import { isEnoughMemory, MIN_MEMORY, MIN_STANDALONE_MEMORY } from '../desired/minimum-memory.ts';
import { podTemplateConflicts } from '../desired/pod-template-conflicts.ts';
import { metadataErrors } from '../desired/validate-metadata.ts';
import type { Facts } from '../facts/facts.ts';
import { isRolledOut } from '../facts/unsafe-settings.ts';
import { componentSpecErrors } from '../features/components/decide-invalid-spec.ts';
import { followSpecErrors } from '../features/follow/decide-invalid-spec.ts';
import { quantityErrors } from './invalid-quantities.ts';
import { firstOf, type Rule } from './rule-types.ts';

/**
 * Returns the rule for an invalid spec. The CRD's schema rejects most mistakes at admission. This rule
 * reports those that bypassed it (an older CRD, a direct write) and those that only the operator can detect,
 * such as reserved variables. Owned objects are not written, but the other non-disruptive steps continue. If
 * the cluster has lost its group, the `outage` rules still recover it.
 */
export const invalidSpecRule =
  (outage: readonly Rule[]): Rule =>
  (facts) => {
    const errors = specErrors(facts);
    if (errors.length === 0) return undefined;
    const message = `${errors.join('; ')}.`;
    const isOut =
      facts.bootstrapRecord !== undefined && !facts.group && facts.spec.size > 0 && facts.replicas > 0;
    const repair = isOut ? firstOf(outage, facts) : undefined;
    return repair
      ? { ...repair, message: `${repair.message} Besides, ${message}`, allowedWork: 'noObjects' }
      : { state: 'Invalid', message, transitional: false, allowedWork: 'noObjects' };
  };

function specErrors(facts: Facts): readonly string[] {
  const { name, spec } = facts;
  const errors: string[] = [];
  if (name.length > 40)
    errors.push('metadata.name may have at most 40 characters: create it again under a shorter one');
  if (!/^[a-z]([-a-z0-9]*[a-z0-9])?$/.test(name)) {
    errors.push('metadata.name must begin with a letter and hold only lower-case letters, digits and "-"');
  }
  if (!Number.isInteger(spec.size) || spec.size < 0 || spec.size > 9) {
    errors.push('spec.size must be a whole number from 0 to 9');
  }
  if (typeof spec.image !== 'string' || spec.image.trim() === '') {
    errors.push('spec.image must name an image, for example mysql:9.7');
  }
  const storage = spec.storage?.size;
  if (storage !== undefined && !((quantity(storage) ?? 0) > 0)) {
    errors.push('spec.storage.size must be a quantity above 0, for example 10Gi');
  }
  const { maxSize, binlogPercent } = spec.storage ?? {};
  if (maxSize !== undefined && (quantity(maxSize) ?? 0) < (quantity(storage ?? 1) ?? 1)) {
    errors.push(
      `spec.storage.maxSize must be at least spec.storage.size, not ${maxSize}: give more, with a unit as in 100Gi, or remove it`,
    );
  }
  if (
    binlogPercent !== undefined &&
    !(Number.isInteger(binlogPercent) && binlogPercent >= 1 && binlogPercent <= 80)
  ) {
    errors.push('spec.storage.binlogPercent must be a whole number from 1 to 80');
  }
  if (spec.primary !== undefined && spec.size > 0 && !isOrdinalBelow(spec.primary, spec.size)) {
    errors.push('spec.primary must be a member below spec.size: members are numbered from 0');
  }
  for (const address of spec.certificate?.ipAddresses ?? [])
    if (!ipAddress(address))
      errors.push(
        `spec.certificate.ipAddresses: ${address} is not an IP address: correct it, or move it to dnsNames`,
      );
  return [
    ...errors,
    ...followSpecErrors(facts),
    ...refusedUpgrade(facts),
    ...componentSpecErrors(facts),
    ...refusedResources(facts),
    ...configValidationErrors(spec.config),
    ...refusedUnsafe(facts),
    ...podTemplateConflicts(facts.observed.mysql),
    ...metadataErrors(spec),
  ];
}

/**
 * Returns an error if the new spec.image could not open the existing data, which MySQL would report only
 * after the first member had restarted. An image that the StatefulSet already has is not checked, because its
 * tag may be misleading and the members are running. If the members' versions differ, as when an upgrade is
 * rolled back, the oldest counts, because the others can get their data from that member.
 */
function refusedUpgrade({ spec, image, oldestVersion }: Facts): readonly string[] {
  if (!image || image === spec.image || !oldestVersion) return [];
  const obstacle = upgradeObstacle(spec.image, oldestVersion);
  return obstacle ? [`spec.image: ${obstacle}`] : [];
}

/** Checks the units before the minimum, so that a limit of 2GB is not called too small. */
function refusedResources(facts: Facts): readonly string[] {
  const wrongUnits = quantityErrors(facts);
  return wrongUnits.length > 0 ? wrongUnits : refusedMemory(facts);
}

/**
 * Returns an error if the memory limit is below the minimum. With less memory, members are OOM-killed, some
 * only after hours. A limit that the StatefulSet already has is accepted because its pods exist, unless a
 * standalone member is to become a group.
 */
function refusedMemory({ spec, memoryLimit, bootstrapRecord, standalone }: Facts): readonly string[] {
  const wanted = spec.resources?.limits?.memory;
  const isStandalone = standalone || bootstrapRecord?.standalone === true;
  const staysAlone = spec.size <= 1 && !spec.follow && (isStandalone || !bootstrapRecord);
  const minimum = staysAlone ? MIN_STANDALONE_MEMORY : MIN_MEMORY;
  if (wanted === undefined || isEnoughMemory(wanted, minimum)) return [];
  const isGrowing = isStandalone && spec.size > 1;
  const bytes = (limit: string | number): number => Math.ceil(quantity(limit) ?? Number.NaN);
  if (!isGrowing && memoryLimit !== undefined && bytes(wanted) === bytes(memoryLimit)) return [];
  return [
    `spec.resources.limits.memory is ${wanted}: a member needs at least ${minimum}${staysAlone ? '' : ' in a group'}`,
  ];
}

/**
 * Returns an error for each new entry of spec.config that can lose data. An entry that is already rolled out
 * leads to the state Unsafe instead, because Invalid would stop all updates of the owned objects.
 */
function refusedUnsafe(facts: Facts): readonly string[] {
  const named = followSpecErrors(facts).join();
  return unsafeEntries(facts.spec.config)
    .filter((entry) => !isRolledOut(entry, facts.observed))
    .filter(({ line }) => !named.includes(`spec.config.${line.split(' ')[0]} `))
    .map(
      ({ key, name }) => `spec.config.${key} ${unsafeByName(name)?.effect}, which can lose data: remove it`,
    );
}

const isOrdinalBelow = (value: number, size: number): boolean =>
  Number.isInteger(value) && value >= 0 && value < size;
