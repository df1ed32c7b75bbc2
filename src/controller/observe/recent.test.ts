import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aConvergedStage, REF, signal } from '../../../test/support/stage.ts';
import { observe } from './observe.ts';
import { Recent } from './recent.ts';

const later = (at: Date, milliseconds: number): Date => new Date(at.getTime() + milliseconds);

describe('what was just read', () => {
  test('is good for ten seconds, and as long as nobody else writes that Mysql', async () => {
    await using stage = await aConvergedStage();
    const observed = (await observe(REF, stage.ports, signal())) ?? assert.fail('no Mysql');
    const { mysql, at, children } = observed;
    const recent = new Recent();
    assert.equal(recent.around(mysql, at), undefined);
    recent.keep(observed, mysql);
    assert.equal(recent.around(mysql, later(at, 9_999))?.children, children);
    assert.equal(recent.around(mysql, later(at, 10_000)), undefined);
    const written = { ...mysql, metadata: { ...mysql.metadata, resourceVersion: '9999' } };
    assert.equal(recent.around(written, at), undefined);
    recent.follow(written);
    assert.equal(recent.around(written, at)?.children, children);
    recent.follow(mysql);
    const another = { ...mysql, metadata: { ...mysql.metadata, uid: 'another' } };
    assert.equal(recent.around(another, at), undefined);
    recent.soonForget(observed);
    assert.equal(recent.around(mysql, later(at, 399))?.children, children);
    assert.equal(recent.around(mysql, later(at, 400)), undefined);
    recent.forget(mysql.metadata.uid);
    assert.equal(recent.around(mysql, at), undefined);
  });
});
