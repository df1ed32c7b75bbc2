/**
 * Words the findings: the differences between an account and its declaration that the operator reports and
 * does not undo. A message names the cause and, if access is lost, the way to restore it.
 */
import type { AccountFinding, Grant } from '../members-interface.ts';
import { type AccountStep, accountOf, statementFor } from './account-statements.ts';
import type { AccountState } from './read-live-accounts.ts';

interface Compared {
  readonly wanted: {
    readonly name: string;
    readonly maxConnections?: number | undefined;
  };
  readonly due: { readonly limit?: boolean; readonly unlock?: boolean };
  readonly live: AccountState;
  /** The revoked privileges that the account cannot use, with their levels as the grant tables spell them. */
  readonly lost: readonly Grant[];
  /** The privileges that cannot be granted before their table exists. */
  readonly waiting: readonly Grant[];
}

/** The plugins with which a client logs in by the password that the server stores. */
const PASSWORD_PLUGINS = ['caching_sha2_password', 'mysql_native_password', 'sha256_password'];

export const usesPassword = ({ plugin, isPluginLoaded }: AccountState): boolean =>
  isPluginLoaded && PASSWORD_PLUGINS.includes(plugin);

const ROTATE = 'rotate its password';

export const droppedFinding = (user: string): AccountFinding => ({
  user,
  cause: 'Dropped',
  message: `its account was dropped by SQL. To create it again, ${ROTATE}.`,
});

export const changedPasswordFinding = (user: string): AccountFinding => ({
  user,
  cause: 'PasswordChanged',
  message: `its password was changed by SQL, so the one in its Secret is refused. To restore access, ${ROTATE}.`,
});

export const expiryFinding = (user: string, time: string): AccountFinding => ({
  user,
  cause: 'PasswordExpiring',
  message: `its password expires on ${time.slice(0, 10)}. To keep access, ${ROTATE}.`,
});

/** Describes statements that the operator has to run, for as long as a read-only state or a lock stops it. */
export const unappliedFinding = (user: string, steps: readonly AccountStep[]): AccountFinding => ({
  user,
  cause: 'RepairWaits',
  message: `its privileges are wrong until the primary accepts changes of accounts. The operator then runs "${steps.map((step) => statementFor(user, step)).join('; ')}".`,
});

const restoreWith = (statements: readonly string[]): string =>
  `To restore access, run "${statements.join('; ')}"`;

type Check = (compared: Compared) => false | readonly [cause: AccountFinding['cause'], message: string];

const CHECKS: readonly Check[] = [
  ({ wanted: { name }, due, live }) =>
    live.isLocked &&
    !due.unlock && [
      'Locked',
      `its account is locked. ${restoreWith([statementFor(name, { do: 'unlock' })])}.`,
    ],
  ({ live }) =>
    live.expiry === 'expired' && [
      'PasswordExpired',
      `its password has expired. To restore access, ${ROTATE}.`,
    ],
  ({ wanted: { name }, live }) =>
    !usesPassword(live) && [
      'Authentication',
      `its account uses the plugin ${live.plugin}, which ${live.isPluginLoaded ? 'does not check the password in its Secret' : 'is not loaded'}. ${restoreWith([`ALTER USER ${accountOf(name)} IDENTIFIED WITH caching_sha2_password BY RANDOM PASSWORD`])}, and then ${ROTATE}.`,
    ],
  ({ wanted: { name }, live }) =>
    live.needsCertificate && [
      'Authentication',
      `its account requires a client certificate, which its Secret lacks. ${restoreWith([`ALTER USER ${accountOf(name)} REQUIRE SSL`])}.`,
    ],
  ({ wanted: { name }, live }) =>
    live.needsSecondFactor && [
      'Authentication',
      `its account requires a second factor, which its Secret lacks. ${restoreWith([`ALTER USER ${accountOf(name)} DROP 2 FACTOR`])}.`,
    ],
  ({ live: { shadows } }) =>
    shadows.length > 0 && [
      'Shadowed',
      `its account is shadowed by ${shadows.join(', ')}, which MySQL prefers for clients from the operator's network. The declared password and privileges do not apply to them until you run "DROP USER ${shadows.join(', ')}".`,
    ],
  ({ live: { otherHosts } }) =>
    otherHosts.length > 0 && [
      'OtherHost',
      `MySQL uses ${otherHosts.join(', ')} instead of its account for clients from there. Other clients are not affected.`,
    ],
  ({ wanted, lost }) => {
    const grants = lost.map((grant) => statementFor(wanted.name, { do: 'grant', grant }));
    return grants.length > 0 && ['Revoked', `privileges were revoked by SQL. ${restoreWith(grants)}.`];
  },
  ({ wanted: { name, maxConnections: connections }, due, live }) =>
    connections !== undefined &&
    !due.limit &&
    live.limit !== connections && [
      'LimitChanged',
      `its connection limit was ${live.limit ? `set to ${live.limit}` : 'removed'} by SQL. To restore it, run "${statementFor(name, { do: 'setLimit', connections })}".`,
    ],
  ({ waiting }) =>
    waiting.length > 0 && [
      'TableMissing',
      `${waiting.map(({ privileges, on }) => `the grant of ${privileges.join(', ')} waits for the table ${on}, which does not exist`).join(', and ')}.`,
    ],
];

export function findingsOn(compared: Compared): AccountFinding[] {
  const { name: user } = compared.wanted;
  const { expiry, expiresAt } = compared.live;
  return [
    ...CHECKS.flatMap((check) => {
      const found = check(compared);
      return found ? { user, cause: found[0], message: found[1] } : [];
    }),
    ...(expiry === 'soon' && expiresAt ? [expiryFinding(user, expiresAt)] : []),
  ];
}
