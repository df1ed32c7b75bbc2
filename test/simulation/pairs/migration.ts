/**
 * Simulates a migration, in which the Mysql is created as a follower of an external server. The client also
 * writes to that source, for as long as it accepts writes.
 */
import { ANNOTATION, LOST_SOURCE } from '../../../src/api/object-names-labels-and-ports.ts';
import type { ExternalSource, Server } from '../../../src/dev/fakes/mysql/index.ts';
import { hasPromotion, isFollowerGroup } from '../../../src/mysql/group/follower-group-uuids.ts';
import { inWords, type Write } from './client.ts';
import { Broken, type Run } from './run.ts';
import { clockTime, conditionIn, mysqlIn, SECOND, serversIn, statusInWords } from './site.ts';

export const FOLLOW = { host: 'old.example.com', credentialsSecret: 'old' };

/**
 * How long the Ready reason may remain Following after the follower's replication has stopped. It allows for
 * the 20 s that the agent waits before reporting a problem, and for delays of the simulated agent.
 */
const LONGEST_UNREPORTED = 75 * SECOND;

const migrations = new WeakMap<Run, Migration>();

/** Holds a follower's simulated source, acts as the migrating user, and checks the follower's invariants. */
export class Migration {
  readonly source: ExternalSource;
  readonly #run: Run;
  /**
   * The writes that the source has acknowledged, but that have not yet reached the follower's primary. Once
   * replicated, a write moves to `client.owed`, the writes that the Mysql must not lose.
   */
  #pending: readonly Write[] = [];
  #rows = 0;
  #isPromoted = false;
  #isLossAccepted = false;
  /** The time of the first step at which the status was wrongly Following, or undefined while it is right. */
  #wrongSince: number | undefined;

  /** Returns the run's Migration, creating it on first use, so that both features of a scenario share it. */
  static of(run: Run): Migration {
    const migration = migrations.get(run) ?? new Migration(run);
    migrations.set(run, migration);
    return migration;
  }

  private constructor(run: Run) {
    this.#run = run;
    this.source = run.world.cluster.model.channels.addSource(FOLLOW.host);
    run.client.alsoVisits = () => this.#write();
    run.client.expectsWrites = () => this.#isPromoted || !run.spec.follow;
    run.reactions.add(() => this.#step());
  }

  get isPromoted(): boolean {
    return this.#isPromoted;
  }

  acceptLoss(): void {
    this.#isLossAccepted = true;
    // Keep setting the accept-data-loss annotation until the follower is promoted, because the scenario may
    // delete and recreate the Mysql. Wait for a status first: until then, a recreated Mysql ignores an
    // annotation value that was used before.
    this.#run.reactions.add(() => {
      const mysql = mysqlIn(this.#run.world);
      if (!mysql?.status?.conditions) return;
      if (mysql.spec.follow && !this.#isPromoted && !mysql.metadata.annotations?.[ANNOTATION.acceptDataLoss])
        this.#run.annotate(ANNOTATION.acceptDataLoss, LOST_SOURCE);
    });
  }

  #write(): void {
    this.#rows += 1;
    const write = { row: `source-${this.#rows}`, at: this.#run.world.time.now };
    if (this.source.write(write.row)) this.#pending = [...this.#pending, write];
  }

  #step(): void {
    const run = this.#run;
    const { world } = run;
    // There is nothing to check without spec.follow, as after a restore from a follower's backup.
    if (!run.spec.follow) return;
    const primaries = serversIn(world).filter((one) => one.believesWritable && one.hasMajority);
    const primary = primaries.find(({ partitioned }) => !partitioned);
    if (primary) this.#noteReplicated(primary);
    const broken =
      primaries.map((one) => this.#brokenOn(one)).find(Boolean) ?? this.#wronglyFollowing(primary);
    if (broken) throw new Broken(`${clockTime(world.time.now)}: ${broken}`);
    if (/To start with their data, remove spec.follow/.test(conditionIn(world, 'Ready')?.message ?? '')) {
      run.act('spec.follow is removed');
      run.change({ follow: null });
    }
  }

  #noteReplicated(primary: Server): void {
    if (this.#pending.length === 0) return;
    const { client, world } = this.#run;
    const rows = new Set(primary.rows);
    const arrived = this.#pending.filter(({ row }) => rows.has(row));
    if (arrived.length === 0) return;
    client.owed = [...client.owed, ...arrived.map(({ row }) => ({ row, at: world.time.now }))];
    this.#pending = this.#pending.filter(({ row }) => !rows.has(row));
  }

  #brokenOn(primary: Server): string | undefined {
    const group = mysqlIn(this.#run.world)?.status?.groupName ?? '';
    if (!this.#isPromoted && isFollowerGroup(group) && hasPromotion(primary.volume.executed, group)) {
      this.#isPromoted = true;
      const rows = new Set(primary.rows);
      // The promoted primary needs every row of the source, including rows that only a lost member had
      // replicated.
      const lost = Object.values(this.source.rows).filter((row) => !rows.has(row));
      if (lost.length > 0 && !this.#isLossAccepted)
        return `${primary.pod} is promoted without ${lost.join()}`;
    }
    if (!this.#isPromoted)
      return primary.isReadOnly ? undefined : `${primary.pod} takes writes before its promotion`;
    return this.#pending.length > 0 && !this.#isLossAccepted
      ? `${primary.pod} is promoted, and lacks the source's ${inWords(this.#pending)}`
      : undefined;
  }

  #wronglyFollowing(primary: Server | undefined): string | undefined {
    const { world } = this.#run;
    const channel = primary && world.cluster.model.channels.of(primary);
    const isRight =
      conditionIn(world, 'Ready')?.reason !== 'Following' || (channel?.isReceiving && channel.isApplying);
    this.#wrongSince = isRight ? undefined : (this.#wrongSince ?? world.time.now);
    return this.#wrongSince !== undefined && world.time.now - this.#wrongSince > LONGEST_UNREPORTED
      ? `no channel has run since ${clockTime(this.#wrongSince)}, but ${statusInWords(world, 'Ready')}`
      : undefined;
  }
}
