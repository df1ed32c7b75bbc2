/** Brings the tenants to the members, as far as the Mysql's state allows. */
import { readyOf } from '../../api/database.ts';
import { TRAITS } from '../../api/state-traits.ts';
import { dialectFor } from '../../mysql/dialect.ts';
import type { Blocker } from '../../mysql/protocol/blocker.ts';
import type {
  MayWrite,
  Relief,
  TenantOutcome,
  TenantProblem,
  Tenants,
  WantedTenants,
} from '../../mysql/tenants/port.ts';
import type { Decision } from '../decide/decision.ts';
import type { Facts } from '../facts/facts.ts';
import { possiblyServing } from '../facts/unanswered.ts';
import { accountsLockOn, type MemberLock } from '../facts/user-locks.ts';
import type { Tenant } from './wanted.ts';

export interface OnServer {
  /** Undefined: unknown, or about to be done. */
  readonly outcomeOf: (tenant: Tenant) => TenantOutcome | undefined;
  /** `blocked`: until the Mysql changes. */
  readonly progress: 'applied' | 'underWay' | 'blocked' | 'needsWake';
  readonly hasWritten?: boolean;
  readonly failure?: unknown;
}

const failed = (reason: TenantProblem['reason'], message: string): TenantOutcome => ({
  users: [],
  trouble: { reason, message },
});
const blocked = (outcome: TenantOutcome): OnServer => ({ outcomeOf: () => outcome, progress: 'blocked' });
export const NO_CHANGES = failed(
  'Unavailable',
  'The Mysql takes no changes now: it is read-only, full, paused or not initialized.',
);

/** The outcome of a change that waits for this lock. The holder's user is no business of a tenant. */
function waitingFor(lock: MemberLock | undefined): TenantOutcome | undefined {
  if (!lock || lock.holder === 'xa') return undefined;
  return failed(
    'Pending',
    `The change waits for session ${lock.holder.session} on ${lock.member}, whose lock holds up all changes of accounts. It is tried again.`,
  );
}

/** The others keep what was last found: most failures pass with the next reconcile. */
export const afterFailure = (failure: unknown): OnServer => ({
  outcomeOf: ({ object }) =>
    readyOf(object)
      ? undefined
      : failed('NotChecked', 'The Mysql has not answered. The operator tries again.'),
  progress: 'underWay',
  failure,
});

/** Nothing changes on a server that sleeps. */
function asBefore({ object, request }: Tenant): TenantOutcome | undefined {
  const ready = readyOf(object);
  if (ready?.status !== 'True') return undefined;
  const [, ...notes] = ready.message.split(/(?<=\.) /);
  return { users: request?.users.flatMap(({ name, password }) => (password ? name : [])) ?? [], notes };
}

/** Initial SQL comes first, as it may create databases. */
const takesChanges = ({ spec, readOnly, initSql }: Facts, { state }: Decision): boolean =>
  !spec.paused &&
  !readOnly &&
  !TRAITS[state].stopsMembers &&
  (!initSql || initSql.step === 'completed' || initSql.step === 'skipped');

/** The tenant that causes such a shortage must be open to a lock, a limit or a drop. */
const DESPITE: Partial<Record<Blocker, MayWrite>> = { TooManyConnections: true, DiskFull: 'ifRoom' };

/** `isNew`: it differs from what was last applied in full, or an object awaits an answer. */
export async function onServer(
  { facts, decision }: { readonly facts: Facts; readonly decision: Decision },
  wanted: WantedTenants,
  isNew: boolean,
  tenants: Tenants,
  signal: AbortSignal,
): Promise<OnServer> {
  const {
    primary,
    online,
    observed: { access },
  } = facts;
  const blocker = primary?.blocker;
  const mayWrite = takesChanges(facts, decision) && (!blocker || (DESPITE[blocker] ?? false));
  // while it falls asleep, a step that has failed would pass for one that is still due, and wake it again
  if (!isNew && (decision.state === 'Asleep' || decision.state === 'FallingAsleep'))
    return { outcomeOf: asBefore, progress: 'applied' };
  if (decision.state === 'Asleep') {
    if (mayWrite) return { outcomeOf: () => undefined, progress: 'needsWake' };
    return { outcomeOf: ({ object }) => (readyOf(object) ? undefined : NO_CHANGES), progress: 'blocked' };
  }
  if (!primary && decision.state !== 'LockedOut' && possiblyServing(facts).length === 0)
    return blocked(failed('Unavailable', 'The Mysql has no primary.'));
  if (!primary?.answer || !primary.member || !access)
    return blocked(failed('NotChecked', 'The operator cannot log in to the Mysql.'));
  if (!dialectFor(primary.answer.version).users)
    return blocked(failed('Refused', 'The Mysql needs MySQL 8.0.21 or later.'));

  const lock = accountsLockOn(online);
  const { outcomes, hasWritten, isComplete, executed, unwanted } = await tenants.apply(
    primary.member,
    access,
    wanted,
    !lock && mayWrite,
    signal,
  );
  const hasChanged = isNew || hasWritten;
  // Surplus sessions end only on the primary, because those on a secondary take nothing from the writers.
  const reliefOn = (name: string): Relief =>
    blocker && !facts.spec.paused
      ? { unwanted, surplus: blocker === 'TooManyConnections' && name === primary.name }
      : {};
  const ended = await Promise.all(
    online.map(
      ({ member, answer }) =>
        member &&
        answer &&
        tenants
          .endSessions(member, access, hasChanged ? executed : '', signal, reliefOn(member.name))
          .catch(() => false),
    ),
  );
  const isBlocked = mayWrite !== true && !hasWritten && !decision.transitional;
  return {
    outcomeOf: ({ request }) =>
      outcomes.get(request?.id ?? '') ?? (isBlocked ? NO_CHANGES : waitingFor(lock)),
    // a write may have freed a name for another request
    progress:
      isComplete && !hasWritten && (!isNew || ended.every(Boolean))
        ? 'applied'
        : isBlocked
          ? 'blocked'
          : 'underWay',
    hasWritten,
  };
}
