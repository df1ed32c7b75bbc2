import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GroupModel } from './model.ts';
import { notifying } from './nudges.ts';

/** Two members of shop/db. `look` moves time, lets the watches check their servers, and gives the nudges that they post. */
function aWorld() {
  const model = new GroupModel();
  let sent: string[] = [];
  const probe = notifying({
    model,
    send: (namespace, name) => sent.push(`${namespace}/${name}`),
  });
  const [first, second] = ['db-0', 'db-1'].map((pod) =>
    model.start({
      namespace: 'shop',
      cluster: 'db',
      pod,
      host: pod,
      address: pod,
      image: 'mysql:8.4',
      volume: pod,
    }),
  );
  if (!first || !second) throw new Error('two');
  const look = (after = 0) => {
    model.advance(model.now + after);
    sent = [];
    probe(model.now);
    return sent;
  };
  return { model, first, second, look };
}

function aGroup() {
  const world = aWorld();
  const { model, first, second, look } = world;
  model.advance(model.times.start);
  model.bootstrap(first);
  model.join(second, [first.host]);
  look(model.times.recover);
  return world;
}

test('a starting member posts no nudge; a member that is not ONLINE posts one, and another one after a while', () => {
  const { model, look } = aWorld();
  assert.deepEqual(look(), []);
  assert.deepEqual(look(model.times.start), ['shop/db', 'shop/db']);
  assert.deepEqual(look(9_999), []);
  assert.deepEqual(look(1), ['shop/db', 'shop/db']);
});

test('a member in lasting trouble posts nudges less and less often, in the end every five minutes', () => {
  const { model, first, look } = aGroup();
  model.leave(first);
  const pauses: number[] = [];
  for (let since = 0; pauses.length < 8; since += 1_000)
    if (look(1_000).length > 0) {
      pauses.push(since);
      since = 0;
    }
  assert.deepEqual(
    pauses.map((pause) => pause / 1_000),
    [0, 10, 20, 40, 80, 160, 300, 300],
  );
});

test('healthy members post no nudges', () => {
  const { look } = aGroup();
  assert.deepEqual(look(60_000), []);
});

test('after a switchover, the old and the new primary post a nudge', () => {
  const { model, first, second, look } = aGroup();
  model.setPrimary(first, second.volume.uuid);
  assert.deepEqual(look(), ['shop/db', 'shop/db']);
  assert.deepEqual(look(), []);
});

test('a member posts a nudge when it sees a peer UNREACHABLE, before the group expels the peer', () => {
  const { model, first, second, look } = aGroup();
  model.pause(second);
  assert.deepEqual(look(model.times.unreachable - 1), []);
  assert.equal(first.view?.members.length, 2);
  assert.deepEqual(look(1), ['shop/db']);
});

test('a member that hangs or is gone posts no nudge', () => {
  const { model, first, second, look } = aGroup();
  model.hang(first);
  model.stop(second);
  assert.deepEqual(look(60_000), []);
});
