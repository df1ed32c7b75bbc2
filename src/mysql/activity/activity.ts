/** What a session does that a planned change would wait for, or cut short. */
export interface Activity {
  /** As KILL takes it. */
  readonly id: number;
  readonly user: string;
  /**
   * - lock: LOCK TABLES, FLUSH TABLES WITH READ LOCK, or another lock that outlasts its statement
   * - backlog: the group's applier is behind
   */
  readonly kind: 'ddl' | 'lock' | 'transaction' | 'statement' | 'backlog';
  /** The type of its running statement, such as `ALTER TABLE`. Never its text, which may hold secrets. */
  readonly statement?: string;
  /** Its age. The server does not tell that of a lock, which may be older. */
  readonly seconds: number;
  /** A session of the operator or the agent, or a thread of replication. */
  readonly isOwn: boolean;
  /** SET GLOBAL read_only waits for it, and all other writers behind that. */
  readonly blocksReadOnly: boolean;
  /** The ids of the DDL sessions and appliers that wait for one of its locks. */
  readonly blocks?: readonly number[];
}

const MOST_NAMED = 3;

/** For a person: the oldest ones. */
export function describeActivities(all: readonly Activity[]): string {
  const named = all.toSorted((one, other) => other.seconds - one.seconds).slice(0, MOST_NAMED);
  // sessions that overtake each other must not change the text
  named.sort((one, other) =>
    roughly(one.seconds) === roughly(other.seconds) ? one.id - other.id : other.seconds - one.seconds,
  );
  const more = all.length > named.length ? [`${all.length - named.length} more`] : [];
  return [...new Set(named.map(describe)), ...more].join('; ');
}

function describe({ id, user, kind, statement, seconds }: Activity): string {
  const session = `of ${user} (session ${id}, ${roughly(seconds)})`;
  switch (kind) {
    case 'ddl':
      return `${statement ?? 'DDL'} ${session}`;
    case 'statement':
      return `${statement ?? 'a statement'} ${session}`;
    case 'transaction':
      return statement ? `a transaction in ${statement} ${session}` : `an idle transaction ${session}`;
    case 'lock':
      return `table locks ${session}`;
    case 'backlog':
      return `its applier (${roughly(seconds)} behind)`;
  }
}

/** So that the status is not written each second. */
function roughly(seconds: number): string {
  if (seconds < 10) return 'under 10 s';
  return seconds < 60 ? `${Math.floor(seconds / 10) * 10} s` : `${Math.floor(seconds / 60)} min`;
}
