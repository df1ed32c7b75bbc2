/**
 * A document store for a test, which runs in a pod. It takes 100 ms for a write, and lists its documents at
 * `/`.
 */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';

const documents = new Map<string, string>();

createServer(async (request, response) => {
  const { method, url = '' } = request;
  const body = await text(request);
  if (method === 'GET') return void response.end([...documents.values()].join('\n'));
  await pause(100);
  if (method === 'PUT') documents.set(url, body);
  if (url.endsWith('/_delete_by_query')) documents.clear();
  response.writeHead(method === 'DELETE' && !documents.delete(url) ? 404 : 200).end('{}');
}).listen(9200);
