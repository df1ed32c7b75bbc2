import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Malformed, parseEvent } from './parse.ts';

const binary = {
  'content-type': 'application/json',
  'ce-specversion': '1.0',
  'ce-id': '1',
  'ce-source': 'me',
  'ce-type': 'com.example.mysql.nudge',
  'ce-subject': 'shop/orders',
};
const structured = {
  specversion: '1.0',
  id: '1',
  source: 'me',
  type: 'dev.knative.apiserver.ref.add',
  subject: '/apis/v1/namespaces/shop/pods/orders-0',
  kind: 'Pod',
  apiversion: 'v1',
  name: 'orders-0',
  namespace: 'shop',
};
const structuredHeaders = { 'content-type': 'application/cloudevents+json' };
const without = (object: Record<string, string>, key: string) =>
  Object.fromEntries(Object.entries(object).filter(([name]) => name !== key));

describe('a CloudEvent in binary mode', () => {
  test('has its attributes and extensions in the headers', () => {
    const event = parseEvent(
      { ...binary, 'ce-kind': 'Mysql', 'ce-name': 'orders', 'ce-namespace': 'shop' },
      '',
    );
    assert.deepEqual(event, {
      type: 'com.example.mysql.nudge',
      subject: 'shop/orders',
      kind: 'Mysql',
      apiversion: undefined,
      name: 'orders',
      namespace: 'shop',
    });
  });

  test('is understood whatever its payload is', () => {
    for (const body of ['', '{', '\u0000', '{"name":"another"}', '[]']) {
      assert.equal(parseEvent(binary, body).subject, 'shop/orders');
    }
  });

  test('needs no content type, and may spell it in any way', () => {
    assert.equal(parseEvent(without(binary, 'content-type'), '').subject, 'shop/orders');
    assert.equal(
      parseEvent({ ...binary, 'content-type': 'Application/JSON; Charset=UTF-8' }, '{').subject,
      'shop/orders',
    );
  });

  for (const name of ['ce-specversion', 'ce-id', 'ce-source', 'ce-type']) {
    test(`is malformed without ${name}`, () => {
      assert.throws(() => parseEvent(without(binary, name), ''), Malformed);
      assert.throws(() => parseEvent({ ...binary, [name]: '' }, ''), Malformed);
    });
  }

  test('is malformed when it has another version than 1.0', () => {
    assert.throws(() => parseEvent({ ...binary, 'ce-specversion': '0.3' }, ''), Malformed);
  });
});

describe('a CloudEvent in structured mode', () => {
  const parse = (body: unknown, contentType = 'application/cloudevents+json') =>
    parseEvent({ 'content-type': contentType }, typeof body === 'string' ? body : JSON.stringify(body));

  test('has its attributes and extensions in the body', () => {
    const { type, ...rest } = parse(structured);
    assert.equal(type, 'dev.knative.apiserver.ref.add');
    assert.deepEqual(rest, {
      subject: '/apis/v1/namespaces/shop/pods/orders-0',
      kind: 'Pod',
      apiversion: 'v1',
      name: 'orders-0',
      namespace: 'shop',
    });
  });

  test('may have a charset, capitals in its media type, line breaks around the body, and binary data', () => {
    assert.equal(parse(structured, 'application/CloudEvents+JSON; charset=UTF-8').name, 'orders-0');
    assert.equal(parse(`\n${JSON.stringify(structured)}\n`).name, 'orders-0');
    assert.equal(
      parse({ ...structured, data_base64: 'AAAA', datacontenttype: 'application/octet-stream' }).name,
      'orders-0',
    );
  });

  test('is malformed when its body is not a JSON object with the required attributes', () => {
    const bodies = ['', '{', 'null', '[]', '"text"', '1', JSON.stringify([structured])];
    for (const body of bodies) assert.throws(() => parse(body), Malformed, body);
    for (const name of ['specversion', 'id', 'source', 'type']) {
      assert.throws(() => parse(without(structured, name)), Malformed, name);
      assert.throws(() => parse({ ...structured, [name]: 1 }), Malformed, name);
    }
  });

  test('is read as if an extension were absent when its value is not text', () => {
    assert.equal(parse({ ...structured, name: 1, subject: 'x' }).name, undefined);
  });
});

test('a batch or another event format is malformed, and the message says what to send instead', () => {
  const batch = { 'content-type': 'application/cloudevents-batch+json' };
  assert.throws(() => parseEvent(batch, JSON.stringify([structured])), /post one event a request/);
  const avro = { 'content-type': 'application/cloudevents+avro' };
  assert.throws(() => parseEvent(avro, ''), /use application\/cloudevents\+json, or binary mode/);
});

test('a request that is not a CloudEvent is malformed', () => {
  assert.throws(() => parseEvent({}, ''), Malformed);
  assert.throws(() => parseEvent(structuredHeaders, ''), Malformed);
});
