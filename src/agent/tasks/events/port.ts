/** What the agent asks of servers about their scheduled events. */

/** Names an event as it is now: it is another after every ALTER EVENT (src/mysql/events.ts). */
export type Fingerprint = string;

export interface EventsPort {
  /** Whether the server has the backup lock, without which an event cannot be altered safely. */
  isSupported(): boolean;
  /** It reads every event. */
  summary(): Promise<EventSummary>;
  hasEnabled(): Promise<boolean>;
  /** On this member. Without those that were altered in this second, which could still be disabled and keep their fingerprint. */
  enabled(signal: AbortSignal): Promise<readonly Fingerprint[]>;
  /** For a member that is the primary itself. */
  own(signal: AbortSignal): PrimaryEvents;
  /** Undefined: the group has no primary that supports this. */
  primary(signal: AbortSignal): Promise<PrimaryEvents | undefined>;
}

export interface EventSummary {
  readonly count: number;
  /** Changes with each fingerprint and status, and with what `enabled` returns. */
  readonly checksum: string;
  readonly isReadOnly: boolean;
}

export interface PrimaryEvents {
  hasRecord(): Promise<boolean>;
  createRecord(): Promise<void>;
  /** Adds the enabled events and removes what matches no event. Resolves with those that are recorded but not enabled. */
  updateRecord(): Promise<readonly Fingerprint[]>;
  find(fingerprint: Fingerprint): Promise<ScheduledEvent | undefined>;
  /** Changes its status and nothing else. Rejects when the event has changed since it was found. */
  alter(event: ScheduledEvent, action: 'ENABLE' | 'DISABLE'): Promise<'altered' | 'unspellable'>;
}

export interface ScheduledEvent {
  readonly fingerprint: Fingerprint;
  /** With its schema, quoted for a log. */
  readonly name: string;
  /** `replicated`: stored by replication, which keeps no difference between the other two. */
  readonly status: 'enabled' | 'disabled' | 'replicated';
  /** Its one time, or its end, has passed. */
  readonly isOver: boolean;
  readonly charset: string;
  readonly collation: string;
}
