/**
 * Determines whether the members have the same table definitions. A difference stays in the status until it
 * is disproved, because a restart or new DDL only hides it.
 */

import type { MysqlStatus } from '../../api/mysql.ts';
import { parsePodName } from '../../api/object-names-labels-and-ports.ts';
import type { SuccessfulReport } from '../../mysql/members-interface.ts';
import {
  provablyDiffer,
  type TableDigest,
  tableDigest,
} from '../../mysql/report/table-definitions-digest.ts';
import { isResponding, type MemberView, type RespondingMember } from './member-view.ts';

type Entry = NonNullable<MysqlStatus['differingTables']>[number];
type Scanned = TableDigest & { readonly memberView: RespondingMember };

export interface TableDefinitionFacts {
  /**
   * The value for `status.differingTables`: a digest of each member's table definitions. Undefined unless
   * they were found to differ.
   */
  readonly record: MysqlStatus['differingTables'];
  /** The members whose tables differed from the primary's in the recorded comparison. */
  readonly differing: readonly MemberView[];
  /**
   * True if the digests of the members' table definitions differ, but replica lag may explain it. The
   * reconciler then requeues, because no event signals that the members have caught up.
   */
  readonly isUndecided: boolean;
}

interface Input {
  readonly members: readonly MemberView[];
  readonly primary: MemberView | undefined;
  readonly status: MysqlStatus | undefined;
  /** The number of members, or the number before the stop if the cluster is hibernated. */
  readonly size: number;
}

export function tableDefinitionFactsOf({ members, primary, status, size }: Input): TableDefinitionFacts {
  const scanned = members.filter(isResponding).flatMap((view): Scanned[] => {
    const digest = view.steady && tableDigest(view.report);
    return digest ? [{ ...digest, memberView: view }] : [];
  });
  const reference = scanned.find(({ memberView: view }) => view === primary) ?? scanned[0];
  const compared = scanned.filter(
    (one) => one.digest === reference?.digest || provablyDiffer(one, reference),
  );
  const before = (status?.differingTables ?? []).filter(
    (entry) => (parsePodName(entry.name)?.ordinal ?? size) < size && !isDataCopyReplaced(entry, members),
  );
  const isSuperseded = before.every(({ name }) =>
    compared.some(({ memberView: view }) => view.name === name),
  );
  const entries = isSuperseded || areAlike(before) ? entriesOf(compared) : before;
  const record = areAlike(entries) ? undefined : entries;
  const digestOf = (member: MemberView | undefined) =>
    record?.find(({ name }) => name === member?.name)?.digest;
  return {
    record,
    differing: members.filter((member) => digestOf(member) && digestOf(member) !== digestOf(primary)),
    isUndecided: compared.length < scanned.length,
  };
}

const areAlike = (all: readonly ({ readonly digest: string } | undefined)[]): boolean =>
  all.every((one) => one?.digest === all[0]?.digest);

type Copy = Pick<Entry, 'uuid' | 'clonedAt'>;

/** Identifies a member's copy of the data by its server UUID and the time of its last clone. */
export const dataCopyIdOf = ({ uuid, clonedAt }: SuccessfulReport): Copy => ({
  uuid,
  ...(clonedAt ? { clonedAt: Math.floor(clonedAt) } : {}),
});

/** True if a new volume or a clone has replaced the recorded copy of the member's data. */
export function isDataCopyReplaced(
  { name, uuid, clonedAt = 0 }: Copy & Pick<Entry, 'name'>,
  members: readonly MemberView[],
): boolean {
  const report = members.find((member) => member.name === name)?.report;
  return report !== undefined && (report.uuid !== uuid || Math.floor(report.clonedAt ?? 0) > clonedAt);
}

const MAX_DATABASES = 3;

function entriesOf(compared: readonly Scanned[]): Entry[] {
  const listed = compared.every(({ databases }) => databases) ? compared : [];
  const affected = [...new Set(listed.flatMap(({ databases }) => [...(databases?.keys() ?? [])]))]
    .filter((name) => !areAlike(listed.map(({ databases }) => databases?.get(name))))
    .sort();
  const more = affected.length > MAX_DATABASES ? ', …' : '';
  return compared.map(({ memberView: { name, report }, digest, count, databases }) => ({
    name,
    digest,
    tables:
      affected
        .slice(0, MAX_DATABASES)
        .map((database) => `${databases?.get(database)?.count ?? 0} in ${database}`)
        .join(', ') + more || `${count} in total`,
    ...dataCopyIdOf(report),
  }));
}
