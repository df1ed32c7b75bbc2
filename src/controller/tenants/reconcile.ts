/**
 * Reconciles a Mysql's tenants (MysqlDatabases). This runs after the actions on members, so that no tenant
 * can delay those or make them fail.
 */
import { currentReadyCondition, fingerprintOf, type MysqlDatabase, mysqlOf } from '../../api/database.ts';
import type { MysqlStatus } from '../../api/mysql.ts';
import { refKey, refOf } from '../../api/object-names-labels-and-ports.ts';
import { SECRET_KEY, SHARING_KEY, valueIn } from '../../api/secret-keys-and-values.ts';
import { millisOf } from '../../api/timestamp.ts';
import { type Failure, Retryable } from '../../errors.ts';
import { identityOf } from '../../kubernetes/client-interface.ts';
import {
  readDatabases,
  splitByAdmission,
  type TenantAdmission,
} from '../../kubernetes/list-and-admit-mysql-databases.ts';
import type { Tenants } from '../../mysql/tenants/tenants-interface.ts';
import { messageOf } from '../../util/error-message.ts';
import { apply } from '../apply/apply.ts';
import type { Decision } from '../decide/decision.ts';
import { updatedSecret } from '../desired/credentials-secret.ts';
import { keyedDigest } from '../desired/detect-object-drift.ts';
import type { DesiredSettings } from '../desired/operator-settings-types.ts';
import type { Facts } from '../facts/facts.ts';
import { isTakingOver } from '../facts/write-blockers.ts';
import { sendPasswords } from '../features/pooler/observe-and-send-passwords.ts';
import { wakeForTenants } from '../features/sleep/decide-waking-for-tenants.ts';
import type { Sources } from '../observe/observe.ts';
import { readPasswords } from '../observe/read-password-secrets.ts';
import { afterFailure, applyOnServer, NO_CHANGES, type ServerResult } from './apply-on-server.ts';
import { withChangedSecrets } from './changed-secrets.ts';
import { isPresent, type Tenant, tenantsOf, wantedTenants } from './desired-state.ts';
import { writeSecretsAndStatus } from './write-secrets-and-status.ts';

export interface TenantPorts extends Sources {
  readonly settings: DesiredSettings;
  /**
   * The client that creates the tenants' databases and accounts on a MySQL server. Without it, MysqlDatabases
   * are not reconciled.
   */
  readonly tenants?: Tenants | undefined;
  /**
   * If true, the tenants' Secrets are checked for changes. That takes a request for each Secret, so only a
   * reconcile that the resync has triggered does it.
   */
  readonly comparesSecrets?: boolean;
}

export interface TenantsResult {
  readonly status: MysqlStatus['sharing'];
  readonly writes: number;
  readonly again: boolean;
  /**
   * True if the check for changed tenant Secrets need not be repeated, because this reconcile found none or
   * has handled them all.
   */
  readonly hasCompared?: boolean;
  readonly failures: readonly Failure[];
}

interface Decided {
  readonly facts: Facts;
  readonly decision: Decision;
}

/**
 * True while a new primary is being elected or started. Tenants are skipped then, because an election or a
 * wake is over in seconds and is not worth two status writes for each of them.
 */
const isBetweenPrimaries = ({
  facts: { primary, bootstrapRecord, isLongOutage },
  decision,
}: Decided): boolean =>
  isTakingOver(primary?.report) ||
  (!primary?.report && decision.transitional && bootstrapRecord !== undefined && !isLongOutage);

/** Reconciles the Mysql's tenants. It never throws, but returns failures in the result. */
export async function reconcileTenants(
  decided: Decided,
  ports: TenantPorts,
  signal: AbortSignal,
): Promise<TenantsResult> {
  const { observed, foreign, primary } = decided.facts;
  const { mysql } = observed;
  const unchanged = { status: mysql.status?.sharing, writes: 0, again: false, failures: [] };
  const isForeign = foreign.some(({ allowedWork }) => allowedWork === 'none');
  if (!ports.tenants || observed.usedCache || isForeign || isBetweenPrimaries(decided)) return unchanged;
  // This is the result if the MysqlDatabases cannot be read. It removes the digests of what was last
  // reconciled from `status.sharing`, so that the tenants are checked again. During sleep the digests stay,
  // because their absence would wake the Mysql.
  const { databases = 0, waiting } = unchanged.status ?? {};
  const unknown =
    unchanged.status && !observed.sleepRecord
      ? { ...unchanged, status: { databases, ...(waiting && { waiting }) } }
      : unchanged;
  try {
    const namespace = (mysql.spec.sharing ?? unchanged.status) ? undefined : mysql.metadata.namespace;
    const only = (one: MysqlDatabase) => refKey(mysqlOf(one)) === refKey(refOf(mysql));
    const candidates = await readDatabases(ports.cluster, { namespace, only }, signal);
    if (!candidates) return unknown;
    const consent = await splitByAdmission(mysql, candidates, ports.cluster, signal);
    // Continue even without MysqlDatabases if the server has tenants, because restored data may contain
    // accounts that no object requests.
    if (consent.admitted.length === 0 && !unchanged.status && !primary?.report?.hasTenants) return unchanged;
    const key = await tenantKey(decided.facts, ports, signal);
    return key
      ? await applyTenants(decided, consent, key, { ...ports, tenants: ports.tenants }, signal)
      : unchanged;
  } catch (cause) {
    return { ...unknown, failures: [toRetry(cause)] };
  }
}

/** Wraps any error as Retryable, because a Permanent failure would mark the Mysql as Degraded. */
const toRetry = (cause: unknown): Retryable =>
  new Retryable(`MysqlDatabases: ${messageOf(cause)}`, { cause });

/**
 * Returns the key from which the tenants' passwords and digests are derived. It is added to the credentials
 * Secret when first needed, so that an operator upgrade changes no Secret.
 */
async function tenantKey(
  { observed: { mysql, children } }: Facts,
  { cluster, settings }: TenantPorts,
  signal: AbortSignal,
): Promise<string | undefined> {
  const live = children.secret;
  const known = valueIn(live, SHARING_KEY);
  if (known || !live) return known;
  // Do not add a key to the Secret of a paused Mysql. It creates no accounts, so the key is needed only for
  // digests, for which the operator's password will do.
  if (mysql.spec.paused) return valueIn(live, SECRET_KEY.operator);
  const updated = updatedSecret(live, mysql, settings.newPassword, { [SHARING_KEY]: settings.newPassword() });
  return (
    updated &&
    valueIn(await cluster.apply('Secret', updated, identityOf('Secret', live), signal), SHARING_KEY)
  );
}

async function applyTenants(
  decided: Decided,
  { admitted, refused }: TenantAdmission,
  key: string,
  ports: TenantPorts & { readonly tenants: Tenants },
  signal: AbortSignal,
): Promise<TenantsResult> {
  const { observed } = decided.facts;
  const { mysql, at } = observed;
  const before = mysql.status?.sharing;
  const users = admitted.flatMap((one) =>
    one.spec.users
      .filter((user) => isPresent(one, user))
      .map((user) => [one.metadata.namespace, user] as const),
  );
  const [passwords, stale] = await Promise.all([
    readPasswords(users, ports.cluster, signal),
    withChangedSecrets(ports.comparesSecrets ? admitted : [], ports, signal),
  ]);
  const tenants = tenantsOf(mysql, admitted, passwords, key);
  const wanted = wantedTenants(mysql, tenants);
  const digest = keyedDigest(key, wanted);
  const fingerprint = fingerprintOf(admitted);
  const awaitsOutcome = ({ object, request }: Tenant): boolean => {
    const { status, reason } = currentReadyCondition(object) ?? {};
    return (
      request !== undefined &&
      status !== 'True' &&
      (reason === 'NotShared' ||
        fingerprint !== before?.observed ||
        (stale.has(object) && !decided.facts.readOnly))
    );
  };
  const { outcomeOf, progress, hasWritten, failure, waiting, watchesLogins } = await applyOnServer(
    decided,
    // This list stays out of the digest, because it changes with the statuses that follow from it.
    { ...wanted, unanswered: admitted.filter(isUnanswered).map(({ metadata }) => metadata.uid) },
    digest !== before?.applied || tenants.some(awaitsOutcome),
    ports.tenants,
    signal,
  ).catch((error): ServerResult => ({ ...afterFailure(error), waiting: before?.waiting }));
  const actions = progress === 'needsWake' ? wakeForTenants(decided.facts) : [];
  const woken = await apply({ ...decided.decision, actions }, observed, ports, signal);
  // If the Mysql stays asleep, a tenant with a changed Secret still needs a new status. Otherwise every
  // resync would find the same change again.
  const staysAsleep = decided.decision.state === 'Asleep' && progress !== 'needsWake';
  const otherwise = ({ object }: Tenant) => (staysAsleep && stale.has(object) ? NO_CHANGES : undefined);
  const outcomes = tenants.map(
    (tenant) => [tenant, tenant.request ? (outcomeOf(tenant) ?? otherwise(tenant)) : { users: [] }] as const,
  );
  const served = outcomes.flatMap(([{ request }, outcome]) =>
    (request?.users ?? []).filter(({ name }) => outcome?.users.some((user) => user === name)),
  );
  sendPasswords(observed, served, ports.poolerPasswords);
  const published = await writeSecretsAndStatus(
    { observed, key, tenants: outcomes, refused, passwords, stale },
    ports,
    signal,
  );
  const isSettled = published.isComplete && (progress === 'applied' || progress === 'blocked');
  return {
    status: {
      databases: admitted.length,
      ...(progress === 'applied' && { applied: digest }),
      ...(isSettled && { observed: fingerprint }),
      ...(waiting && { waiting }),
    },
    writes: Number(hasWritten ?? false) + woken.writes + published.writes,
    hasCompared: isSettled || stale.size === 0,
    again:
      !isSettled ||
      watchesLogins ||
      tenants.some((tenant) => awaitsPassword(tenant, at) || awaitsLock(tenant, at)),
    failures: failure ? [toRetry(failure)] : woken.failures,
  };
}

/** True if the MysqlDatabase is new, edited or admitted again, and the server has not applied it since. */
const isUnanswered = (object: MysqlDatabase): boolean =>
  ['NotShared', 'Unavailable', 'NotChecked', 'Pending'].includes(
    currentReadyCondition(object)?.reason ?? 'NotShared',
  );

/**
 * True if a MysqlDatabase lacks a password Secret in its first 30 s. An external secret store takes some
 * seconds to create a Secret that was applied with the object, and no event signals its arrival.
 */
const awaitsPassword = ({ object, request }: Tenant, now: Date): boolean =>
  Boolean(request?.untouched.length) && now.getTime() - millisOf(object.metadata.creationTimestamp) < 30_000;

/**
 * True if the tenant has been Pending for less than 30 s, so a requeue is worthwhile. Most locks that block a
 * drop last only seconds, and the resync retries after longer ones.
 */
function awaitsLock({ object }: Tenant, now: Date): boolean {
  const ready = currentReadyCondition(object);
  return ready?.reason === 'Pending' && now.getTime() - millisOf(ready.lastTransitionTime) < 30_000;
}
