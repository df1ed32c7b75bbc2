/** Tests the invariants of all decisions on random clusters with random faults. */
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import {
  aCluster,
  type ClusterBuilder,
  gtids,
  ownGtids,
  settings,
  uuidOf,
  writtenSet,
} from '../../../test/support/cluster.ts';
import fc from '../../../test/support/property.ts';
import { ANNOTATION, LABEL, podHost, podName } from '../../api/object-names-labels-and-ports.ts';
import { inSomeGroup } from '../../mysql/group/group-from-majority-view.ts';
import type { MemberState } from '../../mysql/members-interface.ts';
import type { Action } from '../actions/action.ts';
import { factsOf } from '../facts/facts.ts';
import type { Observed } from '../observe/observed.ts';
import { decide } from './decide.ts';

const MOST = 4;
/** Generates `usual` most of the time, so that a random cluster often has only one fault. */
const mostly = <T>(usual: T, ...others: readonly T[]) =>
  fc.oneof(
    { weight: 6, arbitrary: fc.constant(usual) },
    { weight: 1, arbitrary: fc.constantFrom(...others) },
  );
const AS_MOST = 'as most';
const sets = [gtids('1-5'), `${gtids('1-9')},${ownGtids(1, '1')}`, ''] as const;

const member = fc.record({
  says: mostly<string>(AS_MOST, 'view', 'other view', 'OFFLINE', 'ERROR', 'nothing', 'closed', 'nonsense'),
  executed: mostly<string>(gtids('1-9'), ...sets),
  received: mostly<string>('', ...sets),
  pod: mostly('up', 'missing', 'stuck', 'deleting'),
  outdated: mostly(false, true),
  labels: fc.constantFrom<Record<string, string>>(
    {},
    { [LABEL.role]: 'primary' },
    { [LABEL.role]: 'secondary', [LABEL.reads]: 'true' },
  ),
});

const troubled = fc.record({
  size: fc.nat(MOST),
  replicas: fc.option(fc.nat(MOST)),
  most: fc.constantFrom('view', 'OFFLINE'),
  members: fc.array(member, { minLength: MOST, maxLength: MOST }),
  states: fc.array(mostly<MemberState>('ONLINE', 'RECOVERING', 'UNREACHABLE'), {
    minLength: MOST,
    maxLength: MOST,
  }),
  writer: fc.nat(MOST - 1),
  record: fc.option(fc.record({ member: fc.nat(1), executed: mostly<string>(gtids('1-9'), ...sets) })),
  accepted: mostly('', 'db-0', 'db-1,db-2', 'db-0,db-1,db-2,db-3'),
  rebuild: fc.option(fc.constantFrom('db-1', 'db-2')),
  preferred: fc.option(fc.nat(1)),
  oldVolumes: fc.boolean(),
});

type Draft = typeof troubled extends fc.Arbitrary<infer D> ? D : never;

function build(draft: Draft): ClusterBuilder {
  const replicas = draft.replicas ?? draft.size;
  const spec = draft.preferred === null ? {} : { primary: draft.preferred };
  const cluster = aCluster({ size: draft.size, ...spec }).replicas(replicas);
  const ordinals = Array.from({ length: replicas }, (_, ordinal) => ordinal);
  const peers = ordinals.map((ordinal) => ({
    uuid: uuidOf(ordinal),
    host: podHost({ namespace: 'shop', name: 'db' }, podName('db', ordinal)),
    state: draft.states[ordinal] ?? 'ONLINE',
    role: ordinal === draft.writer ? ('PRIMARY' as const) : ('SECONDARY' as const),
  }));
  for (const ordinal of ordinals) {
    const { says: own, pod, outdated, labels, ...sets } = draft.members[ordinal] ?? assert.fail();
    const says = own === AS_MOST ? draft.most : own;
    if (says === 'nothing') cluster.silent(ordinal);
    else if (says === 'closed') cluster.lockedOut(ordinal);
    else if (says === 'nonsense') cluster.offline(ordinal, 'nonsense');
    else if (says === 'OFFLINE' || says === 'ERROR')
      cluster.offline(ordinal, sets.executed, { ...sets, state: says });
    else {
      const { state, role } = peers[ordinal] ?? assert.fail();
      cluster.offline(ordinal, sets.executed, {
        ...sets,
        viewId: says,
        peers,
        state,
        role,
      });
    }
    cluster.pod(ordinal, { outdated, labels });
    if (pod === 'missing') cluster.withoutPod(ordinal);
    if (pod === 'stuck') cluster.pod(ordinal, { waiting: 'ImagePullBackOff' });
    if (pod === 'deleting') cluster.pod(ordinal, { deleting: true });
  }
  cluster.annotated({
    ...(draft.accepted ? { [ANNOTATION.acceptDataLoss]: draft.accepted } : {}),
    ...(draft.rebuild ? { [ANNOTATION.rebuild]: draft.rebuild } : {}),
  });
  if (draft.record) cluster.bootstrapped(draft.record.member, draft.record.executed);
  if (draft.oldVolumes) cluster.claims(replicas, '2020-01-01T00:00:00Z');
  return cluster;
}

type Decided = Pick<ClusterBuilder, 'decide' | 'observed'>;
/**
 * Caches the decision for each random cluster. The seed is fixed, so every property gets the same clusters.
 */
const known = new Map<string, Decided>();
after(() => known.clear());

function decided(draft: Draft): Decided {
  const key = JSON.stringify(draft);
  const found = known.get(key);
  if (found) return found;
  const cluster = build(draft);
  const decision = cluster.decide();
  const made = { decide: () => decision, observed: () => cluster.observed() };
  known.set(key, made);
  return made;
}

const always = (property: (cluster: Decided) => void) =>
  fc.assert(
    fc.property(troubled, (draft) => property(decided(draft))),
    { numRuns: 1_000 },
  );

const of = <D extends Action['do']>(actions: readonly Action[], what: D) =>
  actions.filter((action): action is Extract<Action, { do: D }> => action.do === what);
const disruptive = (actions: readonly Action[]) =>
  actions.filter((action) => ['bootstrap', 'rebuild', 'leave', 'setPrimary', 'delete'].includes(action.do));

describe('a decision about any cluster', () => {
  test('a reconcile disrupts at most one member at a time, unless the group has lost its quorum', async () => {
    // A group that has lost its quorum for good is stopped on all of its members at once.
    await always((cluster) => {
      const { facts, decision } = cluster.decide();
      const found = disruptive(decision.actions);
      const lowered = (writtenSet(decision)?.spec?.replicas ?? facts.replicas) < facts.replicas;
      if (decision.state === 'QuorumLost') {
        assert.ok(found.every((action) => action.do === 'leave') && !lowered);
      } else assert.ok(found.length + (lowered ? 1 : 0) <= 1);
    });
  });

  test('a reconcile never bootstraps a group while an unresponsive member may have more transactions', async () => {
    // A bootstrap also requires that no other group may be running, and that status.bootstrap already names
    // the member.
    await always((cluster) => {
      const { facts, decision } = cluster.decide();
      const record = facts.observed.mysql.status?.bootstrap;
      for (const { member, data } of of(decision.actions, 'bootstrap')) {
        assert.equal(facts.group, undefined);
        assert.ok(facts.members.every(({ report, name }) => report || facts.acceptedLosses.has(name)));
        assert.ok(facts.memberViews.every(({ report }) => !report || !inSomeGroup(report)));
        assert.ok(facts.members.every((one) => !one.lockedOut));
        assert.deepEqual(
          [record?.member, record?.executed, record?.history],
          [member.name, data.expected, data.history],
        );
      }
    });
  });

  test("a member is told to leave only if there is no quorum, it is outside the majority's group, or a scale-down removes it", async () => {
    await always((cluster) => {
      const { facts, decision } = cluster.decide();
      for (const { member } of of(decision.actions, 'leave')) {
        const leaver = facts.memberViews.find(({ name }) => name === member.name);
        assert.ok(
          !facts.group || !leaver?.inGroup || (leaver.ordinal >= facts.size && leaver !== facts.primary),
        );
      }
    });
  });

  test('a reconcile deletes the pod of an ONLINE or RECOVERING member only while all members are healthy, apart from those that a scale-down removes', async () => {
    await always((cluster) => {
      const { facts, decision } = cluster.decide();
      for (const { target } of of(decision.actions, 'delete')) {
        const doomed = facts.memberViews.find(({ name }) => name === target.name);
        assert.ok(doomed && !doomed.deleting);
        const serves = doomed.inGroup && (doomed.state === 'ONLINE' || doomed.state === 'RECOVERING');
        assert.ok(!serves || facts.staying.every(({ steady }) => steady));
        assert.ok(!serves || doomed !== facts.primary || facts.staying.length === 1);
      }
    });
  });

  test('only healthy members are chosen as primary or clone donor, and no joining member is its own seed', async () => {
    await always((cluster) => {
      const { facts, decision } = cluster.decide();
      const steady = new Set(facts.memberViews.filter((one) => one.steady).map(({ name }) => name));
      for (const { target } of of(decision.actions, 'setPrimary')) assert.ok(steady.has(target.name));
      for (const { donor } of of(decision.actions, 'rebuild')) assert.ok(steady.has(donor.name));
      for (const { member, seeds } of of(decision.actions, 'join')) {
        assert.ok(seeds.length > 0 && !seeds.some(({ name }) => name === member.name));
      }
    });
  });

  test("a reconcile never lowers the StatefulSet's replicas while no group runs, unless it hibernates or no data exists yet", async () => {
    // No data exists yet if no group was ever bootstrapped and no volume claim is left from earlier.
    await always((cluster) => {
      const { facts, decision } = cluster.decide();
      const replicas = writtenSet(decision)?.spec?.replicas ?? facts.replicas;
      if (replicas >= facts.replicas || facts.size === 0 || facts.group) return;
      assert.equal(facts.observed.mysql.status?.bootstrap, undefined);
      assert.ok(
        facts.observed.claims.every(({ metadata }) => !metadata?.creationTimestamp?.startsWith('2020')),
      );
    });
  });

  test('a reconcile labels at most one pod as primary, and the next reconcile has no label left to change', async () => {
    await always((cluster) => {
      const { facts, decision } = cluster.decide();
      const pods = new Map(
        facts.memberViews.flatMap(({ name, pod }) =>
          pod ? [[name, pod.metadata?.labels ?? {}] as const] : [],
        ),
      );
      for (const { target, labels } of of(decision.actions, 'relabel')) {
        const all = Object.entries({ ...pods.get(target.name), ...labels });
        pods.set(
          target.name,
          Object.fromEntries(all.flatMap(([key, value]) => (value ? [[key, value]] : []))),
        );
      }
      const after = {
        ...facts.observed,
        pods: facts.observed.pods.map((pod) => ({
          ...pod,
          metadata: { ...pod.metadata, labels: pods.get(pod.metadata?.name ?? '') ?? {} },
        })),
      };
      assert.deepEqual(of(decide(factsOf(after), settings).actions, 'relabel'), []);
      const primaries = [...pods.values()].filter((one) => one[LABEL.role] === 'primary');
      if (facts.group) assert.ok(primaries.length <= 1);
    });
  });

  test('the same observations always give the same decision, and deciding does not mutate them', async () => {
    await always((cluster) => {
      const observed = deepFreeze(cluster.observed());
      const decideOnce = (what: Observed) => decide(factsOf(what), settings);
      assert.deepEqual(decideOnce(observed), decideOnce(structuredClone(observed)));
    });
  });

  /** Freezes a value and all of its parts, so that any write to them throws. */
  function deepFreeze<T>(value: T): T {
    if (typeof value === 'object' && value !== null && !Object.isFrozen(value) && !(value instanceof Date)) {
      Object.freeze(value);
      for (const part of Object.values(value)) deepFreeze(part);
    }
    return value;
  }

  test('the status message for any random cluster is a well-formed sentence, without "undefined" or "NaN"', async () => {
    await always((cluster) => {
      const { message } = cluster.decide().decision;
      assert.match(message, /^[A-Za-z0-9].*[.!]$/s);
      assert.doesNotMatch(message, /undefined|NaN|\[object|\s{2}/);
    });
  });
});
