/** The conclusion WaitingForVelero, and helpers for the rules that return it. */
import type { Live } from '../../api/kubernetes-object.ts';
import { millisOf } from '../../api/timestamp.ts';
import { RESTORE_LABEL } from '../../api/velero-labels.ts';
import type { Facts } from '../facts/facts.ts';
import type { Conclusion } from './rule-types.ts';

export const createdAt = ({ metadata }: Live): number => millisOf(metadata.creationTimestamp);
export const joinedObjectNames = (objects: readonly Live[]): string =>
  objects.map(({ metadata }) => metadata.name).join(', ');

/**
 * Returns the state WaitingForVelero, in which the operator changes nothing. The kubectl command with which
 * the user can end the wait is appended to the message.
 */
export const waitingForVeleroConclusion = (
  { name, observed }: Facts,
  message: string,
  transitional = false,
): Conclusion => ({
  state: 'WaitingForVelero',
  message: `${message}: kubectl label mysql ${name} -n ${observed.mysql.metadata.namespace} ${RESTORE_LABEL}-`,
  transitional,
  allowedWork: 'none',
});
