/** POST / stores its body as a note. GET / lists the last 100, the newest first. */
import { randomUUID } from 'node:crypto';
import express, { type NextFunction, type Request, type Response } from 'express';
import { connect } from './database.ts';
import { isTransient, retry } from './retry.ts';

/** Milliseconds. A lost node closes no connection, so only a timeout tells. knex then discards the connection. */
const QUERY_TIMEOUT = 10_000;

const database = connect();
const app = express();

app.get('/', async (_request, response) => {
  response.json(
    await retry(() =>
      database('notes').orderBy('id', 'desc').limit(100).pluck('text').timeout(QUERY_TIMEOUT),
    ),
  );
});

app.post('/', express.text({ type: () => true, limit: '16kb' }), async (request, response) => {
  if (!request.body) return void response.status(400).send('send the note as the body');
  // the same for every attempt, so that a retry cannot store the note twice
  const note = { request_id: randomUUID(), text: request.body };
  await retry(() => database('notes').insert(note).onConflict().merge(['request_id']).timeout(QUERY_TIMEOUT));
  response.status(201).send('stored');
});

app.use((error: unknown, _request: Request, response: Response, next: NextFunction) => {
  if (!isTransient(error)) return next(error);
  console.error(error);
  response.status(503).send('the database does not answer');
});

const server = app.listen(Number(process.env.PORT ?? 8_080));
process.once('SIGTERM', () => server.close(() => void database.destroy()));
