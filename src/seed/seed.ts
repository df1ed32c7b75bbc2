/**
 * Seeds a follower: checks the source, copies it into the volume's `copy` folder, and runs adopt.sh to make
 * that the data directory. It is safe to run again after being killed at any point.
 */
import { Permanent } from '../errors.ts';
import { compareVersions } from '../mysql/dialect-for-version.ts';
import type { PrivateServer } from '../private-server/control-temporary-mysqld.ts';
import type { Source } from './connect-to-source.ts';
import type { Preflight } from './preflight/preflight.ts';
import { seedSuccessMessage } from './success-message.ts';

export interface SeedSteps {
  /** Starts the Job's temporary mysqld on a new, empty data directory. */
  startEmpty(): Promise<void>;
  /** Stops the Job's temporary mysqld and removes its data. */
  discard(): Promise<void>;
  check(source: Source): Promise<Preflight>;
  /**
   * Resolves with an error message if a promotion is requested, but the backup bucket cannot be read or has
   * newer data than the source, from a Mysql that was promoted earlier. Otherwise resolves with undefined.
   */
  checkBucket(source: Source): Promise<string | undefined>;
  /**
   * Makes a logical copy of the source in the Job's temporary mysqld, which must be empty. Resolves with
   * warnings about values and accounts that could not be copied exactly.
   */
  copy(source: Source, preflight: Preflight): Promise<readonly string[]>;
  disableEvents(): Promise<void>;
  /**
   * Saves the success message on the volume. The last step, adopt.sh, reports it as the termination message,
   * even if that step runs in a later pod of the Job.
   */
  keepOutcome(message: string): void;
}

export interface Seed {
  readonly server: Pick<PrivateServer, 'isRestored' | 'version' | 'run' | 'start' | 'stop'>;
  readonly steps: SeedSteps;
  readonly readSource: () => Source;
  readonly say: (line: string) => void;
}

/**
 * The oldest MySQL version that supports spec.follow, which needs two features that Group Replication gained
 * in it: member actions and the MYSQL communication stack.
 */
const MIN_FOLLOWER_VERSION = '8.0.27';

/**
 * Makes the initial copy of the replication source, unless an earlier pod has finished it, and turns it into
 * a member's data directory. Resolves with the Job's termination message.
 */
export async function seed(job: Seed): Promise<string> {
  if (!(await job.server.isRestored())) await fill(job);
  const { exitCode, message } = await job.server.run('adopt.sh');
  if (exitCode !== 0) throw new Permanent(message || `adopt.sh ended with ${exitCode}`);
  return message;
}

async function fill(job: Seed): Promise<void> {
  const { server, steps, say } = job;
  const version = await server.version();
  if (compareVersions(version, MIN_FOLLOWER_VERSION) < 0)
    throw new Permanent(
      `MySQL ${version} cannot follow another server: set spec.image to ${MIN_FOLLOWER_VERSION} or later`,
    );
  const source = job.readSource();

  say(`checking ${source.host}`);
  await steps.startEmpty();
  const preflight = await steps.check(source);
  for (const line of [...preflight.obstacles, ...preflight.warnings]) say(line);
  const refusal = preflight.refusal ?? (await steps.checkBucket(source));
  if (refusal) {
    await steps.discard();
    throw new Permanent(refusal);
  }

  const isCloned = preflight.canClone && (await clone(job, source));
  const warnings = isCloned ? [] : await steps.copy(source, preflight);
  await steps.disableEvents();
  await server.stop();
  steps.keepOutcome(
    seedSuccessMessage(`${isCloned ? 'Cloned' : 'Copied'} ${source.host}.`, [
      ...warnings,
      ...preflight.warnings,
    ]),
  );
  say(['the copy is complete.', ...warnings].join(' '));
}

/**
 * Tries to copy the source with the CLONE plugin, and returns true on success. Either way, the Job's
 * temporary mysqld is running afterwards: on the cloned data, or on an empty data directory after a failure.
 */
async function clone({ server, steps, say }: Seed, source: Source): Promise<boolean> {
  await steps.discard();
  say(`cloning ${source.host}: the container "server" logs the progress`);
  const { exitCode, message } = await server.run('clone.sh', {
    DONORS: `${source.host}:${source.port}`,
    CLONE_USER: source.user,
    CLONE_PASSWORD: source.password,
    CLONE_CA: source.caFile ?? '',
  });
  if (exitCode === 0) {
    await server.start();
    return true;
  }
  say(`the clone has failed, so the rows are copied instead: ${message}`);
  await steps.startEmpty();
  return false;
}
