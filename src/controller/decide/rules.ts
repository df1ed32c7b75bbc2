/**
 * Lists all rules of the operator in order of priority. The first rule that matches determines the state and
 * the actions.
 */

import { failingAgents } from '../features/agent/decide-agent-failing-state.ts';
import { restoring } from '../features/backup/decide-restoring.ts';
import { cloningSlowJoiner, endingAutoRejoin, stoppingCatchUps } from '../features/catch-up/decide.ts';
import { holdingWhileRowsDiffer, reportingAcceptedDifferences } from '../features/comparison/decide.ts';
import { awaitingRecoveredPrimary } from '../features/disk/decide.ts';
import { leavingSlowPrimary, slowVolumes } from '../features/disk/decide-slow-primary.ts';
import { following } from '../features/follow/decide.ts';
import { applyingBacklog, replicaLagging } from '../features/lag/decide.ts';
import { networkDegraded } from '../features/links/decide.ts';
import { asleep, awake, fallingAsleep, startingToSleep, waking } from '../features/sleep/decide.ts';
import { wakingForTenants } from '../features/sleep/decide-waking-for-tenants.ts';
import {
  holdingUntilCompared,
  onceEvidenceIsRead,
  reportingAcceptedUnloggedWrites,
} from '../features/unlogged/decide.ts';
import { awaitingWarmPool } from '../features/warm-up/decide.ts';
import { awaitingConfigValidation } from './await-config-validation.ts';
import { fencing } from './enforce-read-only.ts';
import { errant } from './errant-transactions.ts';
import { fencingLost, stoppingRejoins, unmarkingBootstrapMember } from './fence-members-declared-lost.ts';
import {
  awaitingUnresponsiveMembers,
  bootstrapKeepsFailing,
  busyMembers,
  choosingBootstrapMember,
  divergedMembers,
  lostWrites,
  markingLost,
  noBootstrapCandidate,
  startingGroup,
} from './full-outage.ts';
import { healthy } from './healthy.ts';
import { hibernated } from './hibernated.ts';
import { hibernating } from './hibernating.ts';
import { initializing, initSqlFailed } from './init-sql.ts';
import { invalidSpecRule } from './invalid-spec.ts';
import { awaitingConsistentView, joining, removingStray, retryingClone } from './joining.ts';
import { leavingBlockedPrimary, notWritable, storageDegraded } from './member-cannot-commit.ts';
import { nameConflict } from './name-conflict.ts';
import { notBootstrapped } from './not-bootstrapped.ts';
import { lockedOut } from './operator-locked-out.ts';
import { paused } from './paused.ts';
import { quorumLost } from './quorum-lost.ts';
import { rebuilding } from './rebuilding.ts';
import { restartingHung } from './restart-hung-joins-and-leaves.ts';
import { awaitingRevision, replacingBroken, rollingOut, rollingOutNewSpec } from './rolling-out.ts';
import type { Rule } from './rule-types.ts';
import { scalingDown, scalingDownBeforeBootstrap } from './scaling-down.ts';
import { scalingUp, scalingUpBeforeBootstrap, startingMembersWithVolumes } from './scaling-up.ts';
import { convertingStandaloneToGroup } from './standalone.ts';
import { revertingToStandalone } from './standalone-to-group-retries.ts';
import { switchingOver } from './switching-over.ts';
import { tablesDiffer } from './tables-differ.ts';
import { haltingRollout, unreadySidecars } from './unready-sidecars.ts';
import { keepingUnloggedWrites, refusingUnsafeSuccessor, unsafe } from './unsafe-settings.ts';
import { upgradingDonor } from './upgrade-clone-donor.ts';
import { waitingForPods } from './waiting-for-pods.ts';
import { restoredEmpty, waitingForVelero } from './waiting-for-velero.ts';

/**
 * The rules that recover a group which has lost its majority or is gone. No client can write then, so they
 * run even while the spec is invalid, and bring the cluster back as it was.
 */
const outage: readonly Rule[] = [
  lockedOut,
  quorumLost,
  restartingHung,
  awaitingUnresponsiveMembers,
  busyMembers,
  stoppingCatchUps,
  lostWrites,
  noBootstrapCandidate,
  divergedMembers,
  markingLost,
  stoppingRejoins,
  revertingToStandalone,
  choosingBootstrapMember,
  unmarkingBootstrapMember,
  bootstrapKeepsFailing,
  startingGroup,
];

export const rules: readonly Rule[] = [
  // The Mysql is going to sleep. Route clients to the doorbell and stop the members, or cancel the sleep.
  fallingAsleep,

  // --- The user has suspended the Mysql, or its spec cannot be applied.

  // While spec.paused is true, change nothing and only report.
  paused,
  // Stop Group Replication on members that came back after being declared lost, even if the spec is invalid.
  fencingLost,
  // Wait for Velero to restore the Secrets and volumes, instead of creating new ones in their place.
  waitingForVelero,
  // Let a sleeping Mysql sleep, or wake its members as they were, regardless of the current spec.
  asleep,
  // If the Mysql woke only to reconcile its tenants, put it back to sleep unless a client has connected.
  wakingForTenants,
  // The members serve again after a sleep, so route the clients back to them.
  awake,
  // If the spec is invalid, name the field and change nothing, except to recover from an outage.
  invalidSpecRule(outage),
  // Report an object that has a name which this Mysql needs but another owner, and leave it alone.
  nameConflict,
  // If spec.size is 0 and no pod is left, there is nothing to do.
  hibernated,
  // If spec.size is 0, stop all members and keep their volumes.
  hibernating,

  // --- The Mysql has no data yet.

  // Fill the first volume from a backup or another server before any member starts.
  restoring,

  // --- The state of the members is not fully known yet.

  // Members that reject the operator's login may still be serving, so do not treat them as down.
  lockedOut,
  // Add members if spec.size was raised before the first bootstrap.
  scalingUpBeforeBootstrap,
  // Remove members without data if spec.size was lowered before the first bootstrap.
  scalingDownBeforeBootstrap,
  // While a new primary applies its backlog, report how much is left.
  applyingBacklog,
  // During an outage, scale the StatefulSet up to include members that still have a volume, because they may
  // have the latest transactions.
  startingMembersWithVolumes,
  // Replace an outdated pod first if it is not serving anyway.
  replacingBroken,
  // Report the pods that are missing or not running, with the reasons.
  waitingForPods,

  // --- The group has no majority.

  // Wait for the missing members of a group without a majority. If all respond and it does not re-form, stop
  // that group.
  quorumLost,
  // Restart the servers that hang while leaving or joining a group that is gone.
  restartingHung,

  // --- There is no group. Bootstrap one only when it is certain which member has every transaction.

  // In a new cluster, wait until every member responds.
  notBootstrapped,
  // Wait for unresponsive members, which may have the latest writes. Later, explain how to accept their loss.
  awaitingUnresponsiveMembers,
  // Wait for deletions, and for clones on which the choice of the bootstrap member may depend.
  busyMembers,
  // Keep a member that catches up from applying transactions that the new group may lack.
  stoppingCatchUps,
  // If Velero has restored only empty volumes, let the user decide how to continue.
  restoredEmpty,
  // If the volumes with the latest writes are gone, let the user decide how to continue.
  lostWrites,
  // If no member has usable data, wait, or explain how to start again.
  noBootstrapCandidate,
  // If no member has every transaction, let the user decide which transactions may be lost.
  divergedMembers,
  // Mark the volumes of members that were declared lost, before the new group reuses their GTIDs.
  markingLost,
  // Keep surviving members from automatically rejoining those that were declared lost.
  stoppingRejoins,
  // Return a member to standalone mode if its conversion to a group has failed or is no longer
  // wanted.
  revertingToStandalone,
  // Record the bootstrap member in the status.
  choosingBootstrapMember,
  // If the only member left was itself declared lost earlier, remove that annotation from its volume claim.
  unmarkingBootstrapMember,
  // If the bootstrap keeps failing, replace the pod if it is outdated, or else retry with backoff.
  bootstrapKeepsFailing,
  // Bootstrap the group on the recorded member.
  startingGroup,

  // --- A group exists, but some members are outside it or have different data.

  // If one member reports a newer group view than the others, query all members again.
  awaitingConsistentView,
  // If a member reports a different group than the majority, make it leave that group.
  removingStray,
  // Clone a member again if an interrupted clone has erased its data.
  retryingClone,
  // Report a member that has transactions which the group lacks, and wait for the user.
  errant,
  // Clone the primary into a member whose applier fails or whose data differ, if that is safe or requested.
  rebuilding,
  // Report members whose tables differ from the primary's, and keep the current primary.
  tablesDiffer,
  // If writes may have bypassed the binary log, keep the current primary until the members' rows agree.
  holdingUntilCompared,
  // If the standing comparison has found rows that differ, keep the current primary until that is repaired.
  holdingWhileRowsDiffer,
  // If spec.primary names another member and the primary is too blocked to hand over, force the change.
  leavingBlockedPrimary,
  // If a member has rejoined by itself and is far behind, let it catch up outside the group.
  endingAutoRejoin,
  // Report members that cannot reach each other, and start no planned change meanwhile.
  networkDegraded,
  // If new members have no clone donor of their MySQL version, upgrade an existing member.
  upgradingDonor,
  // If a clone is clearly faster than the rest of a member's catch-up, clone it.
  cloningSlowJoiner,
  // Wait for the members that are joining the group.
  joining,

  // --- All members that are to stay are ONLINE. Make one planned change at a time.

  // After a sleep, start no planned change until the Services route to the members again.
  waking,
  // Do not interrupt spec.initSql while it runs.
  initializing,
  // If a setting kept writes from replicating, keep the current primary until the user has saved them.
  keepingUnloggedWrites,
  // Make the members beyond spec.size leave the group, and then remove their pods.
  onceEvidenceIsRead(scalingDown),
  // Wait until the running members have checked a changed spec.config, and report what they refuse.
  awaitingConfigValidation,
  // Add members up to spec.size, but only after any new image is rolled out.
  scalingUp,
  // Replace no further pod while a sidecar of an updated pod is not ready.
  haltingRollout,
  // Replace outdated pods: the secondaries one at a time, and the primary last.
  onceEvidenceIsRead(rollingOut),
  // Wait until the StatefulSet controller shows which pods are outdated.
  awaitingRevision,
  // Hold back a switchover to a member whose settings may make it skip writes.
  refusingUnsafeSuccessor,
  // Switch over if spec.primary names another member.
  onceEvidenceIsRead(switchingOver),
  // Switch over if only the volume of the primary is slow.
  onceEvidenceIsRead(leavingSlowPrimary),
  // If this reconcile applies a changed StatefulSet, report a rollout and requeue.
  rollingOutNewSpec,

  // --- The remaining rules mostly report problems. They follow the planned changes, so that a spec which
  // fixes a problem is still applied.

  // Report that the primary does not yet match spec.readOnly. The step `setFence` makes the change.
  fencing,
  // If writes do not commit on the primary, report the cause and the remedy.
  notWritable,
  // If spec.initSql cannot continue, report the cause and the remedy.
  initSqlFailed,
  // Report a member whose volume is full, fails or hangs, with the remedy.
  storageDegraded,
  // To scale up a standalone member, start its group, or report the tables that prevent that.
  convertingStandaloneToGroup,
  // Report an unready sidecar that keeps its member out of the read Service.
  unreadySidecars,
  // Report a setting that can lose writes, with the remedy.
  unsafe,
  // Keep reporting that writes may have bypassed the binary log, even after the user has accepted that risk.
  reportingAcceptedUnloggedWrites,
  // Keep reporting rows that differ, even after the user has let the primary move.
  reportingAcceptedDifferences,
  // Report an agent that crashes, hangs or whose image cannot be pulled, with the remedy.
  failingAgents,
  // Report a rollout or a switchover that waits until a member has loaded its buffer pool.
  awaitingWarmPool,
  // For a follower, report the state of replication, or what its promotion waits for.
  following,
  // Report slow volumes, and why a primary with one stays.
  slowVolumes,
  // Report secondaries that lag too much to serve reads, and what they wait for.
  replicaLagging,
  // Report that spec.primary waits for a member whose volume has hung or was slow lately.
  awaitingRecoveredPrimary,
  // If no client has connected for spec.sleep.afterIdle, record that the Mysql is going to sleep.
  startingToSleep,
  // No other rule has found anything to do, so report the cluster as healthy.
  healthy,
];
