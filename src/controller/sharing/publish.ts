/** Gives the MysqlDatabases of a Mysql their Secrets and their status. */
import { type MysqlDatabase, readyOf } from '../../api/database.ts';
import { bindingName } from '../../api/names.ts';
import { Permanent, Retryable } from '../../errors.ts';
import type { TenantOutcome, TenantProblem } from '../../mysql/tenants/port.ts';
import { shorten } from '../../util/shorten.ts';
import { keyedDigest } from '../desired/digest.ts';
import { eachAtOnce } from '../observe/at-once.ts';
import type { Sources } from '../observe/observe.ts';
import type { Observed } from '../observe/observed.ts';
import { IN_THE_WAY, secretOf, writeSecrets } from './secrets.ts';
import { notShared, type Report, writeStatus } from './status.ts';
import { DROPPED, type Tenant } from './wanted.ts';

export interface Publication {
  readonly observed: Observed;
  readonly key: string;
  /** Without an outcome, an object stays as it is. */
  readonly tenants: readonly (readonly [Tenant, TenantOutcome | undefined])[];
  readonly refused: readonly MysqlDatabase[];
}

/** Milliseconds after which the rest is left to the next reconcile. */
const BUDGET = 3_000;
/** Objects whose Secrets are read although nothing has changed: others in each hour. The function may not list Secrets. */
const SAMPLE = 20;

const READY: TenantProblem = { reason: 'Ready', message: 'Each user has logged in to the database.' };

export async function publish(
  { observed, key, tenants, refused }: Publication,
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
    isSampled: boolean,
  ): Promise<Report> {
    const verdict = outcome.trouble ?? trouble ?? (request?.absent ? DROPPED : READY);
    const users = request?.users.filter(({ name }) => outcome.users.includes(name)) ?? [];
    const first = object.spec.users.find(({ ensure }) => ensure !== 'absent')?.name ?? '';
    const name = bindingName(object.metadata.name, first);
    // workloads stay bound while a login fails
    const isBound =
      outcome.users.includes(first) || (object.status?.binding?.name === name && !request?.absent);
    const message = [verdict.message, ...(outcome.notes ?? [])].join(' ');
    const report = { ...verdict, message, ...(isBound && { binding: { name } }) };
    if (users.length === 0) return report;
    const secretsDigest = keyedDigest(key, [
      users.map((user) => secretOf(observed, object, user)),
      object.metadata.annotations,
    ]);
    try {
      if (isSampled || secretsDigest !== object.status?.secretsDigest)
        await writeSecrets(observed, object, users, { ...sources, onWrite: () => count(true) }, signal);
      return { ...report, secretsDigest };
    } catch (error) {
      // a webhook that is down causes a 500
      const mayLast =
        error instanceof Retryable && error.code === 500 && secretsDigest !== object.status?.secretsDigest;
      if (!(error instanceof Permanent || mayLast)) throw error;
      // a webhook's refusal may have another id each time
      const before = readyOf(object);
      const isRepeated =
        before?.reason === 'SecretFailed' &&
        ![before, error].some(({ message }) => message.startsWith(IN_THE_WAY));
      return {
        reason: 'SecretFailed',
        message: isRepeated ? before.message : shorten(error.message, 1_000),
      };
    }
  }

  const turn = Math.floor(observed.at.getTime() / 3_600_000) % Math.ceil(tenants.length / SAMPLE);
  const work = [
    ...tenants.flatMap(([tenant, outcome], index) =>
      outcome
        ? {
            object: tenant.object,
            report: () => reportOn(tenant, outcome, Math.floor(index / SAMPLE) === turn),
          }
        : [],
    ),
    ...refused.map((object) => ({ object, report: async () => notShared(object) })),
  ];
  const end = sources.clock().getTime() + BUDGET;
  await eachAtOnce(work, async ({ object, report }) => {
    try {
      if (result.writes > 0 && sources.clock().getTime() > end) result.isComplete = false;
      else count(await writeStatus(object, await report(), sources, signal));
    } catch (error) {
      if (error instanceof Retryable) result.isComplete = false;
      // a status that is refused for good has no place to say so, and must not degrade the Mysql
      else if (!(error instanceof Permanent)) throw error;
    }
  });
  return result;
}
