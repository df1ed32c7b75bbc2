/** The behaviour of the operator in one list. The first rule that matches names the state and says what is done. */

import { failingAgents } from '../features/agent/decide-failing.ts';
import { restoring } from '../features/backup/decide-restoring.ts';
import { following } from '../features/follow/decide.ts';
import { applyingBacklog, replicaLagging } from '../features/lag/decide.ts';
import { asleep, awake, fallingAsleep, startingToSleep, waking } from '../features/sleep/decide.ts';
import { wakingForTenants } from '../features/sleep/decide-waking-for-tenants.ts';
import { keepingUncompared, onceSignsAreRead, uncompared } from '../features/unlogged/decide.ts';
import type { Rule } from './conclusion.ts';
import { configuring } from './configuring.ts';
import { fencingLost, stoppingRejoins, unmarkingStarter } from './declared-lost.ts';
import { errant } from './errant.ts';
import { fencing } from './fencing.ts';
import {
  busyMembers,
  choosingStarter,
  divergedMembers,
  lostWrites,
  nothingLeft,
  notingLost,
  refusedStart,
  silentMembers,
  startingGroup,
} from './full-outage.ts';
import { givingUpGrowth } from './growth.ts';
import { restartingHung } from './hanging.ts';
import { healthy } from './healthy.ts';
import { hibernated } from './hibernated.ts';
import { hibernating } from './hibernating.ts';
import { initializing, initSqlFailed } from './initializing.ts';
import { invalidBut } from './invalid.ts';
import { askingAgain, cloningAnew, joining, removingStray } from './joining.ts';
import { lockedOut } from './locked-out.ts';
import { upgradingDonor } from './missing-donor.ts';
import { nameConflict } from './name-conflict.ts';
import { notBootstrapped } from './not-bootstrapped.ts';
import { leavingBlockedPrimary, notWritable, storageDegraded } from './not-writable.ts';
import { paused } from './paused.ts';
import { quorumLost } from './quorum-lost.ts';
import { rebuilding } from './rebuilding.ts';
import { awaitingRevision, newSpec, replacingBroken, rollingOut } from './rolling-out.ts';
import { scalingDown, shrinkingUnstarted } from './scaling-down.ts';
import { askingVolumes, growingUnstarted, scalingUp } from './scaling-up.ts';
import { haltingRollout, unreadySidecars } from './sidecars.ts';
import { growingStandalone } from './standalone.ts';
import { switchingOver } from './switching-over.ts';
import { tablesDiffer } from './tables-differ.ts';
import { keepingUnloggedWrites, refusingUnsafeSuccessor, unsafe } from './unsafe.ts';
import { waitingForPods } from './waiting-for-pods.ts';
import { restoredEmpty, waitingForVelero } from './waiting-for-velero.ts';

/**
 * The group lost its majority, or is gone. Nobody can write, so this is repaired even while the spec asks for something that cannot be: the cluster
 * comes back as it was.
 */
const outage: readonly Rule[] = [
  lockedOut,
  quorumLost,
  restartingHung,
  silentMembers,
  busyMembers,
  lostWrites,
  nothingLeft,
  divergedMembers,
  notingLost,
  stoppingRejoins,
  givingUpGrowth,
  choosingStarter,
  unmarkingStarter,
  refusedStart,
  startingGroup,
];

export const rules: readonly Rule[] = [
  fallingAsleep, // spec.sleep: route the clients to the doorbell and stop the members, or call it off

  // the user wants nothing done, or something that cannot be
  paused, // spec.paused: change nothing, only report
  fencingLost, // members that were declared lost are back and replicate: stop them, whatever the spec says
  waitingForVelero, // a restored Mysql lacks its Secrets or volumes: make none in their place
  asleep, // rest, or start the members as they were, whatever the spec says now
  wakingForTenants, // only MysqlDatabases needed the members: go back to sleep, unless a client has come
  awake, // they serve again: route the clients back
  invalidBut(outage), // the spec cannot be: name the field, and change nothing but to end an outage
  nameConflict, // somebody else has an object of our name: leave it alone
  hibernated, // size 0 and no pod is left: rest
  hibernating, // size 0: stop all members and keep their volumes

  // there is no data yet
  restoring, // it is to come from a backup or another server: fill the first volume before any member starts

  // members cannot be judged yet
  lockedOut, // members run and do not let us in: conclude nothing from their silence
  growingUnstarted, // more members before there ever was a group: add them
  shrinkingUnstarted, // fewer members before there ever was a group: remove the ones without data
  applyingBacklog, // the new primary is not up to date yet: tell how much is left
  askingVolumes, // a volume has no member that could tell what is on it: bring the member back
  replacingBroken, // an outdated pod does not serve anyway: replace it first
  waitingForPods, // pods are missing or do not run: name them and why

  // no majority
  quorumLost, // members believe in a group without a majority: wait for the missing, or stop what is left
  restartingHung, // members hang in leaving or joining that group: have their servers restarted

  // no group: the member that has every transaction starts one, and nobody does before it is certain which member that is
  notBootstrapped, // a new cluster: every member must answer first
  silentMembers, // a silent member may hold the last writes: wait for it, and later tell how to give it up
  busyMembers, // a clone or a deletion is under way: wait for its end
  restoredEmpty, // a restored Mysql has only empty volumes: the user decides
  lostWrites, // the volumes with the last writes are gone: the user decides
  nothingLeft, // no member holds data that counts: wait, or tell how to begin anew
  divergedMembers, // no member has every transaction: the user decides which ones may be lost
  notingLost, // data was declared lost: mark it before its GTIDs are used again
  stoppingRejoins, // a survivor could rejoin the members that were declared lost: stop it
  givingUpGrowth, // the first group of a standalone member has failed, or is no longer wanted: let it serve alone again
  choosingStarter, // record the member that is to start the group
  unmarkingStarter, // it was declared lost earlier, and is all that is left: remove its mark
  refusedStart, // the group cannot be started on it: replace an outdated pod, or try again after longer and longer pauses
  startingGroup, // the recorded member starts the group

  // a group, but not all of its members
  askingAgain, // a member knows a newer view than the others: ask them all again
  removingStray, // a member believes in another group: make it leave
  cloningAnew, // a member lost its data to a clone that did not end: clone it again
  errant, // a member holds transactions that the group lacks: name it and wait for the user
  rebuilding, // a member cannot apply, or differs and the user asks for it: clone the primary
  tablesDiffer, // members have other tables than the primary: name them, and keep the primary
  keepingUncompared, // writes may have bypassed the binary log: keep the primary until the members' rows agree
  leavingBlockedPrimary, // spec.primary names another member, and the primary cannot hand over as usual: go around it
  upgradingDonor, // new members have no donor of their version: upgrade one
  joining, // members are on their way into the group: wait for them

  // every member that stays is steady: one planned change at a time
  waking, // the clients still come through the doorbell: that ends first
  initializing, // spec.initSql runs: do not interrupt it
  keepingUnloggedWrites, // a setting has kept writes from the other members: keep the primary until the user has saved them
  onceSignsAreRead(scalingDown), // fewer members: they leave the group, then their pods go
  configuring, // spec.config has changed: wait until the running members have checked it, and name what they refuse
  scalingUp, // more members: add them, after the rollout of a new image
  haltingRollout, // a new pod's sidecar is not ready: replace no further pod
  onceSignsAreRead(rollingOut), // outdated pods: replace the secondaries one by one, the primary last
  awaitingRevision, // which pods are outdated is not known yet: wait
  refusingUnsafeSuccessor, // spec.primary names a member that may skip writes: wait
  onceSignsAreRead(switchingOver), // spec.primary names another member: switch over
  newSpec, // this reconcile applies a new spec: say so, and requeue

  // trouble that the operator can only report: it comes after the planned changes, so that a spec which fixes it is still applied
  fencing, // the primary is not yet as read-only, or as writable, as the spec asks: setFence changes that
  notWritable, // writes do not commit on the primary: name the cause and the way out
  initSqlFailed, // spec.initSql cannot go on: the same
  storageDegraded, // the volume of a secondary is full or fails: the same
  growingStandalone, // more members for a standalone one: start its group, or name the tables that prevent it
  unreadySidecars, // a sidecar keeps its member from the read Service: name it
  unsafe, // a member has a setting that can lose writes: name it and the way out
  uncompared, // the user has let the primary move although rows may differ: still name them
  failingAgents, // an agent cannot be pulled, crashes or hangs: name the cause and the way out
  following, // spec.follow: tell how the channel is, or what the promotion waits for
  replicaLagging, // secondaries are too far behind to serve reads: name them, and what they wait for
  startingToSleep, // no client has come for spec.sleep.afterIdle: note it
  healthy, // nothing is left to do
];
