/**
 * The table of all objects that a Mysql owns, in order of creation. Workloads come last, because their pods
 * need the rest. Each object in the table is observed, created and repaired, and is left alone if it has
 * another owner. A new kind also needs an entry in kubernetes/resource-paths.ts and RBAC permissions
 * (knative/base).
 */

import type { Deployment, StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Secret, Service } from 'kubernetes-types/core/v1.d.ts';
import type { NetworkPolicy } from 'kubernetes-types/networking/v1.d.ts';
import { hasSeveralMembers, type Mysql } from '../../api/mysql.ts';
import {
  agentName,
  awakeServiceName,
  backupName,
  certificateName,
  configMapName,
  disruptionBudgetName,
  doorbellName,
  networkPolicyName,
  nodesServiceName,
  type PodKind,
  poolerName,
  primaryServiceName,
  readServiceName,
  replicationPolicyName,
  secretName,
  statefulSetName,
  verifyName,
} from '../../api/object-names-labels-and-ports.ts';
import { mayHavePooler } from '../../api/pooler-sizing.ts';
import type { GivenPassword } from '../../api/spec-users.ts';
import type { Kind, Kinds, Live, Named } from '../../kubernetes/client-interface.ts';
import { agentAccount, agentRole, agentRoleBinding, agentToken } from '../features/agent/desired-rbac.ts';
import { backupJob, suspended, verifyJob } from '../features/backup/desired-cronjobs.ts';
import { isBackedUp } from '../features/backup/desired-next-backup-deadline.ts';
import { poolerBudget, poolerDeployment, poolerService } from '../features/pooler/desired.ts';
import { awakeService, doorbell, hasDoorbell } from '../features/sleep/desired-doorbell.ts';
import { tlsChange } from './certificate-secret.ts';
import { configMap } from './config-map.ts';
import type { LegacyScriptReaders } from './config-map-scripts.ts';
import { secretChange, suppliedPasswordEntries } from './credentials-secret.ts';
import { type ObjectChange, objectChangeFor } from './diff-live-and-desired-object.ts';
import { disruptionBudget } from './disruption-budget.ts';
import { rollbackNetworkPolicy } from './legacy/rollback-network-policy.ts';
import { networkPolicy } from './network-policies.ts';
import type { DesiredSettings, Membership } from './operator-settings-types.ts';
import { isOurs } from './owner-references.ts';
import { nodesService, primaryService, readService } from './services.ts';
import { statefulSet } from './statefulset.ts';
import type { TlsKeyPair } from './validate-tls-key-pair.ts';

/** The reason of the Protected condition when spec.backup is unset and no backup CronJob is left. */
export const NOT_CONFIGURED = 'NotConfigured';

/** The inputs from which the owned objects are built. */
export interface BuildInput {
  readonly mysql: Mysql;
  readonly membership: Membership;
  readonly settings: DesiredSettings;
  /**
   * The Group Replication group name, normally from the credentials Secret. A new name is used while a
   * follower makes its first copy of its source, or if the Secret is left over from a deleted follower.
   */
  readonly groupName: string | undefined;
  readonly passwords?: Readonly<Record<string, GivenPassword>> | undefined;
  /** The operator's own image, or undefined if it is currently unknown. */
  readonly image: string | undefined;
  /** A new TLS certificate and key for the members, or undefined to keep the current ones. */
  readonly pair: TlsKeyPair | undefined;
  /** Whether Jobs can verify the members' TLS certificate. False while any member is unable to present it. */
  readonly canVerify?: boolean;
  /** Members whose volumes are marked as declared lost. */
  readonly declaredLost?: readonly string[];
  /** True while the Mysql sleeps, and until all members are back after a wake. */
  readonly isStopped?: boolean;
  readonly legacyScriptReaders?: LegacyScriptReaders;
  /** The warning that says why the StatefulSet cannot create a pod, if there is one. */
  readonly podRefusal?: string | undefined;
  readonly liveDoorbell?: Live<Deployment> | undefined;
  readonly membersPolicy?: Live<NetworkPolicy> | undefined;
  /**
   * The live objects from which the pooler's objects are built, or undefined if the pooler's objects must not
   * be written.
   */
  readonly forPooler?: ForPooler | undefined;
}

interface ForPooler {
  readonly pooler: Live<Deployment> | undefined;
  readonly tls: Secret | undefined;
}

/**
 * Which of a reconcile's routine steps may run: `all`, `none`, or with `noObjects` only those that write no
 * owned object, such as joining members and labelling pods.
 *
 * For example, `none` applies if the credentials Secret or the StatefulSet has another owner, whose passwords
 * and pods the operator must not use. `noObjects` applies if the ConfigMap has one, because new pods would
 * run that owner's scripts.
 */
export type AllowedWork = 'all' | 'noObjects' | 'none';

interface Owned<K extends Kind = Kind> {
  readonly kind: K;
  readonly name: (cluster: string) => string;
  /** Returns the necessary write, or undefined if the live object is up to date. */
  change(input: BuildInput, live: Live<Kinds[K]> | undefined): ObjectChange<K> | undefined;
  /**
   * The work that may continue if this object has another owner. If absent, that case is not reported as a
   * NameConflict.
   */
  readonly whenForeign?: AllowedWork;
  /**
   * Returns whether the object can exist. If not, the reconciler does not even read it. By default it is
   * always read.
   */
  readonly mayExist?: (mysql: Mysql, memberRouting: boolean) => boolean;
  /**
   * Returns whether the spec needs the object. If not, the object is deleted. By default it is always needed.
   */
  readonly isWanted?: (mysql: Mysql) => boolean;
}

/** Defines an owned object that is applied again whenever the live one differs. */
const appliedObject = <K extends Kind>(
  kind: K,
  name: (cluster: string) => string,
  build: (input: BuildInput, live: Live<Kinds[K]> | undefined) => Named<Kinds[K]>,
  whenForeign: AllowedWork = 'all',
): Owned<K> => ({
  kind,
  name,
  change: (input, live) => objectChangeFor(input.mysql, kind, build(input, live), live),
  whenForeign,
});

const hasBackups = ({ spec }: Mysql): boolean => spec.backup !== undefined;
type Build = typeof backupJob;

/**
 * Defines the backup or verification CronJob as an owned object. After spec.backup is removed, the CronJob is
 * still read, so that it can be deleted, until the Protected condition has the reason NotConfigured.
 */
const scheduled = (
  name: (cluster: string) => string,
  build: Build,
  isSuspendedInSleep: (mysql: Mysql) => boolean = () => true,
): Owned<'CronJob'> => ({
  kind: 'CronJob',
  name,
  change: ({ mysql, image, settings, canVerify, isStopped }, live) => {
    const { backup } = mysql.spec;
    if (!backup || !image) return undefined;
    const wanted = build(mysql, backup, image, settings.podDefaults, canVerify);
    return objectChangeFor(
      mysql,
      'CronJob',
      isStopped && isSuspendedInSleep(mysql) ? suspended(wanted) : wanted,
      live,
    );
  },
  whenForeign: 'all',
  isWanted: hasBackups,
  mayExist: (mysql) =>
    hasBackups(mysql) ||
    (mysql.status?.conditions ?? []).some(
      ({ type, reason }) => type === 'Protected' && reason !== NOT_CONFIGURED,
    ),
});

const hasAgent = ({ spec }: Mysql, memberRouting = false): boolean => memberRouting && spec.size > 1;

/**
 * Defines one of the objects that give the member agent its Kubernetes identity. If such an object has
 * another owner, no objects are written, because the members would get that owner's permissions.
 */
const ofAgent = <K extends Kind>(
  kind: K,
  build: (mysql: Mysql, membership: Membership, declaredLost?: readonly string[]) => Named<Kinds[K]>,
): Owned<K> => ({
  kind,
  name: agentName,
  change: ({ mysql, membership, settings, declaredLost }, live) => {
    const change =
      hasAgent(mysql, settings.memberRouting) &&
      objectChangeFor(mysql, kind, build(mysql, membership, declaredLost), live);
    return change ? { ...change, optional: true } : undefined;
  },
  whenForeign: 'noObjects',
  mayExist: hasAgent,
});

/**
 * True if the doorbell's Deployment may exist, and so must be read. After spec.sleep is removed, status.sleep
 * stays set until that Deployment is deleted.
 */
const mayHaveDoorbell = ({ spec, status }: Mysql): boolean => (spec.sleep ?? status?.sleep) !== undefined;

const ofPooler = <K extends Kind>(
  kind: K,
  build: (input: BuildInput, live: ForPooler) => Named<Kinds[K]> | undefined,
): Owned<K> => ({
  kind,
  name: poolerName,
  change: (input, live) => {
    const wanted = input.forPooler && build(input, input.forPooler);
    return wanted && objectChangeFor(input.mysql, kind, wanted, live);
  },
  mayExist: mayHavePooler,
});

const hasPolicies = ({ spec }: Mysql): boolean => spec.networkPolicy !== undefined;

const policyFor = (pods: PodKind): Owned<'NetworkPolicy'> => ({
  kind: 'NetworkPolicy',
  name: (cluster) => networkPolicyName(cluster, pods),
  change: ({ mysql, settings }, live) =>
    hasPolicies(mysql)
      ? objectChangeFor(mysql, 'NetworkPolicy', networkPolicy(pods, mysql, settings), live)
      : undefined,
  whenForeign: 'all',
  isWanted: hasPolicies,
  mayExist: (mysql) => hasPolicies(mysql) || mysql.status?.networkPolicy === true,
});

const OWNED = {
  secret: {
    kind: 'Secret',
    name: secretName,
    change: ({ mysql, settings, groupName, passwords }: BuildInput, live: Live<Secret> | undefined) =>
      secretChange(mysql, live, settings.newPassword, groupName, suppliedPasswordEntries(passwords)),
    whenForeign: 'none',
  },
  tls: {
    kind: 'Secret',
    name: certificateName,
    change: ({ mysql, pair }: BuildInput, live: Live<Secret> | undefined) => tlsChange(mysql, live, pair),
    whenForeign: 'all',
  },
  // This policy is listed before the members' policy, which owns it, so that it is deleted first.
  replicationPolicy: {
    ...policyFor('members'),
    name: replicationPolicyName,
    change: ({ mysql, membersPolicy }: BuildInput, live: Live<NetworkPolicy> | undefined) =>
      hasPolicies(mysql) && membersPolicy && isOurs(mysql, membersPolicy)
        ? objectChangeFor(mysql, 'NetworkPolicy', rollbackNetworkPolicy(mysql, membersPolicy), live)
        : undefined,
  },
  membersPolicy: policyFor('members'),
  jobsPolicy: policyFor('jobs'),
  poolerPolicy: policyFor('pooler'),
  agentAccount: ofAgent('ServiceAccount', agentAccount),
  agentRole: {
    ...ofAgent('Role', agentRole),
    // Keep reading the Role during a scale-down to one member, because the members to be removed keep their
    // token until they are gone.
    mayExist: (mysql: Mysql, memberRouting: boolean) => memberRouting && hasSeveralMembers(mysql),
  },
  agentRoleBinding: ofAgent('RoleBinding', agentRoleBinding),
  agentToken: ofAgent('Secret', agentToken),
  configMap: appliedObject(
    'ConfigMap',
    configMapName,
    ({ mysql, groupName, settings, legacyScriptReaders, membership }, live) =>
      configMap(mysql, groupName, settings, live, legacyScriptReaders, membership.replicas),
    'noObjects',
  ),
  nodesService: appliedObject('Service', nodesServiceName, ({ mysql }) => nodesService(mysql), 'none'),
  primaryService: appliedObject('Service', primaryServiceName, ({ mysql }) => primaryService(mysql)),
  readService: appliedObject('Service', readServiceName, ({ mysql }) => readService(mysql)),
  disruptionBudget: appliedObject('PodDisruptionBudget', disruptionBudgetName, ({ mysql }) =>
    disruptionBudget(mysql),
  ),
  statefulSet: {
    kind: 'StatefulSet',
    name: statefulSetName,
    change: (
      { mysql, membership, image, settings, podRefusal }: BuildInput,
      live: Live<StatefulSet> | undefined,
    ) => {
      const wanted = statefulSet(mysql, membership, live, image, settings.podDefaults, podRefusal);
      return wanted && objectChangeFor(mysql, 'StatefulSet', wanted, live);
    },
    whenForeign: 'none',
  },
  doorbell: {
    kind: 'Deployment',
    name: doorbellName,
    change: ({ mysql, image, settings }: BuildInput, live: Live<Deployment> | undefined) =>
      hasDoorbell(mysql) && image
        ? objectChangeFor(mysql, 'Deployment', doorbell(mysql, image, settings), live)
        : undefined,
    whenForeign: 'all',
    isWanted: hasDoorbell,
    mayExist: mayHaveDoorbell,
  },
  awakeService: {
    kind: 'Service',
    name: awakeServiceName,
    change: ({ mysql, liveDoorbell }: BuildInput, live: Live<Service> | undefined) =>
      hasDoorbell(mysql) && liveDoorbell
        ? objectChangeFor(mysql, 'Service', awakeService(mysql, liveDoorbell), live)
        : undefined,
    whenForeign: 'all',
    mayExist: mayHaveDoorbell,
  },
  pooler: {
    // Wait until a new certificate is in the Secret, or the pooler's pods would start with the old one.
    ...ofPooler('Deployment', ({ mysql, image, pair, settings }, { tls }) =>
      image && tls && !pair ? poolerDeployment(mysql, image, settings) : undefined,
    ),
    isWanted: ({ spec }: Mysql) => spec.pooler !== undefined,
  },
  poolerService: ofPooler('Service', ({ mysql }, { pooler }) => pooler && poolerService(mysql, pooler)),
  poolerBudget: ofPooler(
    'PodDisruptionBudget',
    ({ mysql }, { pooler }) => pooler && poolerBudget(mysql, pooler),
  ),
  // During sleep, the backup CronJob is suspended only once the last backup has every write. Until then it
  // stays scheduled, and its pod wakes the Mysql.
  backupJob: scheduled(backupName, backupJob, isBackedUp),
  verifyJob: scheduled(verifyName, verifyJob),
} satisfies Readonly<Record<string, Owned>>;

export type OwnedObjectKey = keyof typeof OWNED;
type KindOf<C extends OwnedObjectKey> = (typeof OWNED)[C]['kind'];

/** The live objects that have the names of a Mysql's owned objects, including any that have another owner. */
export type LiveOwnedObjects = { readonly [C in OwnedObjectKey]: Live<Kinds[KindOf<C>]> | undefined };

/** The entries of `OWNED`. The cast is needed because Object.entries loses the type of the keys. */
export const owned = Object.entries(OWNED) as unknown as readonly (readonly [OwnedObjectKey, Owned])[];

/**
 * Returns the kind and name of a pooler object that has another owner, such as `Service db-pooler` if another
 * Mysql is named `db-pooler`.
 */
export function foreignPoolerObject(mysql: Mysql, children: LiveOwnedObjects): string | undefined {
  const objects = [children.pooler, children.poolerService, children.poolerBudget];
  const foreign = objects.find((live) => live && !isOurs(mysql, live));
  return foreign && `${foreign.kind} ${foreign.metadata.name}`;
}

export const hasOwnPooler = (mysql: Mysql, children: LiveOwnedObjects): boolean =>
  mysql.spec.pooler !== undefined && !foreignPoolerObject(mysql, children);

export const mayHavePolicies = (
  mysql: Mysql,
  { membersPolicy, jobsPolicy, poolerPolicy }: LiveOwnedObjects,
): boolean =>
  hasPolicies(mysql) || [membersPolicy, jobsPolicy, poolerPolicy].some((live) => live && isOurs(mysql, live));
