/** Writes the connection Secrets and the status of each of a Mysql's MysqlDatabases. */
import { currentReadyCondition, type DatabaseUser, type MysqlDatabase } from '../../api/database.ts';
import { connectionSecretName } from '../../api/object-names-labels-and-ports.ts';
import type { GivenPassword } from '../../api/spec-users.ts';
import { Permanent, Retryable } from '../../errors.ts';
import {
  mergeVersions,
  type Versions,
  versionEntry,
} from '../../kubernetes/track-unwatched-object-versions.ts';
import type { TenantOutcome, TenantProblem } from '../../mysql/tenants/tenants-interface.ts';
import { forEachConcurrently } from '../../util/for-each-concurrently.ts';
import { truncateText } from '../../util/truncate-text.ts';
import { keyedDigest } from '../desired/detect-object-drift.ts';
import type { Sources } from '../observe/observe.ts';
import type { Observed } from '../observe/observed.ts';
import { liveVersions, recordedVersions } from './changed-secrets.ts';
import { sizeStatus } from './database-size-status.ts';
import { DROPPED, type Tenant } from './desired-state.ts';
import { NAME_CONFLICT_MESSAGE, secretOf, writeSecrets } from './secrets.ts';
import { notShared, type TenantReport, writeStatus } from './status.ts';

export interface SecretsAndStatusInput {
  readonly observed: Observed;
  readonly key: string;
  /** Each tenant with its outcome on the server. A tenant without an outcome is left unchanged. */
  readonly tenants: readonly (readonly [Tenant, TenantOutcome | undefined])[];
  readonly refused: readonly MysqlDatabase[];
  readonly passwords: ReadonlyMap<DatabaseUser, GivenPassword>;
  /**
   * The MysqlDatabases whose Secrets have changed, and must be read again even if the wanted content is the
   * same.
   */
  readonly stale: ReadonlySet<MysqlDatabase>;
}

/** The time after which the remaining tenants are left to the next reconcile. */
const BUDGET_MS = 3_000;

const READY: TenantProblem = { reason: 'Ready', message: 'Each user has logged in to the database.' };

const unlessEmpty = (observedVersions: Versions) =>
  Object.keys(observedVersions).length > 0 && { observedVersions };

export async function writeSecretsAndStatus(
  { observed, key, tenants, refused, passwords, stale }: SecretsAndStatusInput,
  sources: Pick<Sources, 'cluster' | 'clock'>,
  signal: AbortSignal,
): Promise<{ readonly writes: number; readonly isComplete: boolean }> {
  const result = { writes: 0, isComplete: true };
  const count = (hasWritten: boolean): void => {
    if (hasWritten) result.writes += 1;
  };

  async function reportOn(
    { object, request, trouble }: Tenant,
    outcome: TenantOutcome,
  ): Promise<TenantReport> {
    const verdict = outcome.trouble ?? trouble ?? (request?.absent ? DROPPED : READY);
    const users = request?.users.filter(({ name }) => outcome.users.includes(name)) ?? [];
    const first = object.spec.users.find(({ ensure }) => ensure !== 'absent')?.name ?? '';
    const name = connectionSecretName(object.metadata.name, first);
    // Keep `status.binding` while a login fails, so that workloads stay bound to the Secret.
    const isBound =
      outcome.users.includes(first) || (object.status?.binding?.name === name && !request?.absent);
    const message = [verdict.message, ...(outcome.warnings ?? [])].join(' ');
    const size = sizeStatus(outcome, object.status?.size);
    const report = { ...verdict, message, ...size, ...(isBound && { binding: { name } }) };
    const given = mergeVersions(object.spec.users.map((user) => passwords.get(user)?.versions));
    if (users.length === 0) return { ...report, ...unlessEmpty(given) };
    const secretsDigest = keyedDigest(key, [
      users.map((user) => secretOf(observed, object, user)),
      object.metadata.annotations,
    ]);
    const names = users.map((user) => connectionSecretName(object.metadata.name, user.name));
    const recorded = recordedVersions(object, names);
    if (recorded && !stale.has(object) && secretsDigest === object.status?.secretsDigest)
      return { ...report, secretsDigest, observedVersions: { ...recorded, ...given } };
    try {
      const secrets = await writeSecrets(
        observed,
        object,
        users,
        { ...sources, onWrite: () => count(true) },
        signal,
      );
      const written = secrets.map(({ metadata }) => versionEntry('Secret', metadata.name, metadata));
      return { ...report, secretsDigest, observedVersions: mergeVersions([...written, given]) };
    } catch (error) {
      // An HTTP 500 from the API server may persist, as when an admission webhook is unreachable. If the
      // Secrets need new content, report it in the status instead of only retrying.
      const mayLast =
        error instanceof Retryable && error.code === 500 && secretsDigest !== object.status?.secretsDigest;
      if (!(error instanceof Permanent || mayLast)) throw error;
      // Keep the previous message, because a webhook's error may contain a new request ID each time.
      const before = currentReadyCondition(object);
      const isRepeated =
        before?.reason === 'SecretFailed' &&
        ![before, error].some(({ message }) => message.startsWith(NAME_CONFLICT_MESSAGE));
      return {
        reason: 'SecretFailed',
        message: isRepeated ? before.message : truncateText(error.message, 1_000),
        ...unlessEmpty({ ...(await liveVersions(object, names, sources.cluster, signal)), ...given }),
      };
    }
  }

  const work = [
    ...tenants.flatMap(([tenant, outcome]) =>
      outcome ? { object: tenant.object, report: () => reportOn(tenant, outcome) } : [],
    ),
    ...refused.map((object) => ({ object, report: async () => notShared(object) })),
  ];
  const end = sources.clock().getTime() + BUDGET_MS;
  await forEachConcurrently(work, async ({ object, report }) => {
    try {
      if (result.writes > 0 && sources.clock().getTime() > end) result.isComplete = false;
      else count(await writeStatus(object, await report(), sources, signal));
    } catch (error) {
      if (error instanceof Retryable) result.isComplete = false;
      // Ignore a permanently refused status write. There is nowhere to report it, and it must not degrade the
      // Mysql.
      else if (!(error instanceof Permanent)) throw error;
    }
  });
  return result;
}
