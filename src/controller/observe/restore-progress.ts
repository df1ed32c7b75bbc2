/** Reads the progress of a restore, which its pod serves over HTTP during the download. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { PROGRESS_PORT } from '../../api/object-names-labels-and-ports.ts';
import { queryPod } from './pod-http-request.ts';

/**
 * Returns the percentage that the restore pod at this address has downloaded, or undefined if it does not
 * respond.
 */
export type QueryRestoreProgress = (address: string, signal: AbortSignal) => Promise<number | undefined>;

/**
 * The request's timeout. It is short because the progress is only displayed, and must not delay a reconcile.
 */
const TIMEOUT_MS = 500;

export const queryRestoreProgress: QueryRestoreProgress = (address, signal) =>
  queryProgressAt(address, PROGRESS_PORT, signal);

export async function queryProgressAt(
  address: string,
  port: number,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { percent } = (await queryPod({ address, port, path: '/', timeout: TIMEOUT_MS }, signal)) ?? {};
  return typeof percent === 'number' && percent >= 0 && percent <= 100 ? percent : undefined;
}

/** Returns the restore pod's address while its download container runs, and otherwise undefined. */
export const downloadingPodAddress = ({ status }: Pod): string | undefined =>
  status?.initContainerStatuses?.some(({ name, state }) => name === 'fetch' && state?.running)
    ? status.podIP
    : undefined;
