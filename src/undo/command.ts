/**
 * The `backup undo` command, which the Job of `kubectl mysql undo` runs. See src/api/undo.ts for its output.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { HistoryEntry } from '../api/history.ts';
import { OLDEST_UNDO_VERSION, type UndoLine, type UndoPlan, type UndoRequest } from '../api/undo.ts';
import { targetOf } from '../backup/full/query-members.ts';
import type { BackupJobContext } from '../backup/job/context-and-shared-paths.ts';
import { addressOf, readSettings } from '../backup/job/settings.ts';
import { storeFrom } from '../backup/store/from-env.ts';
import { Permanent } from '../errors.ts';
import { compareVersions } from '../mysql/dialect-for-version.ts';
import { isGtidSet, parseGtidSet } from '../mysql/gtid.ts';
import { serverError } from '../mysql/sql/classify-errors.ts';
import { type PrivateServer, withPrivateServer } from '../private-server/control-temporary-mysqld.ts';
import { isSessionError } from '../seed/copy/copy-errors.ts';
import { messageOf } from '../util/error-message.ts';
import { assertNoneReplaced, classify, reverseOfRename } from './base/classify-mistakes.ts';
import { OwnGtids } from './base/own-gtids.ts';
import { Primary } from './base/primary.ts';
import { CannotUndo } from './base/session.ts';
import { conflictsFile, waitForAnswer } from './exchange-files.ts';
import { findDdlSince, findTransactions } from './find-mistakes.ts';
import { restoreAndRecord } from './restore-and-record.ts';
import { NewConflicts, Undo } from './undo.ts';

type Print = (line: UndoLine) => void;

/** How long the program stays after its last line, so that the plugin can fetch the conflicts. */
const LINGER_MS = 600_000;
const PROGRESS_INTERVAL_MS = 1_000;

function parseRequest(text = ''): UndoRequest {
  const { gtids, excluded }: Partial<UndoRequest> = (/^\{.*\}$/s.test(text) && JSON.parse(text)) || {};
  if (gtids && isGtidSet(gtids) && Array.isArray(excluded)) return { gtids, excluded };
  throw new Permanent(
    'UNDO_REQUEST must be JSON like {"gtids":"3e11fa47-71ca-11e1-9e33-c80aa9429562:23","excluded":[]}',
  );
}

/** Prints at most a line a second, because the kubelet keeps only the end of a long log. */
function progressPrinter(print: Print): (progress: string) => void {
  let last = Number.NEGATIVE_INFINITY;
  return (progress) => {
    if (performance.now() - last < PROGRESS_INTERVAL_MS) return;
    last = performance.now();
    print({ progress });
  };
}

/** Runs the command, and resolves with its exit code. */
export async function runUndo(env: NodeJS.ProcessEnv, print: Print): Promise<number> {
  let run: UndoRun | undefined;
  let code = 0;
  const fail = (error: unknown): void => {
    code = 1;
    const committed = run?.committed;
    print({
      error:
        isOnCopy(error) && FULL_ERRORS.includes(serverError(error) ?? 0) ? VOLUME_IS_FULL : messageOf(error),
      ...(committed && { committed }),
      ...(error instanceof NewConflicts && { hasConflicts: true }),
    });
  };
  try {
    const { signal } = new AbortController();
    const say = progressPrinter(print);
    const settings = { ...readSettings(env), sizeField: 'spec.backup.storage.size' };
    run = new UndoRun(env, { settings, store: storeFrom(env), clock: () => new Date(), say, signal }, print);
    // The server's container must stay to the end, because it empties the volume, with the conflicts on it.
    await withPrivateServer(env, signal, async (server) => {
      await run?.on(server).catch((error: unknown) => {
        // If the restored copy has crashed, withPrivateServer finds the cause in its log.
        if (isOnCopy(error) && serverError(error) === undefined) throw error;
        fail(error);
      });
      run?.primary.close();
      await pause(LINGER_MS);
    });
  } catch (error) {
    run?.primary.close();
    fail(error);
  }
  return code;
}

const isOnCopy = (error: unknown): boolean => isSessionError(error) && error.side === 'target';
/** The errors for a file or a table that cannot grow. */
const FULL_ERRORS = [3, 1021, 1114];
const VOLUME_IS_FULL =
  "the Job's volume has no room for the working tables: set a larger spec.backup.storage.size";

class UndoRun {
  readonly primary: Primary;
  readonly #env: NodeJS.ProcessEnv;
  readonly #job: BackupJobContext;
  readonly #print: Print;
  readonly #request: UndoRequest;
  readonly #own: OwnGtids;

  constructor(env: NodeJS.ProcessEnv, job: BackupJobContext, print: Print) {
    [this.#env, this.#job, this.#print] = [env, job, print];
    this.#request = parseRequest(env.UNDO_REQUEST);
    this.#own = new OwnGtids(this.#request);
    const addresses = [
      ...job.settings.donors,
      ...(env.PRIMARY?.split(',').filter(Boolean).map(addressOf) ?? []),
    ];
    this.primary = new Primary(
      () => Promise.all(addresses.map((one) => targetOf(one, job.settings))),
      job.say,
    );
  }

  /** The GTID set that this undo is known to have committed. */
  get committed(): string {
    return this.#own.committedIn(this.primary.knownExecuted);
  }

  async on(server: PrivateServer): Promise<void> {
    const { primary } = this;
    if (compareVersions(await server.version(), OLDEST_UNDO_VERSION) < 0)
      throw new CannotUndo(`an undo needs MySQL ${OLDEST_UNDO_VERSION} or later`);
    const executed = await primary.executed();
    const { committed } = this;
    const entries = await findTransactions(this.#job, parseGtidSet(this.#request.gtids));
    const mistakes = entries.map(classify);
    const withoutWork = (more: Partial<UndoPlan>): void =>
      this.#print({
        plan: { tables: [], objects: [], statements: [], notes: [], committed, hasWork: false, ...more },
      });
    if (mistakes.every(({ kind }) => kind === 'rename'))
      return withoutWork({ statements: entries.map(reverseOfRename).toReversed(), notes: [RENAME_NOTE] });
    const rename = mistakes.find(({ kind }) => kind === 'rename');
    if (rename) throw new Permanent(`${rename.gtid} is a rename, which can only be undone by itself`);
    if (this.#own.hasBegun(executed, 'whole') && !this.#own.hasBegun(executed, 'definitions'))
      return withoutWork({
        notes: [
          'An earlier run has undone these transactions, and an undo runs only once. If that run was undone in turn, undo the undo that did so.',
        ],
      });

    const findLaterDdl = async (): Promise<HistoryEntry[]> =>
      (await findDdlSince(this.#job, mistakes[0]?.time ?? '')).filter(
        ({ gtid }) => !this.#own.includes(gtid) && !mistakes.some((one) => one.gtid === gtid),
      );
    const { excluded } = this.#request;
    // Refuse what the log already shows before the restore, which can take hours.
    assertNoneReplaced(mistakes, excluded, await findLaterDdl());
    primary.close();
    const recording = await restoreAndRecord(this.#job, server, mistakes, excluded);
    primary.prepare = (session) => recording.workspace.announceFormat(session);
    const context = { primary, own: this.#own, recording, conflictsFile: conflictsFile(this.#env) };
    const undo = await Undo.prepare({ ...context, findLaterDdl });
    const plan = await undo.plan();
    primary.close();
    this.#print({ plan });
    if (!plan.hasWork) return;
    const answer = await waitForAnswer(this.#env);
    this.#print({ progress: 'undoing' });
    this.#print({ result: await undo.apply(plan, answer) });
  }
}

const RENAME_NOTE = 'A rename loses no data, so nothing was changed. Run the statements to reverse it.';
