/**
 * Assembles the tasks of a simulated member's agent, in the same order as src/agent/task-list.ts. README.md
 * lists the tasks that are left out.
 */

import { watchingApplier } from '../../../agent/tasks/applier/monitor-lag-and-unblock.ts';
import { closingSessions } from '../../../agent/tasks/close-sessions-on-demotion.ts';
import { schedulingReplicationChecks } from '../../../agent/tasks/follow/schedule-replication-checks.ts';
import { watchingIdle } from '../../../agent/tasks/idle-detection.ts';
import { runningInitSql } from '../../../agent/tasks/init-sql/schedule-and-report.ts';
import { notifying } from '../../../agent/tasks/notify-reconciler.ts';
import type { RoutingApi } from '../../../agent/tasks/patch-role-labels.ts';
import type { Publisher, PublishPort } from '../../../agent/tasks/publish-values-for-reconciler.ts';
import { relabellingPodsOnElection } from '../../../agent/tasks/relabel-pods-on-election.ts';
import { checkingWritable } from '../../../agent/tasks/report-write-blockers.ts';
import { killingIfStalled } from '../../../agent/tasks/restart-on-stalled-group.ts';
import { ArchiveProgress } from '../../../agent/tasks/storage/archive-progress.ts';
import { ARCHIVE_TIMING, callingArchiver } from '../../../agent/tasks/storage/call-archiver.ts';
import { managingStorage } from '../../../agent/tasks/storage/measure-volume-and-purge.ts';
import { switchingOverBeforeStop } from '../../../agent/tasks/switchover-before-stop.ts';
import { watchingTables } from '../../../agent/tasks/tables/report-digest-and-incompatible-tables.ts';
import { TableFindings } from '../../../agent/tasks/tables/scan-findings.ts';
import type { Context, Task } from '../../../agent/tasks/task-types.ts';
import { watchingEvidence } from '../../../agent/tasks/unlogged/collect-evidence.ts';
import { comparingMembers } from '../../../agent/tasks/unlogged/compare-member-data.ts';
import type { AgentPod } from './ports/agent-pod-interface.ts';
import { applierPort } from './ports/applier-backlog.ts';
import { writablePort } from './ports/check-primary-writable.ts';
import { sessionsPort } from './ports/close-client-sessions.ts';
import { archivePort, storagePort } from './ports/disk-space-and-binlogs.ts';
import { idlePort } from './ports/idle-detection.ts';
import { initSqlPort } from './ports/init-sql.ts';
import { stallPort } from './ports/kill-stalled-server.ts';
import { notifyPort } from './ports/notify-reconciler.ts';
import { routingPort } from './ports/pod-role-labels.ts';
import { handoverPort } from './ports/primary-handover.ts';
import { followPort } from './ports/replicate-from-source.ts';
import { tablesPort } from './ports/scan-keyless-tables.ts';
import { comparingPort, evidencePort } from './ports/unlogged-writes.ts';

interface Ports {
  readonly pod: AgentPod;
  readonly session: PublishPort;
  /**
   * Wraps a port, which is a task's interface to MySQL, files or Kubernetes, so that a test can observe each
   * call and kill the agent at it. Every port must be wrapped.
   */
  port<Port extends object>(name: string, port: Port): Port;
}

interface AgentTasks {
  readonly tasks: Readonly<Record<string, Task>>;
  readonly finish: () => Promise<void>;
}

export function agentTasksOf(
  context: Context,
  publisher: Publisher,
  { pod, session, port }: Ports,
): AgentTasks {
  const sessions = closingSessions(context, port('sessions', sessionsPort(pod)));
  const findings = new TableFindings();
  const evidence = watchingEvidence(context, port('signs', evidencePort(pod)), findings);
  const handover = switchingOverBeforeStop(
    context,
    port('handover', handoverPort(pod)),
    sessions,
    evidence.finish,
  );
  const progress = new ArchiveProgress();
  const archiveTiming = { ...ARCHIVE_TIMING, every: (ARCHIVE_TIMING.every * pod.model.times.tick) / 1_000 };
  const instrument = (api: RoutingApi) => port('api', api);

  const tasks = {
    routing: relabellingPodsOnElection(context, port('routing', routingPort(pod, instrument))),
    stall: killingIfStalled(context, port('stall', stallPort(pod))),
    ...(pod.config('init-sql') && { initSql: runningInitSql(context, port('initSql', initSqlPort(pod))) }),
    applier: watchingApplier(context, port('applier', applierPort(pod))),
    sessions: sessions.task,
    handover: handover.task,
    storage: managingStorage(context, port('storage', storagePort(pod)), progress),
    archive: callingArchiver(context, port('archive', archivePort(pod)), progress, archiveTiming),
    writable: checkingWritable(context, port('writable', writablePort(pod))),
    tables: watchingTables(context, port('tables', tablesPort(pod)), findings),
    signs: evidence.task,
    comparison: comparingMembers(context, port('comparison', comparingPort(pod))),
    idle: watchingIdle(context, port('idle', idlePort(pod))),
    follow: schedulingReplicationChecks(context, followPort(pod, port)),

    publish: publisher.flushing(session),
    notify: notifying(context, port('notify', notifyPort(pod)), publisher),
  };
  return { tasks, finish: handover.finish };
}
