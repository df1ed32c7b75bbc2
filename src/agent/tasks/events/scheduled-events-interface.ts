/**
 * Defines the operations on scheduled events that the agent needs from its own server and from the primary.
 */

/**
 * Identifies one version of a scheduled event. It changes with every ALTER EVENT
 * (src/mysql/enabled-events-table-sql.ts).
 */
export type Fingerprint = string;

export interface EventsPort {
  /** Returns true if the server supports the backup lock, without which an event cannot be altered safely. */
  isSupported(): boolean;
  /**
   * Returns the count and a checksum of this member's events. The query reads every event, so its cost grows
   * with their number.
   */
  summary(): Promise<EventSummary>;
  hasEnabled(): Promise<boolean>;
  /**
   * Returns the fingerprints (version ids) of the scheduled events that are enabled on this member. It omits
   * events altered in the current second, because another ALTER in that second could disable one without
   * changing its fingerprint.
   */
  enabled(signal: AbortSignal): Promise<readonly Fingerprint[]>;
  /** Returns access to this member's own events, for use while it is the primary. */
  own(signal: AbortSignal): PrimaryEvents;
  /**
   * Returns access to the primary's events from a secondary, or undefined if the group has no primary of a
   * supported version.
   */
  primary(signal: AbortSignal): Promise<PrimaryEvents | undefined>;
}

export interface EventSummary {
  readonly count: number;
  /**
   * A checksum of this member's scheduled events. It changes when an event is created, altered or dropped,
   * and again a second after an enabled one was altered, when `EventsPort.enabled` begins to list it.
   */
  readonly checksum: string;
  readonly isReadOnly: boolean;
}

export interface PrimaryEvents {
  hasRecord(): Promise<boolean>;
  createRecord(): Promise<void>;
  /**
   * Adds the enabled events to the table that records them, and deletes rows that match no event. Returns the
   * events that are recorded but not enabled.
   */
  updateRecord(): Promise<readonly Fingerprint[]>;
  find(fingerprint: Fingerprint): Promise<ScheduledEvent | undefined>;
  /** Changes only the event's status. Rejects if the event has changed since `find` returned it. */
  alter(event: ScheduledEvent, action: 'ENABLE' | 'DISABLE'): Promise<'altered' | 'unspellable'>;
}

export interface ScheduledEvent {
  readonly fingerprint: Fingerprint;
  /** The event's name with its schema, quoted for logging. */
  readonly name: string;
  /**
   * The event's status. `replicated` means that it arrived by replication, which does not preserve whether it
   * was enabled or disabled.
   */
  readonly status: 'enabled' | 'disabled' | 'replicated';
  /** True if the event's one-time execution or the end of its schedule is in the past. */
  readonly isOver: boolean;
  readonly charset: string;
  readonly collation: string;
}
