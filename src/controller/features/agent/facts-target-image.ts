/**
 * Determines the image that the agents should run. The status records the image before any agent is replaced.
 * While two operator versions overlap, this record keeps them from replacing each other's agents: the process
 * that started later wins.
 */
import type { MysqlStatus } from '../../../api/mysql.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import type { Observed } from '../../observe/observed.ts';

export interface AgentRelease {
  /** The value to write to status.agent. */
  readonly record: MysqlStatus['agent'];
  /**
   * The image that this process may roll out to agents. Undefined until status.agent records this process's
   * image.
   */
  readonly image: string | undefined;
  /**
   * True if status.agent was recently written by a reconciler of another operator version that started later
   * than this one. That happens while two versions overlap during an upgrade or a rollback.
   */
  readonly isSuperseded?: true;
}

/**
 * How long a reconciler process defers to one that started later. By then Knative has stopped the pod of a
 * superseded revision, so a process that still runs must be the installed version.
 */
const MAX_OVERLAP_MS = 300_000;

export function agentReleaseOf({ mysql, jobs: { image }, operator, at }: Observed): AgentRelease {
  const live = mysql.status?.agent;
  const { build, startedAt = at } = operator ?? {};
  if (image === undefined) return { record: live, image: undefined };
  if (live?.image === image && live.build === build) return { record: live, image };
  const isSuperseded =
    millisOf(live?.operatorStartedAt) > startedAt.getTime() &&
    at.getTime() - millisOf(live?.since) < MAX_OVERLAP_MS;
  if (isSuperseded) return { record: live, image: undefined, isSuperseded };
  return {
    record: { image, ...(build && { build }), since: timestamp(at), operatorStartedAt: timestamp(startedAt) },
    image: undefined,
  };
}
