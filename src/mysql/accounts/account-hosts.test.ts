import assert from 'node:assert/strict';
import { test } from 'node:test';
import { canMatchAnAddress, matchesAddress } from './account-hosts.ts';

test("an account's host matches a client by its address, a pattern or a network", () => {
  const matching = [
    '10.244.1.7',
    '10.%',
    '10.244._.7',
    '10.244.0.0/16',
    '10.0.0.0/255.0.0.0',
    '10.244.1.7/32',
  ];
  const others = ['10.244.1.70', '10.9.%', '10.245.0.0/16', '10.244.1.0/255.255.0.0', 'fd00:%', '10.0.0.0/x'];
  assert.deepEqual(
    [...matching, ...others].filter((host) => matchesAddress(host, '10.244.1.7')),
    matching,
  );
  assert.ok(matchesAddress('192.168.0.0/17', '192.168.127.1'));
  assert.ok(matchesAddress('FD00:%', 'fd00::7'));
  assert.ok(!matchesAddress('10.0.0.0/8', 'fd00::7'));
});

test('a host name matches no client, because members do not resolve names', () => {
  const addresses = ['10.9.8.7', '10.%', '10.0.0.0/8', '::1', 'fd00:%'];
  assert.deepEqual(
    [...addresses, 'db', 'db.example.com', '%.example.com'].filter(canMatchAnAddress),
    addresses,
  );
});
