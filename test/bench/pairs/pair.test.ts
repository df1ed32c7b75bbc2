import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drawPairs, FAILOVERS, formatPair, goneIn, KINDS, parsePair } from './pair.ts';

const MANY = drawPairs('1', 800);

test('a seed gives the same pairs however many rounds follow, and another seed gives others', () => {
  assert.deepEqual(drawPairs('1', 10), MANY.slice(0, 10));
  assert.notDeepEqual(drawPairs('2', 10), MANY.slice(0, 10));
});

test('eight rounds have each kind as the first and as the second fault, and many have every combination', () => {
  for (const place of ['first', 'second'] as const)
    assert.deepEqual(new Set(MANY.slice(8, 16).map((pair) => pair[place]?.kind)), new Set(KINDS));
  assert.equal(new Set(MANY.map(({ first, second }) => `${first.kind} ${second?.kind}`)).size, 64);
});

test('the second fault begins before a cable or the power is back', () => {
  for (const { first, offset } of MANY) assert.ok(!('seconds' in first) || offset < Number(first.seconds));
});

test('each drawn pair can be named again', () => {
  for (const pair of MANY) assert.deepEqual(parsePair(formatPair(pair)), pair);
});

test('a fault may stand alone', () => {
  for (const text of FAILOVERS) {
    assert.equal(parsePair(text).second, undefined);
    assert.equal(formatPair(parsePair(text)), text);
  }
  for (const text of ['backup,1', 'backup,1,', 'backup,1,backup,1'])
    assert.throws(() => parsePair(text), /It is FAULT/, text);
  assert.throws(() => parsePair('cut:primary:forever'), /would not end/);
});

test('only a lost volume and a fault without end take a member for good', () => {
  assert.deepEqual(goneIn(parsePair('two-partitioned')), ['secondary1', 'secondary2']);
  assert.deepEqual(goneIn(parsePair('power:primary:9,2,volume:secondary2')), ['secondary2']);
  assert.deepEqual(goneIn(parsePair('rollout-cut')), []);
});

test('a pair that cannot be run is refused with the reason', () => {
  for (const text of ['kill,1,backup', 'backup,-1,backup', 'cut:primary,1,backup', 'scaling:3,0,rollout', ''])
    assert.throws(() => parsePair(text), /It is FAULT,SECONDS,FAULT/, text);
  assert.throws(() => parsePair('kill:primary,1,delete:primary'), /same victim/);
  assert.throws(() => parsePair('cut:primary:forever,1,backup'), /would not end/);
});
