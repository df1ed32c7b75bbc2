import assert from 'node:assert/strict';
import { test } from 'node:test';
import { idleSettingsLine, notIdleReasonsCodec } from './idle-detection-codecs.ts';

test('the settings and the uses have the released texts, in which a name is only a name', () => {
  const settings = { seconds: 60, ignoredUsers: ["m'é o"] };
  assert.equal(idleSettingsLine.write(settings), '60 6D27C3A9206F');
  assert.deepEqual(idleSettingsLine.read('60 6D27C3A9206F'), settings);
  const all = [{ user: 'local' }, 'lost', 'unknown', 'local'] as const;
  assert.equal(notIdleReasonsCodec.write(all), '6C6F63616C lost unknown local');
  assert.deepEqual(notIdleReasonsCodec.read('6C6F63616C lost unknown local'), all);
});

test('other texts are unreadable', () => {
  assert.deepEqual(
    [idleSettingsLine.read('soon'), notIdleReasonsCodec.read('61 somebody')],
    [undefined, undefined],
  );
});
