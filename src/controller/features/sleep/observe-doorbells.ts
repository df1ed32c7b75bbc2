/**
 * Queries a Mysql's doorbell pods for waiting clients. An event from a doorbell is only a hint, so the
 * reconciler checks for itself.
 */

import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { DOORBELL_PORT, LABEL } from '../../../api/names.ts';
import type { DoorbellAnswer, SleepNote } from '../../../api/sleep.ts';
import type { Live } from '../../../kubernetes/cluster.ts';
import type { MemberReport } from '../../../mysql/members.ts';
import { readValue } from '../../../mysql/protocol/values.ts';
import { askPod } from '../../observe/ask-pod.ts';

/**
 * Requests a doorbell's status, and resolves to undefined if it does not respond. With `check`, the doorbell
 * also tests its connections to the primary and the reconciler.
 */
export type AskDoorbell = (
  address: string,
  check: boolean,
  signal: AbortSignal,
) => Promise<DoorbellAnswer | undefined>;

export interface SeenDoorbell {
  readonly pod: Live<Pod>;
  /** The doorbell's status, or undefined if it did not respond or was not queried. */
  readonly answer: DoorbellAnswer | undefined;
}

/** The timeout of a status request to a doorbell. */
const TIMEOUT = 1_500;

export async function askDoorbellAt(
  address: string,
  port: number,
  check: boolean,
  signal: AbortSignal,
): Promise<DoorbellAnswer | undefined> {
  const said = await askPod({ address, port, path: check ? '/check' : '/', timeout: TIMEOUT }, signal);
  return (
    said && {
      ringing: said.ringing === true,
      reachesPrimary: said.reachesPrimary === true,
      reachesFunction: said.reachesFunction === true,
    }
  );
}

export const askDoorbell: AskDoorbell = (address, check, signal) =>
  askDoorbellAt(address, DOORBELL_PORT, check, signal);

interface Seen {
  readonly pods: readonly Live<Pod>[];
  readonly note: SleepNote | undefined;
  readonly reports: readonly MemberReport[];
}

/**
 * Returns the doorbell pods, and queries their status only if a decision depends on it. Terminating pods are
 * included, because they may still hold a client.
 */
export function readDoorbells(
  { pods, note, reports }: Seen,
  ask: AskDoorbell | undefined,
  signal: AbortSignal,
): Promise<readonly SeenDoorbell[]> {
  const isIdle =
    reports.length > 0 && reports.every((report) => report.answered && readValue(report.agent, 'idle'));
  const isNeeded = note ? note.phase !== 'Waking' || note.forTenants : isIdle;
  return Promise.all(
    pods
      .filter(
        ({ metadata, status }) =>
          metadata.labels?.[LABEL.doorbell] && status?.phase !== 'Failed' && status?.phase !== 'Succeeded',
      )
      .map(async (pod) => {
        const address = pod.status?.podIP;
        return { pod, answer: isNeeded && address ? await ask?.(address, !note, signal) : undefined };
      }),
  );
}
