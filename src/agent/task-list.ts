/** Connects each task of the agent to its adapter, and lists the tasks in the order in which they run. */

import { accountDriftPort } from './adapters/accounts/accounts-checksum.ts';
import { rootLoginPort } from './adapters/accounts/check-root-login.ts';
import { rotationPort } from './adapters/accounts/password-rotation.ts';
import { userPasswordsPort } from './adapters/accounts/read-and-try-user-passwords.ts';
import { reservedConnectionPort } from './adapters/adjust-max-connections.ts';
import { applierPort } from './adapters/applier-backlog-and-blockers.ts';
import { bufferPoolPort } from './adapters/buffer-pool.ts';
import { catchUpPort } from './adapters/catch-up-channel.ts';
import { timeZonesPort } from './adapters/check-time-zones-loaded.ts';
import { sessionsPort } from './adapters/close-sessions.ts';
import { configPort, settingsPort } from './adapters/config/option-files-and-variables.ts';
import { cutLinksPort } from './adapters/cut-links.ts';
import { crashesPort } from './adapters/detect-mysqld-crash.ts';
import { writablePort } from './adapters/detect-write-blockers.ts';
import { flowControlPort, syncTimesPort } from './adapters/disk/slow-disk.ts';
import { stalledDiskPort } from './adapters/disk/stalled-disk.ts';
import { eventsPort } from './adapters/events/read-scheduled-events.ts';
import { staleReadersPort } from './adapters/find-stale-read-sessions.ts';
import { followPort } from './adapters/follow/assemble-adapters.ts';
import { hangPort } from './adapters/hung-join-or-leave.ts';
import { idlePort } from './adapters/idle-detection.ts';
import { initSqlPort } from './adapters/init-sql/run-files-and-record-progress.ts';
import { offlineModePort } from './adapters/leave-offline-mode.ts';
import { tenantsPort } from './adapters/legacy/lock-tenant-accounts-on-follower.ts';
import {
  awaitingRestartPort,
  transactionLimitPort,
} from './adapters/legacy/settings-missing-from-option-files.ts';
import { peersPort } from './adapters/legacy/sync-time-zones-and-function-trust.ts';
import { pacingPort } from './adapters/loop-pacing-queries.ts';
import { peerReachabilityPort } from './adapters/peer-reachability.ts';
import { notifyPort } from './adapters/post-cloudevent.ts';
import { componentsPort } from './adapters/read-components.ts';
import { tlsPort } from './adapters/reload-tls-certificate.ts';
import { cloneThresholdPort } from './adapters/reset-clone-threshold.ts';
import { roleLabelsPort } from './adapters/role-label-requests.ts';
import type { PodContext } from './adapters/shared-dependencies.ts';
import { stallPort } from './adapters/stalled-group.ts';
import { rowComparisonPort } from './adapters/standing-comparison.ts';
import { archivePort, archiveTiming } from './adapters/storage/call-archiver.ts';
import { storagePort, storageTiming } from './adapters/storage/measure-volume-and-purge.ts';
import { queryLogsPort } from './adapters/storage/rotate-query-logs.ts';
import { handoverPort } from './adapters/switchover-before-stop.ts';
import { fullTextPort } from './adapters/tables/find-crash-recovered-full-text.ts';
import { foreignKeysPort } from './adapters/tables/find-foreign-keys.ts';
import { hashingPort } from './adapters/tables/find-hashing-in-tables.ts';
import { writeSetPort } from './adapters/tables/find-write-set-limit-errors.ts';
import { rejectedWritesPort, rejectedWritesTicks } from './adapters/tables/rejected-writes-in-error-log.ts';
import { tablesPort } from './adapters/tables/scan-table-definitions.ts';
import { memberComparisonPort } from './adapters/unlogged/compare-member-data.ts';
import { StatementCount } from './adapters/unlogged/count-suspect-statements.ts';
import { evidencePort } from './adapters/unlogged/read-and-store-evidence.ts';
import { writingProbeState } from './adapters/write-state-file-for-probes.ts';
import { checkingRoot } from './tasks/accounts/check-root-login.ts';
import { watchingAccounts } from './tasks/accounts/notify-on-drift.ts';
import { SystemPasswordRotation } from './tasks/accounts/rotate-system-account-passwords.ts';
import { watchingUserPasswords } from './tasks/accounts/watch-passwords-and-warm-cache.ts';
import { closingStaleReaders } from './tasks/applier/disconnect-stale-readers.ts';
import { watchingApplier } from './tasks/applier/monitor-lag-and-unblock.ts';
import { checkingTimeZonesLoaded } from './tasks/check-time-zones-loaded.ts';
import { closingSessions } from './tasks/close-sessions-on-demotion.ts';
import { comparingWrittenTables } from './tasks/comparison/schedule-rounds.ts';
import { applyingConfig } from './tasks/config/apply-on-change.ts';
import { watchingSettings } from './tasks/config/notify-on-set-global.ts';
import { exemptingFromFlowControl } from './tasks/disk/exempt-from-flow-control.ts';
import { leavingOnStalledDisk } from './tasks/disk/leave-on-stall.ts';
import { TestWrites } from './tasks/disk/test-writes.ts';
import { vouchingForVolume } from './tasks/disk/vouch-for-volume.ts';
import { watchingSyncTimes } from './tasks/disk/watch-sync-times.ts';
import { managingEvents } from './tasks/events/keep-scheduled-events-on-primary.ts';
import { findingCutLinks } from './tasks/find-cut-links.ts';
import { schedulingReplicationChecks } from './tasks/follow/schedule-replication-checks.ts';
import { watchingIdle } from './tasks/idle-detection.ts';
import { runningInitSql } from './tasks/init-sql/schedule-and-report.ts';
import { keepingBufferPoolWarm } from './tasks/keep-buffer-pool-warm.ts';
import { reservingConnection } from './tasks/keep-one-connection-free.ts';
import { limitingTransactions } from './tasks/legacy/fit-transaction-limit-to-memory.ts';
import { lockingTenants } from './tasks/legacy/lock-tenant-accounts-on-follower.ts';
import { reportingAwaitedRestart } from './tasks/legacy/report-settings-awaiting-restart.ts';
import { aligningPeers } from './tasks/legacy/sync-time-zones-and-function-trust.ts';
import { limitingCatchUpRelayLog } from './tasks/limit-catch-up-relay-log.ts';
import { pacing } from './tasks/loop-pacing.ts';
import { notifying } from './tasks/notify-reconciler.ts';
import { testingPeerReachability } from './tasks/peer-reachability.ts';
import type { Publisher } from './tasks/publish-values-for-reconciler.ts';
import { recoveringFromFailedInitFile } from './tasks/recover-from-failed-init-file.ts';
import { relabellingPodsOnElection } from './tasks/relabel-pods-on-election.ts';
import { reloadingTls } from './tasks/reload-tls-certificate.ts';
import { reportingComponents } from './tasks/report-components.ts';
import { reportingCrashes } from './tasks/report-mysqld-crashes.ts';
import { checkingWritable } from './tasks/report-write-blockers.ts';
import { resettingCloneThreshold } from './tasks/reset-clone-threshold.ts';
import { restartingIfHung } from './tasks/restart-on-hung-join-or-leave.ts';
import { killingIfStalled } from './tasks/restart-on-stalled-group.ts';
import { ArchiveProgress } from './tasks/storage/archive-progress.ts';
import { callingArchiver } from './tasks/storage/call-archiver.ts';
import { managingStorage } from './tasks/storage/measure-volume-and-purge.ts';
import { rotatingQueryLogs } from './tasks/storage/rotate-query-logs.ts';
import { switchingOverBeforeStop } from './tasks/switchover-before-stop.ts';
import { reportingFullText } from './tasks/tables/report-crash-recovered-full-text.ts';
import { watchingTables } from './tasks/tables/report-digest-and-incompatible-tables.ts';
import { reportingForeignKeys } from './tasks/tables/report-foreign-keys.ts';
import { reportingHashing } from './tasks/tables/report-hashing-in-tables.ts';
import { reportingRejectedWrites } from './tasks/tables/report-rejected-writes.ts';
import { reportingWriteSet } from './tasks/tables/report-write-set-limit-errors.ts';
import { TableFindings } from './tasks/tables/scan-findings.ts';
import { type Context, skipDuringTakeover, type Task, type Tick } from './tasks/task-types.ts';
import { watchingEvidence } from './tasks/unlogged/collect-evidence.ts';
import { comparingMembers } from './tasks/unlogged/compare-member-data.ts';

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
  const handover = switchingOverBeforeStop(context, handoverPort(pod), sessions, evidence.finish);
  const progress = new ArchiveProgress();
  const rotation = new SystemPasswordRotation(context, rotationPort(pod));
  const writable = writablePort(pod);
  const testWrites = new TestWrites(context.clock, writable.probeVolume);
  const vouching = {
    isRequested: () => pod.server.areTestWritesRequested,
    isTerminating: handover.isTerminating,
  };
  const syncs = watchingSyncTimes(context, syncTimesPort(pod));
  const volumeSpeed = { lastSyncMs: syncs.lastSyncMs, writingSince: () => testWrites.runningSince };

  const tasks = {
    routing: skipDuringTakeover(relabellingPodsOnElection(context, roleLabelsPort(pod))),
    hang: restartingIfHung(context, hangPort(pod), evidence.finish),
    offlineMode: recoveringFromFailedInitFile(offlineModePort(pod)),
    stall: killingIfStalled(context, stallPort(pod)),
    crashes: reportingCrashes(context, crashesPort(pod)),
    config: applyingConfig(context, configPort(pod)),
    spare: reservingConnection(context, reservedConnectionPort(pod)),
    settings: watchingSettings(context, settingsPort(pod, statements)),
    ...(pod.env.INIT_SQL_KIND && { initSql: skipDuringTakeover(runningInitSql(context, initSqlPort(pod))) }),
    probeState: writingProbeState(pod),
    bufferPool: keepingBufferPoolWarm(context, bufferPoolPort(pod)),
    applier: watchingApplier(context, applierPort(pod)),
    sessions: sessions.task,
    handover: handover.task,
    staleReaders: closingStaleReaders(context, staleReadersPort(pod)),
    storage: managingStorage(context, storagePort(pod), progress, storageTiming(pod)),
    catchUp: limitingCatchUpRelayLog(context, catchUpPort(pod)),
    queryLogs: rotatingQueryLogs(context, queryLogsPort(pod)),
    archive: callingArchiver(context, archivePort(pod), progress, archiveTiming(pod)),
    writable: checkingWritable(context, { ...writable, probeVolume: testWrites.run }),
    disk: leavingOnStalledDisk(context, stalledDiskPort(pod), testWrites),
    vouch: vouchingForVolume(context, vouching, testWrites),
    syncs: syncs.task,
    flowControl: exemptingFromFlowControl(context, flowControlPort(pod), volumeSpeed),
    tables: skipDuringTakeover(watchingTables(context, tablesPort(pod), findings)),
    rejected: skipDuringTakeover(
      reportingRejectedWrites(context, rejectedWritesPort(pod), findings, rejectedWritesTicks(pod)),
    ),
    writeSet: skipDuringTakeover(
      reportingWriteSet(context, writeSetPort(pod), findings, rejectedWritesTicks(pod)),
    ),
    fullText: skipDuringTakeover(reportingFullText(context, fullTextPort(pod), findings)),
    hashing: skipDuringTakeover(reportingHashing(context, hashingPort(pod), findings)),
    foreignKeys: skipDuringTakeover(reportingForeignKeys(context, foreignKeysPort(pod), findings)),
    components: skipDuringTakeover(reportingComponents(context, componentsPort(pod))),
    transactionLimit: skipDuringTakeover(limitingTransactions(context, transactionLimitPort(pod))),
    cloneThreshold: skipDuringTakeover(resettingCloneThreshold(cloneThresholdPort(pod))),
    awaitsRestart: skipDuringTakeover(reportingAwaitedRestart(context, awaitingRestartPort(pod))),
    signs: evidence.task,
    comparison: skipDuringTakeover(comparingMembers(context, memberComparisonPort(pod))),
    rows: comparingWrittenTables(context, rowComparisonPort(pod)),
    idle: watchingIdle(context, idlePort(pod)),
    follow: skipDuringTakeover(schedulingReplicationChecks(context, followPort(pod))),
    tenants: skipDuringTakeover(lockingTenants(context, tenantsPort(pod))),
    timeZones: skipDuringTakeover(checkingTimeZonesLoaded(context, timeZonesPort(pod))),
    events: skipDuringTakeover(managingEvents(context, eventsPort(pod))),
    peers: skipDuringTakeover(aligningPeers(context, peersPort(pod))),
    rotation: skipDuringTakeover(rotation.task),
    root: checkingRoot(context, rootLoginPort(pod), rotation),
    userPasswords: watchingUserPasswords(context, userPasswordsPort(pod)),
    accountDrift: skipDuringTakeover(watchingAccounts(context, accountDriftPort(pod))),
    tls: reloadingTls(context, tlsPort(pod)),
    probes: testingPeerReachability(context, peerReachabilityPort(pod)),
    links: findingCutLinks(context, cutLinksPort(pod)),

    // Publishing must come before notifying, because the reconciler reads the published values when it is
    // notified.
    publish: publisher.flushing(pod.server),
    notify: notifying(context, notifyPort(pod), publisher),
  };
  return { tasks, untilNextTick: pacing(context, pacingPort(pod), sessions), finish: handover.finish };
}
