/**
 * Simulates distributed recovery, in which a joining server gets the group's data from binary logs or by a
 * clone.
 */
import { dialectFor } from '../../../mysql/dialect-for-version.ts';
import { NO_DONOR } from '../../../mysql/group/start-diagnosis.ts';
import { count, EMPTY, isEmpty, subtract } from '../../../mysql/gtid.ts';
import { seriesOf } from '../../../mysql/upgrade-paths.ts';
import type { VirtualTime } from '../time/virtual-time.ts';
import { isDonor, receiveFrom, type Views } from './group-views.ts';
import type { Server } from './server.ts';
import type { SimulatedDelays } from './simulated-delays.ts';

export interface RecoveryOptions {
  readonly time: VirtualTime;
  readonly times: SimulatedDelays;
  readonly views: Views;
  /** A joining server clones if it lacks more than this number of transactions. */
  readonly cloneThreshold: number;
  readonly changed: (server: Server) => void;
  /** Restarts mysqld within its pod. */
  readonly restart: (server: Server) => void;
}

const DONOR_IS_BUSY = 'clone failed: Too many concurrent clone operations. Maximum allowed - 1.';

export class DistributedRecovery {
  readonly #options: RecoveryOptions;
  /**
   * The latest clone recipient of each donor. `life` is the recipient's generation counter at the start of
   * the clone. If the counter has changed, the recipient has restarted or left the group, so that clone is
   * over.
   */
  readonly #recipients = new WeakMap<Server, { readonly server: Server; readonly life: number }>();

  constructor(options: RecoveryOptions) {
    this.#options = options;
  }

  /**
   * Begins the recovery of a server that the group of `donor` has just admitted. The server can clone only
   * from a member of the same MySQL release series.
   */
  recover(server: Server, donor: Server): void {
    if (server.volume.unappliable) return this.#options.views.failApplier(server, server.volume.unappliable);
    const missing = subtract(donor.transactions, server.transactions);
    const purged = subtract(donor.volume.purged, server.transactions);
    const sources = [donor, ...(donor.view?.members ?? [])].filter(
      (one) =>
        isDonor(one) &&
        dialectFor(server.version).clone &&
        seriesOf(one.version) === seriesOf(server.version),
    );
    const source = sources.find((one) => !this.#isBusy(one)) ?? sources[0];
    if (isEmpty(purged) && (!source || count(missing) <= this.#options.cloneThreshold))
      this.#recoverFromLogs(server);
    else if (source) this.clone(server, source);
    else if (dialectFor(server.version).clone) this.#options.views.fail(server, NO_DONOR);
    else this.#options.views.fail(server, 'needs transactions that no member has in its binary log any more');
  }

  /**
   * Drops the server's data and clones the donor's. Afterwards the server restarts, and stays OFFLINE until
   * it is told to join.
   */
  clone(server: Server, donor: Server): void {
    const { time, times, views, changed, restart } = this.#options;
    if (this.#isBusy(donor)) return views.fail(server, DONOR_IS_BUSY);
    this.#recipients.set(donor, { server, life: server.life });
    server.cloning = true;
    const { starts } = donor;
    server.volume.halfCloned = true;
    server.volume.executed = EMPTY;
    changed(server);
    server.whileItLives(time, times.clone, () => {
      views.depart(server);
      const hasRunThroughout = donor.process === 'running' && donor.starts === starts;
      if (!hasRunThroughout || donor.hangs || donor.partitioned !== server.partitioned)
        return views.fail(server, 'the donor went away during the clone');
      server.volume.executed = donor.transactions;
      server.volume.received = donor.transactions;
      server.volume.purged = donor.transactions;
      server.volume.halfCloned = false;
      delete server.volume.unappliable;
      Object.assign(server.volume, { closedLogs: [], openLog: 1 });
      if (donor.volume.rows || server.volume.rows) server.volume.rows = donor.volume.rows ?? {};
      if (donor.volume.unloggedTables || server.volume.unloggedTables)
        server.volume.unloggedTables = donor.volume.unloggedTables ?? [];
      server.clonedAt = time.now;
      server.resetGroupState();
      restart(server);
    });
  }

  #isBusy(donor: Server): boolean {
    const recipient = this.#recipients.get(donor);
    return recipient?.server.cloning === true && recipient.server.life === recipient.life;
  }

  #recoverFromLogs(server: Server): void {
    const { time, times, views, changed } = this.#options;
    server.whileItLives(time, times.recover, () => {
      const donor =
        server.isReachableInGroup && server.view?.members.find((one) => one !== server && isDonor(one));
      if (!donor) return views.fail(server, 'found no member to recover from');
      receiveFrom(donor, server);
      server.state = 'ONLINE';
      server.refusals = 0;
      changed(server);
    });
  }
}
