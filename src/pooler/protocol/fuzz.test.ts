/**
 * Tests the protocol parsers with random and damaged bytes, and with responses that are split at arbitrary
 * points.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { EMPTY, int, lengthEncodedString, ProtocolError, packet, raw } from './bytes.ts';
import { findParameterTypes, sqlIn } from './commands.ts';
import { CLIENT, FULL_PACKET_BYTES, STATUS, SUPPORTED } from './constants.ts';
import {
  changeUserPayload,
  greetingPayload,
  loginPayload,
  parseAuthSwitch,
  parseChangeUser,
  parseGreeting,
  parseLogin,
} from './handshake.ts';
import {
  okPayload,
  parseEof,
  parseError,
  parseOk,
  parseRow,
  plainOk,
  SqlError,
} from './ok-error-and-row-packets.ts';
import { type ResponseKind, ResponseStreamParser } from './response-stream-parser.ts';

const RUNS = { numRuns: 1_000 };
const bytes = (maxLength: number, minLength = 0) =>
  fc.uint8Array({ minLength, maxLength, size: 'max' }).map((one) => Buffer.from(one));
const name = bytes(40).map((one) => one.toString('latin1').replaceAll('\0', ''));
const login = fc.record({
  capabilities: fc.constant(SUPPORTED),
  collation: fc.integer({ min: 1, max: 255 }),
  user: name,
  database: name,
  attributes: bytes(400),
});
const proof = fc.record({ plugin: name, authResponse: bytes(64) });
const LOGIN = { capabilities: SUPPORTED, collation: 45, user: 'a', database: '', attributes: EMPTY };
const GREETING = {
  version: '8.4.2',
  id: 7,
  nonce: Buffer.alloc(20, 'n'),
  capabilities: SUPPORTED,
  collation: 255,
  status: 2,
  plugin: 'p',
};
const TRACKED = {
  kind: 0,
  subject: 'a',
  value: 'b',
  bytes: Buffer.concat([int(1, 0), lengthEncodedString(raw('\x01a\x01b'))]),
};
const WITH_CHANGES = okPayload({
  head: Buffer.alloc(3),
  status: STATUS.STATE_CHANGED,
  warnings: 0,
  info: EMPTY,
  changes: [TRACKED],
});

/** Generates valid packets with a few bytes changed and the end cut off. */
const damaged = (valid: fc.Arbitrary<Buffer>) =>
  fc
    .tuple(
      valid,
      fc.array(fc.tuple(fc.nat(), fc.constantFrom(0, 1, 0xfb, 0xfc, 0xfd, 0xfe, 0xff)), { maxLength: 3 }),
      fc.nat(6),
    )
    .map(([one, changes, cut]) => {
      const copy = Buffer.from(one);
      for (const [at, byte] of changes) copy[at % copy.length] = byte;
      return copy.subarray(0, Math.max(0, copy.length - cut));
    });

function orRefused(parse: () => unknown): void {
  try {
    parse();
  } catch (error) {
    assert.ok(error instanceof ProtocolError, String(error));
  }
}

test('MySQL greeting, login and change-user packets survive encoding and parsing', async () => {
  await fc.assert(
    fc.property(fc.tuple(login, proof), (sent) => {
      const expected = sent.map((one) => ({ ...one }));
      assert.deepEqual(parseLogin(loginPayload(...sent), SUPPORTED), expected);
      assert.deepEqual(parseChangeUser(changeUserPayload(...sent), LOGIN), expected);
    }),
  );
  assert.deepEqual(parseGreeting(greetingPayload(GREETING)), GREETING);
});

test("the pooler's packet parsers either parse arbitrary bytes or throw a ProtocolError", async () => {
  const valid = fc.oneof(
    fc.tuple(login, proof).map((sent) => loginPayload(...sent)),
    fc.tuple(login, proof).map((sent) => changeUserPayload(...sent)),
    fc.constantFrom(
      greetingPayload(GREETING),
      WITH_CHANGES,
      raw('\x03\x01\x01\x00\x01\xfd\x00\x01n\x01vSELECT 1'),
    ),
  );
  await fc.assert(
    fc.property(fc.oneof(bytes(80), damaged(valid)), fc.nat(40), (payload, parameters) => {
      for (const parse of [parseGreeting, parseAuthSwitch, parseOk, parseEof, parseError, parseRow])
        orRefused(() => parse(payload));
      orRefused(() => parseLogin(payload, SUPPORTED));
      orRefused(() => parseChangeUser(payload, LOGIN));
      // The following parsers must not throw at all, because the pooler forwards a malformed command and lets
      // the server reject it.
      sqlIn(payload, SUPPORTED);
      for (const capabilities of [0, SUPPORTED]) findParameterTypes(payload, parameters, capabilities);
    }),
    RUNS,
  );
});

test('the pooler reads query attributes of the types INT24 and YEAR as length-prefixed, as the server does', () => {
  for (const type of [9, 13]) {
    const attributes = [1, 1, 0, 1, type, 0, 0, 5, ...Buffer.from('02026')];
    assert.equal(
      sqlIn(Buffer.from([3, ...attributes, ...Buffer.from('DO 1')]), CLIENT.QUERY_ATTRIBUTES),
      'DO 1',
    );
  }
});

test('the pooler finds the SQL text of a COM_QUERY after its query attributes', () => {
  const attributes = '\x03\x01\x02\x01\xfd\x00\x01a\x08\x00\x01b\x08\x00\x01c\x02hi12345678';
  assert.equal(sqlIn(raw(`\x03${attributes}SELECT 1`), CLIENT.QUERY_ATTRIBUTES), 'SELECT 1');
  assert.equal(sqlIn(raw('\x03SELECT 1'), 0), 'SELECT 1');
});

const row = bytes(30).map(lengthEncodedString);
const ERROR = new SqlError(1064, '42000', 'no').payload;

function result(hasEof: boolean, columns: number, rows: readonly Buffer[], status: number): Buffer[] {
  const eof = hasEof
    ? Buffer.concat([int(3, 0xfe), int(2, status)])
    : Buffer.concat([int(1, 0xfe), okPayload(plainOk(status)).subarray(1)]);
  if (columns === 0) return [okPayload(plainOk(status))];
  return [
    int(1, columns),
    ...Array.from({ length: columns }, () => raw('\x03def')),
    ...(hasEof ? [eof] : []),
    ...rows,
    eof,
  ];
}

const response = fc
  .tuple(
    fc.boolean(),
    fc.array(fc.tuple(fc.nat(3), fc.array(row, { maxLength: 4 })), { minLength: 1, maxLength: 3 }),
    fc.option(fc.nat()),
  )
  .map(([hasEof, results, failsAt]) => {
    const all = results.flatMap(([columns, rows], index) =>
      result(hasEof, columns, rows, index < results.length - 1 ? STATUS.MORE_RESULTS : 0),
    );
    const payloads = failsAt === null ? all : [...all.slice(0, failsAt % all.length), ERROR];
    return {
      hasEof,
      fails: failsAt !== null,
      sent: Buffer.concat(payloads.map((payload, index) => packet(index + 1, payload))),
    };
  });

function fed(parser: ResponseStreamParser, sent: Buffer, sizes: readonly number[]) {
  const out: Buffer[] = [];
  let unread = EMPTY;
  let at = 0;
  for (let index = 0; at < sent.length; index += 1) {
    const size = sizes[index % sizes.length] ?? 1;
    unread = Buffer.concat([unread, sent.subarray(at, at + size)]);
    at += size;
    unread = unread.subarray(parser.feed(unread, out));
  }
  return { passed: Buffer.concat(out), unread };
}

const sizes = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1, maxLength: 5 });

test("the pooler forwards a server's response unchanged and detects its exact end, however the stream is divided", async () => {
  await fc.assert(
    fc.property(response, sizes, bytes(9), ({ hasEof, fails, sent }, sizes, next) => {
      const parser = new ResponseStreamParser('result', hasEof ? 0 : CLIENT.DEPRECATE_EOF, {});
      const { passed, unread } = fed(parser, Buffer.concat([sent, next]), sizes);
      assert.deepEqual(
        [passed, unread, parser.isDone, parser.error?.errno],
        [sent, next, true, fails ? 1064 : undefined],
      );
    }),
    RUNS,
  );
});

test("the pooler's response parser throws nothing but a ProtocolError on a damaged response", async () => {
  const shape = fc.constantFrom<ResponseKind>('result', 'rows', 'prepared', 'text');
  await fc.assert(
    fc.property(damaged(response.map(({ sent }) => sent)), shape, sizes, (sent, shape, sizes) => {
      for (const capabilities of [0, SUPPORTED])
        orRefused(() => fed(new ResponseStreamParser(shape, capabilities, {}), sent, sizes));
    }),
    RUNS,
  );
});

test('the pooler does not mistake a 16 MB row for the end of a result, even if its packets begin like EOF or ERR', () => {
  const [count, column, , eof] = result(false, 1, [EMPTY], 0).map((payload) => packet(1, payload));
  const parts = [packet(3, Buffer.alloc(FULL_PACKET_BYTES, 0xfe)), packet(4, Buffer.alloc(5, 0xff))];
  const sent = Buffer.concat([count, column, ...parts, eof].map((one) => one ?? assert.fail()));
  const parser = new ResponseStreamParser('result', CLIENT.DEPRECATE_EOF, {});
  assert.ok(fed(parser, sent, [1_000_003]).passed.equals(sent));
  assert.deepEqual([parser.isDone, parser.error], [true, undefined]);
});

test('the pooler strips session state changes from an OK packet for a client that has not asked for session tracking', () => {
  const parser = new ResponseStreamParser('result', 0, { shown: (ok) => ({ ...ok, changes: [] }) });
  assert.deepEqual(fed(parser, packet(1, WITH_CHANGES), [3]).passed, packet(1, okPayload(plainOk(0))));
});
