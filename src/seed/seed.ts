/**
 * Seeds a follower: checks the source, copies it into the volume's `copy` folder, and runs adopt.sh to make
 * that the data directory. It is safe to run again after being killed at any point.
 */
import { Permanent } from '../errors.ts';
import { compareVersions } from '../mysql/dialect.ts';
import type { PrivateServer } from '../private-server/server.ts';
import type { Preflight } from './preflight/preflight.ts';
import type { Source } from './source.ts';
import { outcomeMessage } from './success-message.ts';

export interface SeedSteps {
  /** Starts the private server on a new, empty data directory. */
  startEmpty(): Promise<void>;
  /** Stops the private server and removes its data. */
  discard(): Promise<void>;
  check(source: Source): Promise<Preflight>;
  /** Resolves with a refusal if the copy would be promoted in place of later data in the bucket. */
  checkBucket(source: Source): Promise<string | undefined>;
  /** Copies the source into the empty private server by SQL. Resolves with warnings about what differs. */
  copy(source: Source, preflight: Preflight): Promise<readonly string[]>;
  disableEvents(): Promise<void>;
  /** Saves the success message on the volume for adopt.sh, which reports it even after a retry. */
  keepOutcome(message: string): void;
}

export interface Seed {
  readonly server: Pick<PrivateServer, 'isRestored' | 'version' | 'run' | 'start' | 'stop'>;
  readonly steps: SeedSteps;
  readonly readSource: () => Source;
  readonly say: (line: string) => void;
}

/**
 * The oldest MySQL version that can be a follower. It introduced member actions and the MYSQL communication
 * stack.
 */
const MIN_FOLLOWER_VERSION = '8.0.27';

/** Runs the seed and resolves with the termination message. */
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
    outcomeMessage(`${isCloned ? 'Cloned' : 'Copied'} ${source.host}.`, [...warnings, ...preflight.warnings]),
  );
  say(['the copy is complete.', ...warnings].join(' '));
}

/**
 * Tries to clone the source, and returns true on success. The private server runs afterwards: on the cloned
 * data, or empty after a failure.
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
