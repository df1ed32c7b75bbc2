/** An application: it connects through the primary Service, writes one row, and remembers the rows that were acknowledged. */
import { groupName } from '../../../src/controller/desired/credentials-secret.ts';
import { DB } from '../scenarios/workloads.ts';
import type { World } from '../scenarios/world.ts';
import { clockTime, mysqlIn } from './site.ts';

export interface Write {
  /** Its identity. A GTID is none: after a loss or a restore, it is given to another write. */
  readonly row: string;
  readonly at: number;
}

export class Client {
  /** It makes no connection, so that the Mysql can sleep. */
  isIdle = false;
  /** The acknowledged writes whose loss nobody has accepted, oldest first. The array is replaced at each change. */
  owed: readonly Write[] = [];
  /** The first of the visits that have failed since the last one that was served. */
  failingSince: number | undefined;
  /** Called at each visit: it uses a follower's source too. */
  alsoVisits = (): void => undefined;
  /** False: the Mysql is a follower, and only serves reads. */
  expectsWrites = (): boolean => true;
  readonly #world: World;
  #rows = 0;
  #isWaiting = false;

  constructor(world: World) {
    this.#world = world;
  }

  visit(): void {
    if (this.isIdle || this.#isWaiting) return;
    this.alsoVisits();
    const world = this.#world;
    const began = world.time.now;
    this.#isWaiting = true;
    world.cluster.clients.connect(DB, 'app', ({ server, close }) => {
      this.#isWaiting = false;
      this.#rows += 1;
      const row = `row-${this.#rows}`;
      const isAcknowledged =
        server && world.cluster.model.write(server, groupName(DB.namespace, DB.name), row);
      close();
      if (isAcknowledged) {
        world.trace(`client: ${server.pod} has ${row}`);
        this.owed = [...this.owed, { row, at: world.time.now }];
      }
      const isServed = isAcknowledged || (server && (mysqlIn(world)?.spec.readOnly || !this.expectsWrites()));
      this.failingSince = isServed ? undefined : (this.failingSince ?? began);
    });
  }

  /** The user accepts the loss of all other writes. */
  keepOnly(isKept: (write: Write) => boolean): void {
    const lost = this.owed.filter((write) => !isKept(write));
    if (lost.length > 0) this.#world.trace(`client: gives up ${inWords(lost)}`);
    this.owed = this.owed.filter(isKept);
  }
}

/** `writes` must not be empty. */
export const inWords = (writes: readonly Write[]): string =>
  `${writes.length} acknowledged writes, the first ${writes[0]?.row} of ${clockTime(writes[0]?.at ?? 0)}`;
