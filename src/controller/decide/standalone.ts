/**
 * Decides when a member runs standalone, and when it starts a group. A Mysql that is created with one member
 * runs without Group Replication until it is first scaled up (docs/adr/0029).
 */

import { conditionOf } from '../../api/mysql.ts';
import { canClone } from '../../mysql/dialect-for-version.ts';
import { isFollowerGroup } from '../../mysql/group/follower-group-uuids.ts';
import { incompatibleTables } from '../../mysql/report/incompatible-tables.ts';
import { hasOwnScripts } from '../desired/pod-template.ts';
import type { Facts } from '../facts/facts.ts';
import type { RespondingMember } from '../facts/member-view.ts';
import { failingAgents } from '../features/agent/decide-agent-failing-state.ts';
import { withPoolerAnnouncement } from '../features/pooler/decide-setup-and-switchover-announcement.ts';
import { startingToSleep } from '../features/sleep/decide.ts';
import { healthy } from './healthy.ts';
import type { Conclusion, Rule } from './rule-types.ts';
import {
  abandoningOnReadOnlyTimeout,
  backingOff,
  hasAppliedAll,
  nextAttempt,
} from './standalone-to-group-retries.ts';
import { unreadySidecars } from './unready-sidecars.ts';
import { unsafe } from './unsafe-settings.ts';

export function startsStandalone(facts: Facts, bootstrapMember: RespondingMember): boolean {
  const { ordinal, report, pod } = bootstrapMember;
  const { bootstrapRecord, size, replicas } = facts;
  if (ordinal !== 0 || !hasAppliedAll(bootstrapMember)) return false;
  if (isFollowerGroup(facts.observed.access?.groupName)) return false;
  if (bootstrapRecord) return bootstrapRecord.standalone === true;
  return size === 1 && replicas === 1 && canClone(report.version) && hasOwnScripts(pod?.spec);
}

/**
 * True if a standalone member was made read-only in order to start its group, or is returning to standalone
 * mode after that. This planned pause is not reported as an outage.
 */
export const isStartingReplication = ({ bootstrapRecord, size, replicas, observed }: Facts): boolean =>
  bootstrapRecord !== undefined &&
  (bootstrapRecord.growth !== undefined ||
    (replicas === 1 && size > 1 !== (bootstrapRecord.standalone === true))) &&
  conditionOf(observed.mysql.status, 'Ready')?.reason === 'ScalingUp';

/**
 * Handles a standalone member, and converts it to a group when spec.size exceeds 1. The status first records
 * that the next start bootstraps a group. Then the member stops serving, and the rules in full-outage.ts
 * bootstrap it. The conversion can be abandoned until the group runs (`revertingToStandalone`).
 */
export const convertingStandaloneToGroup: Rule = (facts) => {
  const { primary, bootstrapRecord, size } = facts;
  if (!facts.standalone || !primary?.member || !bootstrapRecord) return undefined;
  const staying =
    size > 1
      ? (failingAgents(facts) ?? obstacle(facts) ?? backingOff(facts))
      : (unreadySidecars(facts) ??
        unsafe(facts) ??
        failingAgents(facts) ??
        (bootstrapRecord.standalone ? startingToSleep(facts) : undefined) ??
        healthy(facts));
  const { standalone, growth, ...rest } = bootstrapRecord;
  if (staying) {
    const kept = size > 1 && growth ? { growth } : {};
    const isRecorded = standalone && kept.growth === growth;
    return isRecorded ? staying : { ...staying, bootstrap: { ...rest, ...kept, standalone: true } };
  }
  const starting = {
    state: 'ScalingUp',
    message: `Starting Group Replication on ${primary.name}.`,
    transitional: true,
  } as const;
  if (standalone) return { ...starting, bootstrap: { ...rest, growth: nextAttempt(facts) } };
  return (
    abandoningOnReadOnlyTimeout(facts) ?? {
      ...starting,
      actions: [
        {
          do: 'leave',
          member: { ...withPoolerAnnouncement(facts, primary.member), isGrowingIntoGroup: true },
        },
      ],
    }
  );
};

function obstacle({ primary }: Facts): Conclusion | undefined {
  const tables = incompatibleTables(primary?.report);
  if (tables?.count === 0) return undefined;
  return {
    state: 'ScalingUp',
    message: tables
      ? `${primary?.name} keeps serving alone, because a group would refuse writes to these tables: ${tables.text}. Give each a primary key and ENGINE=InnoDB, or set spec.size back to 1.`
      : `Checking the tables of ${primary?.name} for Group Replication.`,
    transitional: !tables,
  };
}
