/**
 * Defines the follower features that the simulation combines with other features: following, promotion, and
 * promotion without the source.
 */
import { count } from '../../../src/mysql/gtid.ts';
import type { Feature, Workload } from './feature.ts';
import { FOLLOW, Migration } from './migration.ts';
import type { Run } from './run.ts';
import { MINUTE, SECOND, serversIn } from './site.ts';

/**
 * The scenario settings that following, promotion and forced promotion share. A follower never sleeps, and
 * its Ready condition reports on replication, never with the reason Healthy or ReadOnly.
 */
const AS_FOLLOWER = {
  created: { follow: FOLLOW },
  prepare: (run: Run) => void Migration.of(run),
  hides: ['Healthy', 'ReadOnly', 'Asleep'],
};

const follower: Feature = {
  ...AS_FOLLOWER,
  name: 'follower',
  shows: 'Following',
  plain: () => ({}),
  troubles: {
    'too-large': () => ({
      begin: (run) => {
        const { uuid, executed } = Migration.of(run).source;
        run.world.cluster.model.channels.setFaults({ tooLarge: `${uuid}:${count(executed) + 1}` });
      },
      end: ({ world }) => world.cluster.model.channels.setFaults({ tooLarge: undefined }),
    }),
  },
};

function askForPromotion(run: Run): void {
  if (run.spec.follow) run.change({ follow: { ...FOLLOW, promote: true } });
}

/**
 * Makes the source read-only while the follower's applier is blocked, so that the cutover begins with replica
 * lag.
 */
async function cutOver(run: Run): Promise<void> {
  const { channels } = run.world.cluster.model;
  channels.setFaults({ isBlocked: true });
  run.act('the last write to the source');
  Migration.of(run).source.set({ isReadOnly: true });
  await run.wait(10 * SECOND);
  channels.setFaults({ isBlocked: false });
}

/**
 * Kills the primary's agent once before and once after each distinct call that it makes to follow the source
 * or to promote the follower.
 */
function killAtEachStep({ world }: Run): void {
  const { agents } = world.cluster;
  const passed = new Set<string>();
  agents.hooks = {
    ...agents.hooks,
    step(agent, { call, when }) {
      const step = `${when} ${call}`;
      if (!/^(remembered\.)?follow/.test(call) || agent.server.role !== 'PRIMARY' || passed.has(step)) return;
      passed.add(step);
      world.trace(`!!    the agent of ${agent.server.pod} is killed ${step}`);
      agent.kill(SECOND);
    },
  };
  // Restart all agents, because running agents do not see the hook that was just installed.
  for (const server of serversIn(world)) agents.of(server)?.kill(SECOND);
}

const promoting = (): Workload => ({ begin: askForPromotion, end: cutOver });

const promotion: Feature = {
  ...AS_FOLLOWER,
  name: 'promotion',
  shows: 'Promoting',
  hides: [...AS_FOLLOWER.hides, 'Following', 'FollowBroken'],
  plain: promoting,
  troubles: {
    'agent-killed': () => ({
      begin: askForPromotion,
      end: async (run) => {
        killAtEachStep(run);
        await cutOver(run);
        await run.until(() => Migration.of(run).isPromoted, 2 * MINUTE);
      },
    }),
  },
};

const forcedPromotion: Feature = {
  ...AS_FOLLOWER,
  name: 'forced-promotion',
  shows: 'FollowBroken',
  hides: [...AS_FOLLOWER.hides, 'Following', 'Promoting'],
  plain: () => ({
    begin: (run) => Migration.of(run).source.set({ isAway: true }),
    end: (run) => Migration.of(run).acceptLoss(),
  }),
};

export const FOLLOWERS: readonly Feature[] = [follower, promotion, forcedPromotion];
