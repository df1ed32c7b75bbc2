/** Lets the agent find evidence of unlogged writes on a simulated server, and compare the members' tables. */

import type { EvidencePort } from '../../../../agent/tasks/unlogged/collect-evidence.ts';
import type { MemberComparisonPort } from '../../../../agent/tasks/unlogged/compare-member-data.ts';
import { formatGtidSet } from '../../../../mysql/gtid.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { connected } from './member-status-session.ts';

export const evidencePort = (pod: AgentPod): EvidencePort => ({
  memoryTables: async () => [],
  statementCount: () => String(pod.server.logSwitches),
  async scan() {
    const { unloggedEvidence, starts } = connected(pod);
    return {
      ...unloggedEvidence,
      start: String(starts),
      hasOwnSpelling: true,
      isCounting: true,
      reservedAt: '0',
    };
  },
  loadMarks: async () => pod.server.volume.marks ?? {},
  async saveMarks(marks) {
    pod.server.volume.marks = marks;
    pod.acted();
  },
});

export const comparingPort = (pod: AgentPod): MemberComparisonPort => ({
  self: () => pod.server.pod,
  request: () => pod.config('member-comparison'),
  executed: async () => formatGtidSet(connected(pod).volume.executed),
  async compare(uuids) {
    const { view } = connected(pod);
    const online =
      view?.members.filter(({ state, isReachableInGroup }) => state === 'ONLINE' && isReachableInGroup) ?? [];
    const [original, ...copies] = uuids.flatMap((uuid) =>
      online.filter(({ volume }) => volume.uuid === uuid),
    );
    pod.acted();
    if (!original || original !== view?.primary || copies.length + 1 < uuids.length)
      throw new Error('the members have changed');
    const own = original.volume.unloggedTables ?? [];
    const different = copies.flatMap(({ volume: { uuid, unloggedTables = [] } }) => {
      const tables = [...new Set(own).symmetricDifference(new Set(unloggedTables))];
      return tables.length > 0 ? [{ uuid, count: tables.length, tables }] : [];
    });
    return { different };
  },
});
