/** The doorbells of a Mysql, and what they say. A notification is only a hint that one of them rings. */

import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { DOORBELL_PORT, LABEL } from '../../../api/names.ts';
import type { DoorbellAnswer, SleepNote } from '../../../api/sleep.ts';
import type { Live } from '../../../kubernetes/cluster.ts';
import type { MemberReport } from '../../../mysql/members.ts';
import { readValue } from '../../../mysql/protocol/values.ts';
import { askPod } from '../../observe/ask-pod.ts';

/** `check`: it also tries to reach the primary and the function. Undefined: no answer. */
export type AskDoorbell = (
  address: string,
  check: boolean,
  signal: AbortSignal,
) => Promise<DoorbellAnswer | undefined>;

export interface SeenDoorbell {
  readonly pod: Live<Pod>;
  /** Undefined also when there was no need to ask. */
  readonly answer: DoorbellAnswer | undefined;
}

/** Milliseconds. */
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

/** They are asked only when a decision depends on it. One that is being deleted may still hold a client. */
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
