/**
 * Queries a Mysql's doorbell pods for waiting clients. An event from a doorbell is only a hint, so the
 * reconciler checks for itself.
 */

import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { DOORBELL_PORT, LABEL } from '../../../api/object-names-labels-and-ports.ts';
import type { DoorbellStatus, SleepRecord } from '../../../api/sleep-state-annotation.ts';
import type { Live } from '../../../kubernetes/client-interface.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { MemberReport } from '../../../mysql/members-interface.ts';
import { queryPod } from '../../observe/pod-http-request.ts';

/**
 * Requests a doorbell's status, and resolves to undefined if it does not respond. With `check`, the doorbell
 * also tests its connections to the primary and the reconciler.
 */
export type QueryDoorbell = (
  address: string,
  check: boolean,
  signal: AbortSignal,
) => Promise<DoorbellStatus | undefined>;

export interface SeenDoorbell {
  readonly pod: Live<Pod>;
  /** The doorbell's status, or undefined if it did not respond or was not queried. */
  readonly response: DoorbellStatus | undefined;
}

/** The timeout of a status request to a doorbell. */
const TIMEOUT_MS = 1_500;

export async function queryDoorbellAt(
  address: string,
  port: number,
  check: boolean,
  signal: AbortSignal,
): Promise<DoorbellStatus | undefined> {
  const body = await queryPod({ address, port, path: check ? '/check' : '/', timeout: TIMEOUT_MS }, signal);
  return (
    body && {
      ringing: body.ringing === true,
      reachesPrimary: body.reachesPrimary === true,
      reachesFunction: body.reachesFunction === true,
    }
  );
}

export const queryDoorbell: QueryDoorbell = (address, check, signal) =>
  queryDoorbellAt(address, DOORBELL_PORT, check, signal);

interface Seen {
  readonly pods: readonly Live<Pod>[];
  readonly sleepRecord: SleepRecord | undefined;
  readonly reports: readonly MemberReport[];
}

/**
 * Returns the doorbell pods, and queries their status only if a decision depends on it. Terminating pods are
 * included, because they may still hold a client.
 */
export function readDoorbells(
  { pods, sleepRecord, reports }: Seen,
  query: QueryDoorbell | undefined,
  signal: AbortSignal,
): Promise<readonly SeenDoorbell[]> {
  const isIdle =
    reports.length > 0 && reports.every((report) => report.answered && readValue(report.agent, 'idle'));
  const isNeeded = sleepRecord ? sleepRecord.phase !== 'Waking' || sleepRecord.forTenants : isIdle;
  return Promise.all(
    pods
      .filter(
        ({ metadata, status }) =>
          metadata.labels?.[LABEL.doorbell] && status?.phase !== 'Failed' && status?.phase !== 'Succeeded',
      )
      .map(async (pod) => {
        const address = pod.status?.podIP;
        return {
          pod,
          response: isNeeded && address ? await query?.(address, !sleepRecord, signal) : undefined,
        };
      }),
  );
}
