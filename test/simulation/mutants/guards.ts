/**
 * Lists the mutation tests of all areas. If no test fails when a safety check (guard) is removed, either a
 * test is missing or the check does nothing.
 */

import { agentAccounts } from './areas/agent-accounts.ts';
import { agentUpgrades } from './areas/agent-upgrades.ts';
import { apiWrites } from './areas/api-writes.ts';
import { applier } from './areas/applier.ts';
import { archive } from './areas/archive.ts';
import { backups } from './areas/backups.ts';
import { binlog } from './areas/binlog.ts';
import { bootstrap } from './areas/bootstrap.ts';
import { catchUp } from './areas/catch-up.ts';
import { certificates } from './areas/certificates.ts';
import { cloudRole } from './areas/cloud-role.ts';
import { comparison } from './areas/comparison.ts';
import { copy } from './areas/copy.ts';
import { crashes } from './areas/crashes.ts';
import { cutover } from './areas/cutover.ts';
import { events } from './areas/events.ts';
import { followers } from './areas/followers.ts';
import type { Guard } from './areas/guard.ts';
import { healing } from './areas/healing.ts';
import { initialization } from './areas/initialization.ts';
import { memberChanges } from './areas/member-changes.ts';
import { membership } from './areas/membership.ts';
import { pointInTime } from './areas/point-in-time.ts';
import { pooler } from './areas/pooler.ts';
import { poolerServer } from './areas/pooler-server.ts';
import { preflight } from './areas/preflight.ts';
import { promotionProof } from './areas/promotion-proof.ts';
import { purge } from './areas/purge.ts';
import { replayErrors } from './areas/replay-errors.ts';
import { requests } from './areas/requests.ts';
import { routing } from './areas/routing.ts';
import { sessions } from './areas/sessions.ts';
import { settings } from './areas/settings.ts';
import { shutdown } from './areas/shutdown.ts';
import { sleep } from './areas/sleep.ts';
import { slowDisk } from './areas/slow-disk.ts';
import { sources } from './areas/sources.ts';
import { stalledDisk } from './areas/stalled-disk.ts';
import { starts } from './areas/starts.ts';
import { tenants } from './areas/tenants.ts';
import { undo } from './areas/undo.ts';
import { unlogged } from './areas/unlogged.ts';
import { unsafe } from './areas/unsafe.ts';
import { users } from './areas/users.ts';
import { velero } from './areas/velero.ts';
import { verification } from './areas/verification.ts';
import { versions } from './areas/versions.ts';
import { volumeGrowth } from './areas/volume-growth.ts';
import { writeBlockers } from './areas/write-blockers.ts';

export const guards: readonly Guard[] = [
  ...followers,
  ...applier,
  ...copy,
  ...promotionProof,
  ...cutover,
  ...preflight,
  ...sleep,
  ...sessions,
  ...settings,
  ...shutdown,
  ...cloudRole,
  ...agentAccounts,
  ...apiWrites,
  ...agentUpgrades,
  ...membership,
  ...bootstrap,
  ...starts,
  ...routing,
  ...initialization,
  ...writeBlockers,
  ...stalledDisk,
  ...slowDisk,
  ...catchUp,
  ...volumeGrowth,
  ...purge,
  ...memberChanges,
  ...versions,
  ...events,
  ...backups,
  ...verification,
  ...binlog,
  ...pointInTime,
  ...archive,
  ...undo,
  ...sources,
  ...unsafe,
  ...replayErrors,
  ...unlogged,
  ...healing,
  ...comparison,
  ...requests,
  ...crashes,
  ...users,
  ...tenants,
  ...pooler,
  ...poolerServer,
  ...velero,
  ...certificates,
];
