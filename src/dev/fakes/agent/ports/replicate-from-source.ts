/**
 * Connects the agent's follow task, which replicates from an external source server, to a simulated member,
 * channel and source. The simulation has no accounts, scheduled events or passwords, and the lock that guards
 * the channel is always free.
 */
import {
  type ChannelPort,
  type ChannelStatus,
  type FollowPort,
  type MemberPort,
  type RowsPort,
  type Setup,
  SourceError,
  type SourcePort,
  type StartResult,
} from '../../../../agent/tasks/follow/io-interface.ts';
import { storageSettingsLine } from '../../../../mysql/agent-protocol/volume-settings-and-usage-codecs.ts';
import { parseFollowKeys, REPLICAS_KEY } from '../../../../mysql/config/follow-settings-codec.ts';
import { followerGroupIn, promotionGtidUuid } from '../../../../mysql/group/follower-group-uuids.ts';
import { contains, count, subtract } from '../../../../mysql/gtid.ts';
import { PURGED, TOO_LARGE, UNREACHABLE } from '../../mysql/index.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { stallPort } from './kill-stalled-server.ts';
import { connected } from './member-status-session.ts';

/** The size that each unapplied transaction is assumed to have in the relay log. */
const TRANSACTION_BYTES = 1_000;
const PORT = 3306;
/**
 * The longest time by which the simulation delays a response of the replication source. It equals the real
 * agent's timeout for that request.
 */
const MAX_RESPONSE_DELAY_MS = 5_000;

const SETUP: Setup = {
  accounts: { all: new Map(), privileges: new Map() },
  settings: new Map([['event_scheduler', 'ON']]),
};

function channelStatus({ server, model }: AgentPod): ChannelStatus | undefined {
  const channel = model.channels.of(server);
  if (!channel) return undefined;
  const { host, received, receiverError, failed } = channel;
  return {
    address: { host, port: PORT, verifies: false },
    isFiltered: channel.server === server && channel.life === server.life,
    receiver: channel.isReceiving ? 'running' : 'stopped',
    receiverError: receiverError ? { number: receiverError, isPurged: receiverError === PURGED } : undefined,
    sourceUuid: model.channels.sources.get(host)?.uuid ?? '',
    received,
    relayLogBytes: TRANSACTION_BYTES * count(subtract(received, server.volume.executed)),
    isApplying: channel.isApplying,
    applierError: failed ? { number: TOO_LARGE, gtid: failed } : undefined,
    secondsBehind: undefined,
  };
}

function memberPort(pod: AgentPod): MemberPort {
  const { server, model } = pod;
  return {
    async status() {
      const { believesWritable, isReadOnly, volume } = connected(pod);
      const hasBacklog = !contains(volume.executed, volume.received);
      return {
        role: believesWritable ? (hasBacklog ? 'elected' : 'primary') : 'other',
        serverId: 1 << 30,
        isFenced: isReadOnly,
        executed: volume.executed,
        channel: channelStatus(pod),
      };
    },
    setup: async () => SETUP,
    async logSince(from) {
      // The number of rows serves as the binlog offset, so a transaction without a row counts as empty.
      const position = { file: 'binlog', offset: connected(pod).rows.length };
      return { position, hasWrites: from?.offset !== position.offset };
    },
    awaitExecuted: async (transactions) => contains(connected(pod).volume.executed, transactions),
    hasFullTextIndex: async () => false,
    killServer: stallPort(pod).killServer,
    async fence() {
      model.fence(connected(pod), true);
      pod.acted();
    },
    async promote(group) {
      if (!model.commitAs(connected(pod), `${promotionGtidUuid(group)}:1`)) return false;
      model.fence(server, false);
      pod.acted();
      return true;
    },
    restoreReadOnly: async () => void connected(pod),
    sourceEvents: async () => [],
    saveSourceEvents: async () => undefined,
  };
}

function channelPort(pod: AgentPod): ChannelPort {
  const { server } = pod;
  const { channels } = pod.model;
  let workers = 4;
  async function start(work: () => void): Promise<StartResult> {
    if (!connected(pod).believesWritable) return 'held';
    work();
    pod.acted();
    return 'started';
  }
  function startApplier(): void {
    channels.start(server, 'applier');
    const channel = channels.of(server);
    if (channel) channel.workers = workers;
  }
  return {
    create: ({ host }) =>
      start(() => {
        channels.create(server, host);
        channels.start(server, 'receiver');
        startApplier();
      }),
    startReceiver: () => start(() => channels.start(server, 'receiver')),
    startApplier: () => start(startApplier),
    async stopReceiver() {
      const channel = channels.of(connected(pod));
      if (channel) channel.isReceiving = false;
    },
    async stopApplier() {
      const channel = channels.of(connected(pod));
      if (channel) channel.isApplying = false;
    },
    async applier() {
      const peers = connected(pod).peersAt(pod.model.now, pod.model.times.unreachable);
      return {
        workers: channels.of(server)?.workers ?? 0,
        isInLongTransaction: false,
        members: peers.length,
        online: peers.filter(({ state }) => state === 'ONLINE').length,
      };
    },
    showsDeadlock: () => true,
    stuckAt: async () => undefined,
    drop: async () => channels.drop(connected(pod)),
    needsOneWorker: () => true,
    workers: async () => workers,
    async setWorkers(count) {
      workers = count;
    },
  };
}

function sourcePort(pod: AgentPod): SourcePort {
  const { server, model } = pod;
  let last = { state: '', since: model.now };
  return {
    async status({ host }) {
      // While a follower waits to be promoted, its agent polls the source four times a second, possibly for
      // hours. Simulating every poll would be slow, so the response is delayed more the longer nothing has
      // changed.
      const delay = Math.min((model.now - last.since) / 3, MAX_RESPONSE_DELAY_MS);
      if (delay >= 1_000 && (pod.config('promotion') || !pod.config('follow').startsWith('follow')))
        await new Promise<void>((resolve) => model.after(Math.floor(delay), resolve));
      const source = model.channels.reach(server, host);
      const state = `${source?.condition.isReadOnly} ${pod.config('follow')} ${pod.config('promotion')}`;
      if (state !== last.state) last = { state, since: model.now };
      if (!source) throw new SourceError(UNREACHABLE);
      const { uuid, serverId, executed, purged, condition } = source;
      const alone = { groupName: '', isReplica: false, isGroupFenced: false };
      return { uuid, serverId, executed, purged, isReadOnly: condition.isReadOnly, ...alone };
    },
    setup: async ({ host }) => ({
      ...SETUP,
      events: { enabled: [], replicated: [] },
      isReadOnly: model.channels.sources.get(host)?.condition.isReadOnly ?? false,
      channel: 'none',
    }),
  };
}

/**
 * Returns the interface through which the agent compares a follower's rows with its replication source's. All
 * simulated rows are in one table. Only transactions that both servers have are compared, because a real
 * comparison waits for the others to arrive.
 */
function rowsPort(pod: AgentPod): RowsPort {
  const table = { schema: 'app', name: 't' };
  return {
    async compare({ connection, onProgress }) {
      const { rows = {} } = connected(pod).volume;
      const source = pod.model.channels.reach(pod.server, connection.host);
      if (!source) throw new SourceError(UNREACHABLE);
      onProgress(1);
      pod.acted();
      const differs = Object.entries(source.rows).some(([gtid, row]) => gtid in rows && rows[gtid] !== row);
      return differs
        ? [{ kind: 'table', name: 'app.t', detail: 'its rows differ', isUnknown: false, table }]
        : [];
    },
    ddlCount: async () => 0,
  };
}

type Instrument = <Port extends object>(name: string, port: Port) => Port;

/**
 * Returns the interface through which the agent manages replication from a simulated external source.
 * `instrument` wraps it and each nested interface, so that a test can observe the calls.
 */
export const followPort = (pod: AgentPod, instrument: Instrument = (_, port) => port): FollowPort =>
  instrument('follow', {
    followerGroup: () => followerGroupIn(pod.config('my.cnf')),
    settings: () => parseFollowKeys(pod.config('follow'), pod.config('promotion')),
    login: () => ({ user: 'mover', password: 'modelled' }),
    volumeBytes: () => storageSettingsLine.read(pod.config('storage'))?.claimBytes ?? 0,
    replicas: () => Number(pod.config(REPLICAS_KEY)),
    member: instrument('follow.member', memberPort(pod)),
    channel: instrument('follow.channel', channelPort(pod)),
    source: instrument('follow.source', sourcePort(pod)),
    rows: instrument('follow.rows', rowsPort(pod)),
  });
