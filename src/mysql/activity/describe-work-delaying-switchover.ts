/** Defines the work of sessions that can delay a switchover or a fence, and describes it in messages. */

/**
 * A session's ongoing work, which a planned change such as a switchover would have to wait for or interrupt.
 */
export interface Activity {
  /** The session's processlist id, as KILL takes it. */
  readonly id: number;
  readonly user: string;
  /**
   * The kind of work. `lock` is LOCK TABLES, FLUSH TABLES WITH READ LOCK, or another lock that outlasts its
   * statement. `backlog` means that the group's applier lags.
   */
  readonly kind: 'ddl' | 'lock' | 'transaction' | 'statement' | 'backlog';
  /**
   * The type of the running statement, such as `ALTER TABLE`. The text is left out, because it may hold
   * secrets.
   */
  readonly statement?: string;
  /**
   * How long the work has been going on. A lock may be older than this, because the server does not record
   * its age.
   */
  readonly seconds: number;
  /** True for a session of one of the operator's programs, and for a replication thread. */
  readonly isOwn: boolean;
  /**
   * True if SET GLOBAL read_only would wait for this session, while all other writers queue behind the SET.
   */
  readonly blocksReadOnly: boolean;
  /** The ids of the DDL sessions and appliers that wait for a lock of this session. */
  readonly blocks?: readonly number[];
}

const MAX_NAMED = 3;

/** Describes the oldest activities for a message, and counts the rest. */
export function describeActivities(all: readonly Activity[]): string {
  const named = all.toSorted((one, other) => other.seconds - one.seconds).slice(0, MAX_NAMED);
  // Order sessions of about the same age by id, so that the text is stable.
  named.sort((one, other) =>
    roughDuration(one.seconds) === roughDuration(other.seconds)
      ? one.id - other.id
      : other.seconds - one.seconds,
  );
  const more = all.length > named.length ? [`${all.length - named.length} more`] : [];
  return [...new Set(named.map(describe)), ...more].join('; ');
}

function describe({ id, user, kind, statement, seconds }: Activity): string {
  const session = `of ${user} (session ${id}, ${roughDuration(seconds)})`;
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
      return `its applier (${roughDuration(seconds)} behind)`;
  }
}

/** Formats a duration coarsely, so that a status that shows it does not change every second. */
function roughDuration(seconds: number): string {
  if (seconds < 10) return 'under 10 s';
  return seconds < 60 ? `${Math.floor(seconds / 10) * 10} s` : `${Math.floor(seconds / 60)} min`;
}
