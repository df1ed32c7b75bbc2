/**
 * Which image the agents are to run. The status records it before any agent is replaced. While two versions of the operator overlap, that record
 * keeps them from replacing each other's agents: the process that started later wins.
 */
import type { MysqlStatus } from '../../../api/mysql.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import type { Observed } from '../../observe/observed.ts';

export interface AgentRelease {
  /** What the status is to say. */
  readonly record: MysqlStatus['agent'];
  /** The image that this process may give to agents. Undefined: the status does not name its own yet. */
  readonly image: string | undefined;
}

/** Milliseconds. Knative has ended the pod of an earlier revision by then, so a process that still runs is the installed operator. */
const OVERLAP = 300_000;

export function agentReleaseOf({ mysql, jobs: { image }, operator, at }: Observed): AgentRelease {
  const live = mysql.status?.agent;
  const { build, startedAt = at } = operator ?? {};
  if (image === undefined) return { record: live, image: undefined };
  if (live?.image === image && live.build === build) return { record: live, image };
  const isSuperseded =
    millisOf(live?.operatorStartedAt) > startedAt.getTime() && at.getTime() - millisOf(live?.since) < OVERLAP;
  if (isSuperseded) return { record: live, image: undefined };
  return {
    record: { image, ...(build && { build }), since: timestamp(at), operatorStartedAt: timestamp(startedAt) },
    image: undefined,
  };
}
