/**
 * Sets up accounts/true-status.test.ts, which checks that a Mysql's conditions stay true under random
 * actions: its Mysql, its checks, and the list of those actions.
 */
import { aNamespace } from '../../../support/databases.ts';
import { eventually } from '../../../support/eventually.ts';
import type { Move } from '../teams/teams.ts';
import { Archive, LEDGER } from './archive.ts';
import { BackupLock } from './backup-lock.ts';
import { LIFETIME_DAYS, TABLES } from './check-account.ts';
import { Drift } from './drift.ts';
import { Drops, mysqlAsOwner, tenantAsOwner } from './drops.ts';
import { EveryWrite } from './every-write.ts';
import { createTable, MYSQL } from './probe.ts';
import { type Shop, STORE, TEAM } from './shop.ts';
import type { Violation } from './steps.ts';
import { Tenant } from './tenant.ts';
import { TROUBLE_NAMES } from './troubles.ts';
import { Users } from './users.ts';

/**
 * The actions that the test picks at random, by name, each with its relative probability. Those that wait for
 * the agent or a Job are rarer.
 */
export type Moves = Readonly<Record<string, readonly [weight: number, move: Move]>>;

export async function install(shop: Shop): Promise<Moves> {
  const { platform, steps, random } = shop;
  const [users, tenant, archive, lock] = [
    new Users(shop),
    new Tenant(shop),
    new Archive(shop),
    new BackupLock(shop),
  ];
  const [drift, writes] = [new Drift(shop, users), new EveryWrite(shop)];
  const [own, teams] = [new Drops(shop, mysqlAsOwner(shop)), new Drops(shop, tenantAsOwner(shop))];
  steps.checks.push(...[users, tenant, own, teams].map((part) => () => part.check()), async () =>
    steps.isBlocked || own.isRequested ? [] : checkReady(shop),
  );
  await steps.edit('create the Mysql and a MysqlDatabase', async () => {
    await create(shop, users);
    await platform.settle(MYSQL);
    await tenant.create();
  });

  return {
    edit: [360, () => users.edit()],
    rotate: [120, () => users.rotate()],
    rollBack: [120, () => users.rollBack()],
    refusedEdit: [24, () => writes.refusedEdit()],
    refusedTenant: [6, () => writes.refusedTenant()],
    narrowAll: [30, () => users.narrowAll()],
    adopt: [24, () => users.adopt()],
    revokeAfterLeaving: [9, () => users.revokeAfterLeaving()],
    awaitTable: [9, () => drift.awaitTable()],
    toggleTable: [12, () => drift.toggleTable()],
    grantBySql: [60, () => drift.grant()],
    revoke: [24, () => drift.revoke()],
    moveToRole: [9, () => drift.moveToRole()],
    otherHost: [9, () => drift.addOtherHost()],
    ...Object.fromEntries(TROUBLE_NAMES.map((name) => [name, [9, () => drift.trouble(name)]])),
    agePassword: [9, () => drift.agePassword(LIFETIME_DAYS + random.pick([-1, 1]))],
    passwordLifetime: [3, () => drift.toggle('default_password_lifetime')],
    partialRevokes: [6, () => drift.toggle('partial_revokes')],
    tenantAccess: [60, () => tenant.changeAccess()],
    tenantRotate: [30, () => tenant.rotate()],
    tenantRollBack: [30, () => tenant.rollBack()],
    tenantUser: [30, () => tenant.toggleLeaver()],
    tenantLocked: [6, () => tenant.trouble('locked')],
    tenantDrift: [
      12,
      () => tenant.trouble(random.pick(['dropped', 'expired', 'changed', 'shadowed', 'revoked'] as const)),
    ],
    removeUnderLock: [12, () => lock.removeUser(tenant)],
    editUnderLock: [12, () => lock.changeUser(users, drift)],
    rootUnderLock: [3, () => lock.rotateRoot(users)],
    drop: [24, () => random.pick([own, teams]).drop()],
    dropAgain: [24, () => random.pick([own, teams]).rollBack()],
    withdrawDrop: [9, () => own.withdraw()],
    withdrawTenantDrop: [9, () => teams.withdraw()],
    damageSegment: [4, () => archive.damageSegment()],
    expireBackup: [3, () => archive.expireBackup()],
    deleteBackups: [1, () => archive.deleteBackups()],
    restore: [1, () => archive.restore()],
  };
}

/** Creates the Mysql, whose initial SQL creates a table on which a user has a grant. */
async function create(shop: Shop, users: Users): Promise<void> {
  const { platform, steps } = shop;
  platform.apply(aNamespace(TEAM));
  platform.setSecret(STORE.credentialsSecret, { AWS_ACCESS_KEY_ID: 'me', AWS_SECRET_ACCESS_KEY: 'secret' });
  platform.apply({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { namespace: 'default', name: shop.spec.initSql?.configMap },
    data: { '1.sql': [...TABLES, LEDGER].map((table) => `${createTable(table)};\n`).join('') },
  });
  users.apply();
  const ready = () => shop.condition('Ready');
  await eventually('the initial SQL ends', 180, async () =>
    /^(Healthy|InitSqlFailed)$/.test(ready()?.reason ?? ''),
  );
  if (ready()?.reason === 'InitSqlFailed') {
    steps.violated({ what: 'the initial SQL does not run', message: ready()?.message });
    // Remove the users' table grants, so that the test can continue after this failure and find others.
    for (const account of users.accounts) account.edit({ ...account.user, grants: [] }, false);
    users.apply();
  }
  await eventually('the Mysql is Ready', 180, async () => ready()?.status === 'True');
  // Call the archiver now, because the first backup waits for it and the agent would call it only later.
  await platform.archive(MYSQL);
}

/** Checks that the Mysql is Ready. A problem with an account may make it Degraded, but never not Ready. */
function checkReady(shop: Shop): Violation[] {
  const { status, message } = shop.condition('Ready') ?? {};
  return status === 'True'
    ? []
    : [{ what: 'the Mysql is not Ready, and no change is refused or blocked', message }];
}
