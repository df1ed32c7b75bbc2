/**
 * Implements the steps of the seed Job, which makes the initial copy for spec.follow. They act on the source,
 * the Job's temporary mysqld and its volume; seed.ts decides their order.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SHARED } from '../backup/job/context-and-shared-paths.ts';
import type { TerminationMessage } from '../backup/status/termination-message.ts';
import { Permanent } from '../errors.ts';
import { prepareSession } from '../mysql/checksum/prepare-session.ts';
import { CREATE_MARKER, canChooseForeignKeys, NATIVE_KEYS } from '../mysql/config/foreign-keys-marker.ts';
import { parseGtidSet } from '../mysql/gtid.ts';
import { errorNumberOf } from '../mysql/source/client-error-numbers.ts';
import { QUERY_TIMEOUT_MS } from '../mysql/sql/queryable.ts';
import { quoteText } from '../mysql/sql/quote.ts';
import type { Session } from '../mysql/sql/session.ts';
import type { PrivateServer } from '../private-server/control-temporary-mysqld.ts';
import { type Bucket, checkBucketForNewerData } from './check-bucket-for-newer-data.ts';
import { connectTo, type Source } from './connect-to-source.ts';
import { copyDatabases } from './copy/copy.ts';
import { copyAccounts, missingDefiners } from './copy-accounts.ts';
import { disableEvents } from './disable-scheduled-events.ts';
import { connectionFailedMessage } from './preflight/connection-errors.ts';
import { predictMemberServer } from './preflight/predict-member-settings.ts';
import { checkSource, type Preflight } from './preflight/preflight.ts';
import type { SeedSteps } from './seed.ts';

export interface SeedContext {
  readonly volume: string;
  /** The folder where the members' ConfigMap is mounted. */
  readonly config: string;
  /** The follower's group name. */
  readonly group: string;
  /** The follower's backup bucket. Undefined if it has no backups, or if no promotion is requested yet. */
  readonly bucket?: Bucket | undefined;
}

/** The server's tmpdir for sorting indexes. It is on the volume, because the node's disk may be too small. */
const SORT_FOLDER = 'job/tmp';
/** The data directory of the clone's recipient, which a failed clone.sh leaves behind. */
const RECIPIENT = 'job/recipient';
/**
 * The timeout for enabling the redo log again, in milliseconds. That statement flushes the whole buffer pool.
 */
const FLUSH_TIMEOUT_MS = 3_600_000;

async function openSession(connect: () => Promise<Session>): Promise<Session> {
  const session = await connect();
  await prepareSession(session);
  return session;
}

/**
 * Marks the copy for InnoDB's own foreign keys if the source uses them, as a source without the variable
 * does. A promotion then does not change what REPLACE deletes.
 */
async function copyKindOfKeys(origin: Session, target: Session): Promise<void> {
  const [[, value] = []] = await origin.query(
    `SHOW GLOBAL VARIABLES LIKE '${NATIVE_KEYS}'`,
    QUERY_TIMEOUT_MS,
  );
  if (value !== 'OFF') await target.query(CREATE_MARKER, QUERY_TIMEOUT_MS);
}

export class ServerSteps implements SeedSteps {
  readonly #server: PrivateServer;
  readonly #places: SeedContext;
  readonly #say: (line: string) => void;

  constructor(server: PrivateServer, places: SeedContext, say: (line: string) => void) {
    this.#server = server;
    this.#places = places;
    this.#say = say;
  }

  async startEmpty(): Promise<void> {
    for (const left of [RECIPIENT, SHARED.promised, SHARED.outcome]) this.#remove(left);
    mkdirSync(this.#path(SORT_FOLDER), { recursive: true });
    await this.#server.create();
    // The doublewrite buffer is not needed, because the Job starts from scratch after a crash.
    await this.#server.start(['innodb_doublewrite = OFF', `tmpdir = ${this.#path(SORT_FOLDER)}`]);
  }

  async discard(): Promise<void> {
    await this.#server.stop();
    this.#remove(SHARED.copy);
  }

  async check(source: Source): Promise<Preflight> {
    using target = await openSession(() => this.#server.connect());
    using sessions = new DisposableStack();
    return await checkSource({
      source,
      connect: async () => sessions.use(await connectTo(source)),
      own: await predictMemberServer(target, readFileSync(join(this.#places.config, 'my.cnf'), 'utf8')),
    });
  }

  async checkBucket(source: Source): Promise<string | undefined> {
    const { bucket } = this.#places;
    if (!bucket) return undefined;
    this.#say(`checking ${bucket.settings.place} for later data than those of ${source.host}`);
    using origin = await openSession(() => connectTo(source));
    const [row] = await origin.query('SELECT @@global.gtid_executed', QUERY_TIMEOUT_MS);
    return await checkBucketForNewerData(bucket, parseGtidSet(row?.[0] ?? ''));
  }

  async copy(source: Source, { excludedSchemas }: Preflight): Promise<readonly string[]> {
    const server = this.#server;
    const say = this.#say;
    const connectTarget = () => server.connect();
    const connectSource = () =>
      connectTo(source).catch((cause: unknown) =>
        Promise.reject(new Permanent(connectionFailedMessage(source, cause), { cause })),
      );
    // Load the time zones first, because a scheduled event may use a named zone.
    await server.loadTimeZones();
    {
      using target = await openSession(connectTarget);
      await target.query('SET GLOBAL super_read_only = OFF', QUERY_TIMEOUT_MS);
      await target.query('ALTER INSTANCE DISABLE INNODB REDO_LOG', QUERY_TIMEOUT_MS);
    }
    const copied = await copyDatabases({
      connectSource,
      connectTarget,
      excludedSchemas,
      say,
      signal: server.signal,
      expectProgress: (isExpected) => server.expectProgress(isExpected),
    });
    server.expectProgress(false);

    // Open new sessions, because the copy may have taken longer than any wait_timeout.
    using target = await openSession(connectTarget);
    using origin = await openSession(connectSource);
    say('copying the accounts');
    const accounts = await copyAccounts(origin, target, say).catch((cause: unknown) =>
      // Report only the error number, because the server's message could quote a password hash.
      Promise.reject(new Permanent(`the accounts cannot be copied: error ${errorNumberOf(cause)}`)),
    );
    // If the source has no GTIDs yet, add one. Otherwise the other members would treat this member as empty.
    const executed = copied.executed || `${this.#places.group}:1`;
    await target.query(`SET GLOBAL gtid_purged = ${quoteText(executed)}`, QUERY_TIMEOUT_MS);
    await target.query('ALTER INSTANCE ENABLE INNODB REDO_LOG', FLUSH_TIMEOUT_MS);
    if (canChooseForeignKeys(await server.version())) await copyKindOfKeys(origin, target);
    writeFileSync(this.#path(SHARED.promised), `${executed}\n`);
    return [...copied.warnings, ...accounts, ...(await missingDefiners(target))];
  }

  async disableEvents(): Promise<void> {
    using target = await openSession(() => this.#server.connect({ asBytes: true }));
    await target.query('SET GLOBAL super_read_only = OFF', QUERY_TIMEOUT_MS);
    await disableEvents(target, await this.#server.version());
  }

  keepOutcome(message: string): void {
    const outcome: TerminationMessage = { restored: { message } };
    writeFileSync(this.#path(SHARED.outcome), JSON.stringify(outcome));
  }

  #path(name: string): string {
    return join(this.#places.volume, name);
  }

  #remove(name: string): void {
    rmSync(this.#path(name), { recursive: true, force: true });
  }
}
