/** What replication does not bring from the source: its accounts, its settings, and which of its events run. */
import type { FollowSettings } from '../../../mysql/config/follow-settings.ts';
import type { Difference } from '../../../mysql/protocol/difference.ts';
import { MAX_DIFFERING_ACCOUNTS } from '../../../mysql/protocol/follow.ts';
import { differingAccounts } from '../../../mysql/source/accounts.ts';
import { planEvents, schedules } from '../../../mysql/source/events.ts';
import { differingSettings } from '../../../mysql/source/settings.ts';
import { messageOf } from '../../../util/message-of.ts';
import { type Context, Disconnected, type Remembered } from '../task.ts';
import type { Connection, FollowPort, Source, SourceSetup } from './port.ts';

/** In units of `repeat`: a minute. */
const READ_EVERY = 6;

export class SourceDetails {
  /** The first few, as of the last reading that has succeeded. */
  differingAccounts: readonly string[];
  /** As of the last reading. Undefined before the first one, and after one that has failed. */
  differences: readonly Difference[] | undefined;
  readonly #context: Context;
  readonly #port: FollowPort;
  /** Once a cutover has removed the source's channel, a later agent could not tell. */
  readonly #wasReplica: Remembered<boolean>;
  #dueAt = 0;
  #mode: FollowSettings['mode'] | undefined;
  #wasScheduling = false;
  #wasWritable = false;
  #failure = '';

  constructor(context: Context, port: FollowPort, differing: readonly string[]) {
    this.#context = context;
    this.#port = port;
    this.#wasReplica = context.remembered('follow-source-replica');
    this.differingAccounts = differing;
  }

  /** For a member that no longer reads its source. */
  forget(): void {
    this.#wasReplica.set(undefined);
  }

  async readIfDue(connection: Connection, mode: FollowSettings['mode'], source: Source): Promise<void> {
    const { clock, repeat } = this.#context;
    // a replica that has taken over may be made read-only again within the minute, and would still count as a replica
    const isWritable = !source.isReadOnly && !source.isReplica;
    const hasTakenOver = isWritable && !this.#wasWritable && this.#wasReplica.get();
    this.#wasWritable = isWritable;
    if (clock.now() < this.#dueAt && mode === this.#mode && !hasTakenOver) return;
    [this.#dueAt, this.#mode] = [clock.now() + READ_EVERY * repeat, mode];
    await this.read(connection);
  }

  /** It does not reject: a full volume must not keep the channel from being checked. */
  async read(connection: Connection): Promise<void> {
    try {
      this.differences = await this.#compare(connection);
      this.#failure = '';
    } catch (error) {
      this.differences = undefined;
      const failure = messageOf(error);
      if (error instanceof Disconnected || failure === this.#failure) return;
      this.#failure = failure;
      this.#context.log(`the accounts, settings and events of the source were not compared: ${failure}`);
    }
  }

  async #compare(connection: Connection): Promise<Difference[]> {
    const { source, member } = this.#port;
    const [theirs, ours] = [await source.setup(connection), await member.setup()];
    const resolvesNames = theirs.settings.get('skip_name_resolve') !== 'ON';
    const accounts = differingAccounts(theirs.accounts, ours.accounts, resolvesNames);
    this.differingAccounts = accounts.slice(0, MAX_DIFFERING_ACCOUNTS).map(({ name }) => name);
    const isOfReplica = isReplica(theirs, this.#wasReplica.get());
    this.#wasReplica.set(isOfReplica);
    const events = planEvents(theirs.events, {
      theirs: theirs.settings,
      ours: ours.settings,
      isReplica: isOfReplica,
    });
    const hasJustStopped = this.#wasScheduling && !schedules(theirs.settings);
    this.#wasScheduling = schedules(theirs.settings);
    // a Mysql stops its scheduler seconds before its pod ends, and that must not be the last word of a source that is lost
    if (hasJustStopped && this.#mode === 'follow')
      this.#dueAt = this.#context.clock.now() + this.#context.repeat;
    else await member.saveSourceEvents(events.toEnable);
    return [...differingSettings(theirs.settings, ours.settings), ...events.differences, ...accounts];
  }
}

/** A cutover makes any source read-only, and stops or removes a replica's channel. So what it was before that counts. */
const isReplica = ({ channel, isReadOnly }: SourceSetup, wasReplica: boolean | undefined): boolean =>
  channel === 'running' || (isReadOnly && (wasReplica ?? channel === 'stopped'));
