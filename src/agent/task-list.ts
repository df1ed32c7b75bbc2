/** Connects each task of the agent to its adapter, and lists the tasks in the order in which they run. */

import { rotationPort } from './adapters/accounts/password-rotation.ts';
import { rootPort } from './adapters/accounts/root-login.ts';
import { userPasswordsPort } from './adapters/accounts/user-passwords.ts';
import { applierPort } from './adapters/applier.ts';
import { sessionsPort } from './adapters/close-sessions.ts';
import { configPort, settingsPort } from './adapters/config/port.ts';
import { crashesPort } from './adapters/crashes.ts';
import { eventsPort } from './adapters/events/scheduled-events.ts';
import { followPort } from './adapters/follow/port.ts';
import { handoverPort } from './adapters/handover.ts';
import { hangPort } from './adapters/hung-join-or-leave.ts';
import { idlePort } from './adapters/idle-detection.ts';
import { initSqlPort } from './adapters/init-sql/port.ts';
import { tenantsPort } from './adapters/legacy/lock-tenants.ts';
import { awaitingRestartPort, transactionLimitPort } from './adapters/legacy/missing-settings.ts';
import { peersPort } from './adapters/legacy/peer-settings.ts';
import { offlineModePort } from './adapters/offline-mode.ts';
import { probesPort } from './adapters/peer-reachability.ts';
import type { PodContext } from './adapters/pod-context.ts';
import { notifyPort } from './adapters/post-event.ts';
import { writingProbeState } from './adapters/probe-state.ts';
import { reservedConnectionPort } from './adapters/reserved-connection.ts';
import { routingPort } from './adapters/routing.ts';
import { staleReadersPort } from './adapters/stale-readers.ts';
import { stallPort } from './adapters/stalled-group.ts';
import { archivePort, archiveTiming } from './adapters/storage/call-archiver.ts';
import { queryLogsPort } from './adapters/storage/query-logs.ts';
import { storagePort, storageTiming } from './adapters/storage/storage.ts';
import { fullTextPort } from './adapters/tables/full-text.ts';
import { rejectedPort, rejectedTicks } from './adapters/tables/rejected-writes.ts';
import { tablesPort } from './adapters/tables/table-definitions.ts';
import { writeSetPort } from './adapters/tables/write-set-limit.ts';
import { pacingPort } from './adapters/tick-interval.ts';
import { timeZonesPort } from './adapters/time-zones.ts';
import { tlsPort } from './adapters/tls.ts';
import { evidencePort } from './adapters/unlogged/evidence.ts';
import { memberComparisonPort } from './adapters/unlogged/member-comparison.ts';
import { StatementCount } from './adapters/unlogged/statement-count.ts';
import { writablePort } from './adapters/write-blockers.ts';
import { Rotation } from './tasks/accounts/password-rotation.ts';
import { checkingRoot } from './tasks/accounts/root-login.ts';
import { watchingUserPasswords } from './tasks/accounts/user-passwords.ts';
import { closingStaleReaders } from './tasks/applier/stale-readers.ts';
import { watchingApplier } from './tasks/applier/task.ts';
import { closingSessions } from './tasks/close-sessions.ts';
import { applyingConfig } from './tasks/config/apply.ts';
import { watchingSettings } from './tasks/config/watch-settings.ts';
import { reportingCrashes } from './tasks/crashes.ts';
import { managingEvents } from './tasks/events/scheduled-events.ts';
import { following } from './tasks/follow/task.ts';
import { handingOver } from './tasks/handover.ts';
import { restartingIfHung } from './tasks/hung-join-or-leave.ts';
import { watchingIdle } from './tasks/idle-detection.ts';
import { runningInitSql } from './tasks/init-sql/task.ts';
import { reportingAwaitedRestart } from './tasks/legacy/awaiting-restart.ts';
import { lockingTenants } from './tasks/legacy/lock-tenants.ts';
import { aligningPeers } from './tasks/legacy/peer-settings.ts';
import { limitingTransactions } from './tasks/legacy/transaction-limit.ts';
import { notifying } from './tasks/notify.ts';
import { leavingOfflineMode } from './tasks/offline-mode.ts';
import { probing } from './tasks/peer-reachability.ts';
import type { Publisher } from './tasks/publisher.ts';
import { reservingConnection } from './tasks/reserved-connection.ts';
import { routing } from './tasks/routing.ts';
import { killingIfStalled } from './tasks/stalled-group.ts';
import { ArchiveProgress } from './tasks/storage/archive-progress.ts';
import { callingArchiver } from './tasks/storage/call-archiver.ts';
import { boundingQueryLogs } from './tasks/storage/query-logs.ts';
import { managingStorage } from './tasks/storage/storage.ts';
import { reportingFullText } from './tasks/tables/full-text.ts';
import { reportingRejected } from './tasks/tables/rejected-writes.ts';
import { TableFindings } from './tasks/tables/scan-findings.ts';
import { watchingTables } from './tasks/tables/table-definitions.ts';
import { reportingWriteSet } from './tasks/tables/write-set-limit.ts';
import { afterTakeover, type Context, type Task, type Tick } from './tasks/task.ts';
import { pacing } from './tasks/tick-interval.ts';
import { confirmingTimeZones } from './tasks/time-zones.ts';
import { reloadingTls } from './tasks/tls.ts';
import { watchingEvidence } from './tasks/unlogged/evidence.ts';
import { comparingMembers } from './tasks/unlogged/member-comparison.ts';
import { checkingWritable } from './tasks/write-blockers.ts';

export interface AgentTasks {
  readonly tasks: Readonly<Record<string, Task>>;
  readonly untilNextTick: (last: Tick) => Promise<void>;
  /** Called after SIGTERM. Resolves when the agent may exit. */
  readonly finish: () => Promise<void>;
}

export function agentTasksOf(context: Context, publisher: Publisher, pod: PodContext): AgentTasks {
  const sessions = closingSessions(context, sessionsPort(pod));
  const statements = new StatementCount();
  const findings = new TableFindings();
  const evidence = watchingEvidence(context, evidencePort(pod, statements), findings);
  const handover = handingOver(context, handoverPort(pod), sessions, evidence.finish);
  const progress = new ArchiveProgress();
  const rotation = new Rotation(context, rotationPort(pod));

  const tasks = {
    routing: afterTakeover(routing(context, routingPort(pod))),
    hang: restartingIfHung(context, hangPort(pod), evidence.finish),
    offlineMode: leavingOfflineMode(offlineModePort(pod)),
    stall: killingIfStalled(context, stallPort(pod)),
    crashes: reportingCrashes(context, crashesPort(pod)),
    config: applyingConfig(context, configPort(pod)),
    spare: reservingConnection(context, reservedConnectionPort(pod)),
    settings: watchingSettings(context, settingsPort(pod, statements)),
    ...(pod.env.INIT_SQL_KIND && { initSql: afterTakeover(runningInitSql(context, initSqlPort(pod))) }),
    probeState: writingProbeState(pod),
    applier: watchingApplier(context, applierPort(pod)),
    sessions: sessions.task,
    handover: handover.task,
    staleReaders: closingStaleReaders(context, staleReadersPort(pod)),
    storage: managingStorage(context, storagePort(pod), progress, storageTiming(pod)),
    queryLogs: boundingQueryLogs(context, queryLogsPort(pod)),
    archive: callingArchiver(context, archivePort(pod), progress, archiveTiming(pod)),
    writable: checkingWritable(context, writablePort(pod)),
    tables: afterTakeover(watchingTables(context, tablesPort(pod), findings)),
    rejected: afterTakeover(reportingRejected(context, rejectedPort(pod), findings, rejectedTicks(pod))),
    writeSet: afterTakeover(reportingWriteSet(context, writeSetPort(pod), findings, rejectedTicks(pod))),
    fullText: afterTakeover(reportingFullText(context, fullTextPort(pod), findings)),
    transactionLimit: afterTakeover(limitingTransactions(context, transactionLimitPort(pod))),
    awaitsRestart: afterTakeover(reportingAwaitedRestart(context, awaitingRestartPort(pod))),
    signs: evidence.task,
    comparison: afterTakeover(comparingMembers(context, memberComparisonPort(pod))),
    idle: watchingIdle(context, idlePort(pod)),
    follow: afterTakeover(following(context, followPort(pod))),
    tenants: afterTakeover(lockingTenants(context, tenantsPort(pod))),
    timeZones: afterTakeover(confirmingTimeZones(context, timeZonesPort(pod))),
    events: afterTakeover(managingEvents(context, eventsPort(pod))),
    peers: afterTakeover(aligningPeers(context, peersPort(pod))),
    rotation: afterTakeover(rotation.task),
    root: checkingRoot(context, rootPort(pod), rotation),
    userPasswords: watchingUserPasswords(context, userPasswordsPort(pod)),
    tls: reloadingTls(context, tlsPort(pod)),
    probes: probing(context, probesPort(pod)),

    // Publishing must come before notifying, because the reconciler reads the published values when it is
    // notified.
    publish: publisher.flushing(pod.server),
    notify: notifying(context, notifyPort(pod), publisher),
  };
  return { tasks, untilNextTick: pacing(context, pacingPort(pod), sessions), finish: handover.finish };
}
