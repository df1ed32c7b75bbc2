/**
 * Simulates the membership views of Group Replication. Members that agree hold the same view, and each change
 * of membership creates a new one. A silent member becomes UNREACHABLE, and the majority then expels it.
 * Without a majority, the view stays unchanged until the survivors time out.
 */

import { compareVersions } from '../../../mysql/dialect-for-version.ts';
import { describeApplierError } from '../../../mysql/group/applier-error.ts';
import type { ApplierError } from '../../../mysql/members-interface.ts';
import type { VirtualTime } from '../time/virtual-time.ts';
import type { Server, View } from './server.ts';
import type { SimulatedDelays } from './simulated-delays.ts';

export interface ViewsOptions {
  readonly time: VirtualTime;
  readonly times: SimulatedDelays;
  /** Called for every server that changed or sees another state of the group. */
  readonly changed: (server: Server) => void;
}

export class Views {
  readonly #time: VirtualTime;
  readonly #times: SimulatedDelays;
  readonly #changed: (server: Server) => void;
  #groups = 0;
  #views = 0;

  constructor({ time, times, changed }: ViewsOptions) {
    this.#time = time;
    this.#times = times;
    this.#changed = changed;
  }

  /** Starts a new group with this server as its only member. */
  bootstrap(server: Server, standalone: boolean): void {
    server.trouble = '';
    server.state = 'ONLINE';
    server.refusals = 0;
    server.silentSince = undefined;
    this.#groups += 1;
    server.view = { id: `group${this.#groups}:0`, members: [server], primary: server };
    this.#install([server], server);
    server.view.standalone = standalone;
  }

  /** Adds the server to the group, in state RECOVERING. */
  admit(view: View, server: Server): void {
    server.trouble = '';
    server.state = 'RECOVERING';
    server.silentSince = undefined;
    server.view = view;
    this.#install([...view.members, server], view.primary);
  }

  /**
   * Removes the server from its group gracefully. A group without a majority cannot agree on a new view, so
   * it keeps listing the server and sees it become UNREACHABLE.
   */
  depart(server: Server): void {
    const { view } = server;
    if (!view) return;
    const agreed = server.hasMajority;
    server.view = undefined;
    // A member that has stopped responding stays in the membership list until it is expelled, even if it has
    // since restarted and forgotten the group.
    const rest = view.members.filter(
      (member) => member !== server && (member.view === view || member.silentSince !== undefined),
    );
    if (agreed && rest.length > 0) this.#install(rest, view.primary);
    else this.fellSilent(server, view);
  }

  /**
   * Handles a server that has died, was paused or was cut off. After a delay, the other members expel it, or
   * go to ERROR if they have no majority.
   */
  fellSilent(server: Server, view: View): void {
    server.silentSince ??= this.#time.now;
    const since = server.silentSince;
    const stillSilent = () => server.silentSince === since;
    this.#time.after(this.#times.unreachable, () => {
      if (!stillSilent()) return;
      for (const member of view.members) this.#changed(member);
      for (const member of view.members) this.#giveUpWithoutMajority(member);
    });
    this.#time.after(this.#times.expel, () => {
      if (stillSilent()) this.#expel(server, view);
    });
  }

  /**
   * Handles a server that can communicate again after a pause or a network fault. If the others have expelled
   * it, it goes to ERROR after `staleViewMs`. Otherwise it catches up.
   */
  reconnected(server: Server, staleViewMs: number): void {
    const { view, life } = server;
    // A server that has left its group sends no group messages even after it reconnects, so members that
    // still list it continue to see it as unreachable.
    if (!view) return this.#changed(server);
    const newer = view.members.find((member) => member.view && member.view !== view)?.view;
    if (newer && !newer.members.includes(server)) {
      const findOut = () => {
        if (server.life === life && server.view === view) this.fail(server, 'was expelled from the group');
      };
      if (staleViewMs > 0) this.#time.after(staleViewMs, findOut);
      else findOut();
    } else {
      server.silentSince = undefined;
      server.view = newer ?? view;
      // The group resends the transactions that the server missed.
      const donor =
        server.hasMajority && server.view?.members.find((member) => member !== server && isDonor(member));
      if (donor) receiveFrom(donor, server);
      this.#suspectAgain(server);
    }
    this.#changed(server);
  }

  /** Removes the server from its group and puts it in state ERROR. */
  fail(server: Server, why: string): void {
    if (server.state === 'RECOVERING') server.refusals += 1;
    this.depart(server);
    server.resetGroupState();
    server.state = 'ERROR';
    server.trouble = why;
    this.#changed(server);
  }

  failApplier(server: Server, error: ApplierError): void {
    server.volume.unappliable = error;
    server.applierError = error;
    this.fail(server, describeApplierError(error));
  }

  /**
   * Puts the server in state ERROR if it still has no majority after
   * group_replication_unreachable_majority_timeout.
   */
  #giveUpWithoutMajority(server: Server): void {
    const { view, life } = server;
    const stuck = () => server.process === 'running' && server.view !== undefined && !server.hasMajority;
    if (!stuck()) return;
    this.#time.after(this.#times.unreachableMajority, () => {
      if (server.life !== life || server.view !== view || !stuck()) return;
      this.fail(server, 'could not reach a majority of the group');
      server.declaredLost = view;
      this.#changed(server);
    });
  }

  /**
   * Schedules another attempt to expel the members that are still unreachable. Expelling needs a majority,
   * which the return of the given server may have restored.
   */
  #suspectAgain({ view }: Server): void {
    const { unreachable, expel } = this.#times;
    for (const member of view?.members ?? []) {
      const since = member.silentSince;
      if (!view || since === undefined || this.#time.now - since < unreachable) continue;
      this.#time.after(expel - unreachable, () => {
        if (member.silentSince === since) this.#expel(member, view);
      });
    }
  }

  #expel(server: Server, old: View): void {
    const witness = old.members.find((member) => member.hasMajority && member.view?.members.includes(server));
    if (!witness?.view) return;
    const { members, primary } = witness.view;
    this.#install(
      members.filter((member) => member.isReachableInGroup && member.view === witness.view),
      primary,
    );
  }

  /**
   * Makes a new view of exactly these members. If the old primary is not among them, the ONLINE member with
   * the lowest version becomes the primary, and of those the one with the highest weight, then the lowest
   * uuid.
   */
  #install(members: readonly Server[], before: Server | undefined): void {
    const [first] = members
      .filter((member) => member.state === 'ONLINE')
      .sort(
        (a, b) =>
          compareVersions(a.version, b.version) ||
          b.weight - a.weight ||
          (a.volume.uuid < b.volume.uuid ? -1 : 1),
      );
    const primary = before && members.includes(before) ? before : first;
    this.#views += 1;
    const [group] = members.find((member) => member.view)?.view?.id.split(':') ?? [];
    const view: View = { id: `${group}:${this.#views}`, members, primary };
    // An unreachable member learns of the new view later. A restarted member is listed in the view but does
    // not receive it.
    for (const member of members)
      if (member.view && (member.isReachableByPeers || members.length === 1)) member.view = view;
    // A new primary applies its backlog before it accepts writes.
    primary?.catchUp();
    for (const member of members) this.#changed(member);
  }
}

export const isDonor = (member: Server): boolean => member.isReachableInGroup && member.state === 'ONLINE';

/** Gives the server all of the donor's transactions, and applies them unless the server lags. */
export function receiveFrom(donor: Server, server: Server): void {
  server.receiveRows(donor.volume.rows);
  server.volume.received = donor.transactions;
  if (!server.lags) server.catchUp();
}
