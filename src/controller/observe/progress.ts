/** How far a restore has come. Its pod tells over HTTP while it downloads. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { PROGRESS_PORT } from '../../api/names.ts';
import { askPod } from './ask-pod.ts';

/** The share that is done, in percent; undefined when nobody answers. */
export type Progress = (address: string, signal: AbortSignal) => Promise<number | undefined>;

/** A reconcile must not wait for it: the answer is for people alone. */
const TIMEOUT = 500;

export const askProgress: Progress = (address, signal) => askAt(address, PROGRESS_PORT, signal);

export async function askAt(address: string, port: number, signal: AbortSignal): Promise<number | undefined> {
  const { percent } = (await askPod({ address, port, path: '/', timeout: TIMEOUT }, signal)) ?? {};
  return typeof percent === 'number' && percent >= 0 && percent <= 100 ? percent : undefined;
}

/** The address of the container that downloads; undefined while it does not run. */
export const downloaderOf = ({ status }: Pod): string | undefined =>
  status?.initContainerStatuses?.some(({ name, state }) => name === 'fetch' && state?.running)
    ? status.podIP
    : undefined;
