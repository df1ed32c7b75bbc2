/**
 * Simulates what each container of a Job does to the members, the volume and the bucket. A simulated server's
 * data is its GTID set, and an optional string for each transaction that stands for a row. Naming, manifests,
 * retention and the choice of a backup use the production code.
 */
import { createHash } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { type MysqlRef, refKey } from '../../../api/object-names-labels-and-ports.ts';
import { notCompared, verdictOf } from '../../../backup/compare/verdict.ts';
import type { Checksums, NotCompared, TableSum } from '../../../backup/job/live-table-checksums-file.ts';
import { initOnlyVariablesIn, type ServerFacts } from '../../../backup/job/parse-server-facts-file.ts';
import { readSettings } from '../../../backup/job/settings.ts';
import { Catalogue } from '../../../backup/repository/backup-catalogue.ts';
import { folderOf, newName } from '../../../backup/repository/backup-object-names.ts';
import { BinlogCatalogue } from '../../../backup/repository/binlog-catalogue.ts';
import type { Manifest } from '../../../backup/repository/manifest.ts';
import { prune } from '../../../backup/repository/prune.ts';
import { ArchiveReader } from '../../../backup/restore/binlog-archive-reader.ts';
import { Selection } from '../../../backup/restore/cutoff.ts';
import {
  describeRestore,
  planRestore,
  planRestoreToGtidSet,
  type RestorePlan,
} from '../../../backup/restore/plan.ts';
import { obstacleToOpening } from '../../../backup/restore/server-compatibility.ts';
import type { TerminationMessage } from '../../../backup/status/termination-message.ts';
import type { Store } from '../../../backup/store/store.ts';
import { Permanent, Retryable } from '../../../errors.ts';
import { parseFollowSettings } from '../../../mysql/config/follow-settings-codec.ts';
import { contains, count, formatGtidSet, parseGtidSet, union } from '../../../mysql/gtid.ts';
import { type GroupModel, type Rows, type Server, versionOf } from '../mysql/index.ts';

/** Everything that a step can use while it runs in a Job's container. */
export interface StepContext {
  readonly model: GroupModel;
  readonly env: Readonly<Record<string, string>>;
  readonly image: string;
  readonly store: Store;
  /** The Mysql that the Job belongs to. */
  readonly cluster: MysqlRef;
  /** The UID of the volume claim that holds the Job's data. */
  readonly volume: string;
  /** Four characters of the pod's UID, which replace the random suffix of a backup's name. */
  readonly nameSuffix: string;
  readonly started: Date;
  readonly now: Date;
  /** The contents of the Job's volume, through which a container passes its results to the next. */
  readonly left: VolumeContents;
  /** Appends a line to the container's log. */
  readonly say: (text: string) => void;
}

export interface VolumeContents {
  /**
   * The version and settings of the server that the data was cloned from, or of the server that will open the
   * data.
   */
  facts?: ServerFacts;
  data?: Data;
  outcome?: TerminationMessage;
  checksums?: Checksums | NotCompared;
  /** The target time of a point-in-time restore, and when the Job first tried to reach that target. */
  asked?: { readonly target: number | undefined; readonly at: Date };
}

interface Data {
  readonly executed: string;
  readonly version: string;
  readonly rows?: Rows;
}

export interface Step {
  /** The step's duration in milliseconds, as measured with 2 GB of data on two cores. */
  readonly durationMs: number;
  /**
   * For this many milliseconds, a Retryable error makes the step run again instead of failing the container.
   */
  readonly timeout?: number;
  readonly run: (context: StepContext) => Promise<TerminationMessage | undefined>;
  /** The step that the same container runs after this one. */
  readonly next?: Step;
}

const signal = new AbortController().signal;
const OBJECT = 'model.json';
/**
 * How long a verification waits for the binlog archive to reach the GTID set at which the live checksums were
 * taken.
 */
const ARCHIVE_TIMEOUT_MS = 600_000;

const UNDO: Step = {
  durationMs: 100,
  run: () => Promise.reject(new Permanent('simulated servers have no rows to revert: use real ones')),
};

/** The first step of each container, by the name of the container's command or script. */
export const STEPS: Readonly<Record<string, Step>> = {
  passwd: { durationMs: 100, run: async () => undefined },
  history: {
    durationMs: 100,
    run: () => Promise.reject(new Permanent('simulated servers have no binary log to search: use real ones')),
  },
  undo: UNDO,
  'undo-log': UNDO,
  check: { durationMs: 1_000, timeout: 600_000, run: check },
  clone: { durationMs: 6_000, timeout: 60_000, run: clone },
  upload: { durationMs: 6_000, run: upload },
  facts: { durationMs: 1_000, run: facts },
  checksum: { durationMs: 2_000, run: checksum },
  compare: { durationMs: 5_000, run: compare },
  fetch: {
    durationMs: 1_000,
    timeout: 2 * ARCHIVE_TIMEOUT_MS,
    run: find,
    next: { durationMs: 12_000, run: fetchBackup },
  },
  seed: { durationMs: 1_000, run: seed, next: { durationMs: 3_000, run: adopt } },
  adopt: { durationMs: 1_500, run: adopt },
  // A simulated replay applies every transaction, so there is only a verification's outcome to pass on.
  report: {
    durationMs: 100,
    run: async ({ env, left }) => (env.ADOPT === 'verify' ? left.outcome : undefined),
  },
  // Simulated tables have no full-text indexes to rebuild.
  'full-text': { durationMs: 100, run: async () => undefined },
};

async function check({ env, store, model, say }: StepContext): Promise<undefined> {
  const { cluster } = readSettings(env);
  const probe = `${folderOf(cluster)}probe`;
  await store.put(probe, Buffer.from('mysql-operator has tried whether it can write here\n'), signal);
  await store.delete(probe, signal);
  say(`the data will be copied from ${donorIn(model, cluster).pod}`);
}

/** Returns an ONLINE member to copy from, preferably a secondary. Throws Retryable if there is none. */
function donorIn(model: GroupModel, { namespace, name }: MysqlRef): Server {
  const online = model
    .clusterOf(namespace, name)
    .filter((server) => server.isResponsive && server.state === 'ONLINE' && server.hasMajority);
  const donor = online.find(({ role }) => role === 'SECONDARY') ?? online[0];
  if (!donor) throw new Retryable(`no member of ${namespace}/${name} is ONLINE in a group that works`);
  return donor;
}

async function clone({
  env,
  model,
  cluster,
  image,
  left,
  now,
  started,
  say,
}: StepContext): Promise<undefined> {
  const donor = donorIn(
    model,
    env.CLONE_USER === undefined ? cluster : clusterBehind(env.DONORS ?? '', cluster),
  );
  const executed = formatGtidSet(donor.volume.executed);
  const { rows } = donor.volume;
  left.data = { executed, version: donor.version, ...(rows && { rows }) };
  left.facts = new Map([
    ...factsOf(image),
    ['GTID_EXECUTED', executed],
    ['STARTED', wholeSeconds(started)],
    ['TIME', wholeSeconds(new Date(now.getTime() + 999))],
  ]);
  say(`copied ${sizeOf(executed)} from ${donor.pod}`);
}

/**
 * Returns the Mysql that a donor's Service DNS name refers to, such as `db.shop.svc` or
 * `db-0.db-nodes.shop.svc:3306`.
 */
function clusterBehind(donor: string, { namespace }: MysqlRef): MysqlRef {
  const labels = donor.replace(/:\d+$/, '').split('.');
  const end = labels.indexOf('svc');
  const [service = '', within = namespace] = end < 0 ? labels : labels.slice(Math.max(0, end - 2), end);
  return { namespace: within, name: service.replace(/-(nodes|read)$/, '') };
}

/**
 * Copies the data of a follower's source, without the preflight checks. Only tests can create a simulated
 * source.
 */
async function seed({ env, model, image, left }: StepContext): Promise<undefined> {
  const { host = '' } = parseFollowSettings(env.FOLLOW_SOURCE ?? '') ?? {};
  const source = model.channels.sources.get(host);
  if (!source) throw new Permanent('modelled servers cannot follow a source: start again with --mysqld');
  if (source.condition.isAway) throw new Permanent(`no connection to ${host}`);
  left.data = { executed: formatGtidSet(source.executed), version: versionOf(image), rows: source.rows };
  left.outcome = { restored: { message: `Copied ${host}.` } };
}

async function upload({ env, store, left, nameSuffix, now, say }: StepContext): Promise<TerminationMessage> {
  const { cluster, keep, place } = readSettings(env);
  const { facts: known = new Map<string, string>(), data } = left;
  const started = new Date(known.get('STARTED') ?? now);
  const name = newName(started).replace(/....$/, nameSuffix);
  const catalogue = new Catalogue(store, cluster);
  const content = Buffer.from(JSON.stringify(data));
  await store.put(catalogue.key(name, OBJECT), content, signal);
  const time = known.get('TIME') ?? '';
  const bytes = content.length;
  const seconds = Math.round((now.getTime() - started.getTime()) / 1_000);
  const manifest: Manifest = {
    format: 1,
    name,
    cluster: refKey(cluster),
    server: known.get('VERSION') ?? '',
    time,
    started: wholeSeconds(started),
    seconds,
    gtidExecuted: data?.executed ?? '',
    fixed: initOnlyVariablesIn(known),
    dataBytes: bytes,
    bytes,
    objects: [{ key: OBJECT, bytes, sha256: createHash('sha256').update(content).digest('hex') }],
  };
  await catalogue.complete(manifest, signal);
  say(`backup ${name} is complete: ${sizeOf(manifest.gtidExecuted)} in ${place}`);
  const { first = time, warnings } = await prune(
    catalogue,
    new BinlogCatalogue(store, cluster),
    { keep, executed: manifest.gtidExecuted },
    now,
    signal,
  );
  const warning = warnings.length > 0 ? { warning: warnings.join('. ') } : {};
  return {
    backup: {
      name,
      time,
      bytes,
      seconds,
      version: manifest.server,
      dataBytes: bytes,
      gtidExecuted: manifest.gtidExecuted,
    },
    first,
    ...warning,
  };
}

async function facts({ image, left }: StepContext): Promise<undefined> {
  left.facts = factsOf(image);
}

const factsOf = (image: string): Map<string, string> =>
  new Map([
    ['VERSION', versionOf(image)],
    ['VAR_innodb_data_file_path', 'ibdata1:12M:autoextend'],
    ['VAR_innodb_page_size', '16384'],
    ['VAR_lower_case_table_names', '0'],
  ]);

/** Plans the restore and discards the plan, so that an impossible restore fails before the download. */
async function find(context: StepContext): Promise<undefined> {
  await choosePlan(context);
}

/**
 * Plans a verification's restore to exactly the GTID set at which the running Mysql's tables were
 * checksummed, so that the two can be compared. Returns undefined if there are no checksums or that set
 * cannot be reached. Throws Retryable while the binlog archive may still catch up.
 */
async function planToChecksums({ env, store, left, now }: StepContext): Promise<RestorePlan | undefined> {
  const { checksums } = left;
  if (!checksums || 'why' in checksums) return undefined;
  const plan = await planRestoreToGtidSet(
    { settings: readSettings(env), store, signal },
    parseGtidSet(checksums.executed),
  );
  if (!('why' in plan)) return plan;
  if (plan.mayCome && now.getTime() - Date.parse(checksums.time) < ARCHIVE_TIMEOUT_MS)
    throw new Retryable(plan.why);
  left.checksums = { why: plan.why };
  return undefined;
}

async function choosePlan(context: StepContext): Promise<RestorePlan> {
  const { env, store, left, now } = context;
  const settings = readSettings(env);
  const { targetTime: target } = settings;
  if (left.asked?.target !== target || !left.asked) left.asked = { target, at: now };
  const choice =
    (await planToChecksums(context)) ?? (await planRestore({ settings, store, signal }, left.asked.at));
  const obstacle = obstacleToOpening(choice.backup, left.facts ?? new Map());
  if (obstacle) throw new Permanent(obstacle);
  return choice;
}

async function fetchBackup(context: StepContext): Promise<undefined> {
  const { env, store, left, say } = context;
  const settings = readSettings(env);
  // Plan again, because backups may have been deleted since the previous step.
  const choice = await choosePlan(context);
  const { name, time } = choice.backup;
  const { data, selection } = await replay(settings, store, choice);
  left.data = data;
  left.outcome = settings.verify
    ? { verified: { name, time } }
    : { restored: { message: describeRestore(choice, selection) } };
  say(
    `fetched backup ${name} of ${time} and ${count(selection.taken)} later transactions: ${sizeOf(left.data.executed)}`,
  );
}

/**
 * Applies a restore plan's binlog segments to its backup, and returns the resulting data and the selected
 * transactions. src/dev/fakes/archiver-binlog-source.ts describes the format of a simulated log.
 */
export async function replay(
  settings: ReturnType<typeof readSettings>,
  store: Store,
  { backup, segments, cutoff, only }: RestorePlan,
): Promise<{ readonly data: Data; readonly selection: Selection }> {
  const key = new Catalogue(store, settings.cluster).key(backup.name, OBJECT);
  const base = JSON.parse(await text(store.get(key, signal))) as Data;
  const log = new ArchiveReader({ settings, store, signal });
  const rows = { ...base.rows };
  const selection = new Selection(parseGtidSet(backup.gtidExecuted), cutoff, only);
  for (const segment of segments) {
    const lines = (await text(log.read(segment, (stored) => stored))).split('\n').filter(Boolean);
    for (const [gtid = '', time, row] of lines.map((line) => line.split(' '))) {
      const [source = '', number] = gtid.split(':');
      const transaction = { source, number: Number(number), committedAt: Number(time), origin: 1 };
      if (selection.takes(transaction) && row !== undefined) rows[gtid] = row;
    }
  }
  const executed = formatGtidSet(union(parseGtidSet(base.executed), selection.taken));
  return { data: { ...base, executed, ...(Object.keys(rows).length > 0 && { rows }) }, selection };
}

async function adopt({
  env,
  model,
  volume,
  cluster,
  left,
  say,
}: StepContext): Promise<TerminationMessage | undefined> {
  if (!left.data) throw new Permanent('the volume holds no copy of a server');
  if (env.ADOPT === 'prepare') return undefined;
  if (env.ADOPT === 'verify') {
    say('the backup is good');
    return left.outcome;
  }
  const isEmpty = model.restore(volume, cluster, left.data);
  if (!isEmpty) {
    throw new Permanent(
      'the volume holds data already, and a restore never touches it: restore into a new Mysql',
    );
  }
  say(`the data is in place: ${sizeOf(left.data.executed)}`);
  return left.outcome;
}

async function checksum({ model, cluster, left, now, say }: StepContext): Promise<undefined> {
  try {
    const { pod, version, volume } = donorIn(model, cluster);
    const data = { executed: formatGtidSet(volume.executed), version, rows: volume.rows ?? {} };
    left.checksums = {
      time: wholeSeconds(now),
      executed: data.executed,
      tables: tablesOf(data),
      hadDdl: false,
    };
    say(`took checksums on ${pod}`);
  } catch (error) {
    if (!(error instanceof Retryable)) throw error;
    left.checksums = { why: `the live data could not be read: ${error.message}` };
  }
}

/** Returns the table checksums of simulated data, whose rows are all in one table. */
function tablesOf({ executed, rows = {} }: Data): TableSum[] {
  const applied = parseGtidSet(executed);
  const visible = Object.entries(rows).filter(([gtid]) => contains(applied, parseGtidSet(gtid)));
  return [{ schema: 'model', name: 'rows', checksum: JSON.stringify(visible.sort()) }];
}

async function compare({ left: { data, outcome, checksums } }: StepContext): Promise<TerminationMessage> {
  if (!data || !checksums || !outcome || !('verified' in outcome))
    throw new Permanent('the volume holds no copy of a server');
  if ('why' in checksums) return notCompared(outcome.verified, checksums.why);
  return verdictOf(outcome.verified, checksums, { executed: data.executed, tables: tablesOf(data) });
}

const sizeOf = (executed: string): string => `${count(parseGtidSet(executed))} transactions`;

const wholeSeconds = (time: Date): string => time.toISOString().replace(/\.\d+/, '');
