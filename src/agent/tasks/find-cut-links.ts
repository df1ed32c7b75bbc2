/**
 * Publishes the members that this one cannot reach. The probes run while it suspects a member or is not
 * ONLINE, and go on until they find no cut link, because MySQL does not suspect a member that has joined
 * across one. A server that has been expelled no longer knows the others, so the agent remembers its last
 * group view that had other members.
 */
import { Background } from './background-runner.ts';
import type { Context, Task, Tick } from './task-types.ts';

/** The kernel sends the first packet three times within this timeout, so that a lost one does not count. */
const TIMEOUT_MS = 3_500;
/**
 * The timeout while MySQL suspects a member, which has then been silent for five seconds already. It is short
 * because the operator may join an expelled member again four seconds after the suspicion.
 */
const SUSPECTED_TIMEOUT_MS = 1_200;

export interface KnownPeer {
  readonly uuid: string;
  readonly host: string;
  readonly port: number;
}

export interface CutLinksPort {
  /** Returns the other members in the server's group view. */
  peers(): Promise<readonly KnownPeer[]>;
  /** Returns true if the peer's name resolves, and no packet comes back from its address. Never rejects. */
  isCutOff(peer: KnownPeer, timeoutMs: number, signal: AbortSignal): Promise<boolean>;
}

export function findingCutLinks({ publish, published, remembered }: Context, port: CutLinksPort): Task {
  const known = remembered<readonly KnownPeer[]>('last-peers');
  const probe = new Background();
  let lastView = '';

  async function rememberPeers({ connection, total, onlinePeers }: Tick): Promise<void> {
    const view = `${connection} ${total} ${onlinePeers}`;
    if (view === lastView) return;
    const peers = await port.peers();
    // The agent keeps its list if the server names no other member. The server may have left its group since
    // the agent read its state, and the agent must then probe the links to its former peers.
    if (peers.length > 0) known.set(peers);
    lastView = view;
  }

  async function probePeers({ state, total, unreachable }: Tick, signal: AbortSignal): Promise<void> {
    const isOnlyMember = state === 'ONLINE' && total === 1;
    const peers = isOnlyMember ? [] : (known.get() ?? []);
    const timeoutMs = unreachable > 0 ? SUSPECTED_TIMEOUT_MS : TIMEOUT_MS;
    const results = await Promise.all(peers.map((peer) => port.isCutOff(peer, timeoutMs, signal)));
    const uuids = peers.filter((_, index) => results[index]).map(({ uuid }) => uuid);
    publish('cut_off_from', uuids.join(' ') || undefined, true);
  }

  return async (tick) => {
    const isSuspecting = tick.unreachable > 0;
    if (isSuspecting || !['ONLINE', 'RECOVERING'].includes(tick.state)) lastView = '';
    else if (!tick.standalone) await rememberPeers(tick);
    const isDue = isSuspecting || tick.state !== 'ONLINE' || published('cut_off_from') !== undefined;
    if (isDue && !probe.isRunning) probe.start((signal) => probePeers(tick, signal));
  };
}
