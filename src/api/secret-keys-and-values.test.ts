import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PAIR } from '../../test/support/pair.ts';
import { certificateIn } from './secret-keys-and-values.ts';

test('a certificate is parsed once, until many other texts have been read', () => {
  const first = certificateIn(PAIR.certificate) ?? assert.fail();
  assert.equal(certificateIn(PAIR.certificate), first);
  for (let other = 0; other < 100; other += 1) assert.equal(certificateIn(`${other}`), undefined);
  const again = certificateIn(PAIR.certificate);
  assert.notEqual(again, first);
  assert.equal(again?.fingerprint256, first.fingerprint256);
});

test('a long PEM is read, but not kept', () => {
  const long = PAIR.certificate.repeat(50);
  assert.notEqual(certificateIn(long), certificateIn(long));
});
