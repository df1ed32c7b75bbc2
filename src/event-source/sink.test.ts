import assert from 'node:assert/strict';
import type { ServerResponse } from 'node:http';
import { test } from 'node:test';
import { Receiver } from '../../test/support/event-receiver.ts';
import { Endpoint } from './endpoint.ts';
import { Sink, type SinkSettings } from './sink.ts';

const ATTRIBUTES = { id: 'one', source: '/test', type: 'test', specversion: '1.0' };
const headers = Object.entries(ATTRIBUTES).flatMap(([name, value]) => [`ce-${name}`, value]);
const EVENT = {
  id: 'one',
  identity: 'one',
  headers: [...headers, 'content-type', 'application/json'],
  body: '{}',
};
const { signal } = new AbortController();

/** Delivers one event to a sink that answers with these statuses in turn, and then with 200. */
async function deliver(statuses: readonly number[], changes: Partial<SinkSettings> = {}) {
  await using receiver = await Receiver.start();
  receiver.answer = () => statuses[receiver.attempts.length - 1] ?? 200;
  const settings = {
    sink: { url: `${receiver.url}in?token=secret` },
    backoff: { policy: 'linear', delayMs: 1 },
    timeoutMs: 30_000,
    ...changes,
  } as const;
  const sink = new Sink(settings, { onRetry: () => undefined, onDeadLetter: () => undefined });
  return {
    why: await sink.deliver(EVENT, { signal }),
    attempts: receiver.attempts.length,
    url: receiver.url,
  };
}

test('a source sends an event again after the statuses that Knative retries, and after no other', async () => {
  const retried = await deliver([404, 408, 409, 429, 500, 502, 503]);
  assert.deepEqual([retried.why, retried.attempts], [undefined, 8]);
  for (const status of [302, 400, 401, 403, 413, 422]) {
    const { why, attempts } = await deliver([status]);
    assert.deepEqual([why, attempts], [`the sink answers ${status}`, 1]);
  }
});

test('a source gives an event up when its retries are used', async () => {
  const { why, attempts } = await deliver([500, 500, 503], { retries: 2 });
  assert.deepEqual([why, attempts], ['the sink answers 503', 3]);
});

test("a refused event goes to the dead-letter sink with Knative's extensions, but without the query of the sink's URL", async () => {
  await using letters = await Receiver.start();
  letters.answer = () => (letters.attempts.length < 3 ? 503 : 200);
  const { why, url } = await deliver([400], { retries: 0, deadLetterSink: { url: letters.url } });
  const [{ id, knativeerrorcode, knativeerrordest, data } = assert.fail()] = letters.accepted;
  assert.deepEqual(
    [why, id, knativeerrorcode, knativeerrordest, data],
    [undefined, 'one', '400', `${url}in`, {}],
  );
});

test('an event that the dead-letter sink refuses too is not counted as delivered', async () => {
  await using letters = await Receiver.start();
  letters.answer = () => 403;
  const { why } = await deliver([400], { deadLetterSink: { url: letters.url } });
  assert.equal(why, 'the sink answers 400, and the dead-letter sink answers 403');
});

test('a source retries a sink that does not answer in time, and waits for as long as Retry-After asks', async () => {
  await using receiver = await Receiver.start();
  const ending = new AbortController();
  receiver.answer = (_, response) =>
    receiver.attempts.length === 1 ? undefined : void response.writeHead(429, { 'retry-after': '120' }).end();
  const reasons: string[] = [];
  const onRetry = (_: unknown, { why }: { why: string }) => {
    reasons.push(why);
    if (why.includes('429')) setTimeout(() => ending.abort(), 100);
  };
  const sink = new Sink(
    { sink: { url: receiver.url }, backoff: { policy: 'exponential', delayMs: 1 }, timeoutMs: 300 },
    { onRetry, onDeadLetter: () => assert.fail() },
  );
  await assert.rejects(sink.deliver(EVENT, ending), { name: 'AbortError' });
  assert.match(reasons[0] ?? '', /no answer within 0.3 s/);
  assert.equal(reasons.filter((why) => why.includes('429')).length, 1);
});

test("a refusal quotes the sink's Location and the start of its text, but no value of the headers from a Secret", async () => {
  await using receiver = await Receiver.start();
  await using letters = await Receiver.start();
  receiver.answer = (_, response) =>
    void response
      .writeHead(308, { location: 'https://new.test/?t=t0k%2Fen' })
      .end(`unknown\n\x1b[31mtoken t0k/en ${'x'.repeat(100_000)}`);
  letters.answer = () => 400;
  const readHeaders = () => ({ Authorization: 'Bearer t0k/en', 'ce-id': 'forged' });
  const { why = '' } = await deliver([], {
    sink: { url: receiver.url, readHeaders },
    deadLetterSink: { url: letters.url },
  });
  assert.match(
    why,
    /^the sink answers 308 with the Location "https:\/\/new.test\/\?t=\*\*\*" and the text "unknown \[31mtoken \*\*\* x{177}…", and/,
  );
  assert.match(`${receiver.requests}`, /Authorization Bearer t0k\/en/);
  assert.doesNotMatch(
    `${receiver.requests.join().replace(/Bearer t0k/, '')} ${letters.requests}`,
    /forged|t0k/,
  );
});

test('the timeout of one request ends no other', async () => {
  await using receiver = await Receiver.start();
  const held = Promise.withResolvers<ServerResponse>();
  receiver.answer = ({ data }, response) => void (data.isAnswered && held.resolve(response));
  const endpoint = new Endpoint('the sink', { url: receiver.url });
  const other = endpoint.post({ ...EVENT, body: '{"isAnswered":true}' }, 60_000);
  assert.match((await endpoint.post(EVENT, 50))?.why ?? '', /no answer within 0.05 s/);
  (await held.promise).writeHead(204).end();
  assert.equal(await other, undefined);
});
