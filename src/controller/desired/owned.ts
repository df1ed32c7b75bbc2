/**
 * Every object that a Mysql owns, one line each, in the order in which they are made: pods come last, as they need the rest. An object that has a
 * line here is observed, made, mended, and left alone while it belongs to somebody else. A new kind also needs a line in kubernetes/resources.ts
 * and the permissions (knative/base).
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
} from '../../api/names.ts';
import { mayHavePooler } from '../../api/pooler.ts';
import type { GivenPassword } from '../../api/users.ts';
import type { Kind, Kinds, Live, Named } from '../../kubernetes/cluster.ts';
import { agentAccount, agentRole, agentRoleBinding, agentToken } from '../features/agent/desired.ts';
import { backupJob, suspended, verifyJob } from '../features/backup/desired.ts';
import { isBackedUp } from '../features/backup/desired-due.ts';
import { poolerBudget, poolerDeployment, poolerService } from '../features/pooler/desired.ts';
import { awakeService, doorbell, hasDoorbell } from '../features/sleep/desired-doorbell.ts';
import { type Change, changeTo } from './change.ts';
import { configMap } from './config-map.ts';
import { disruptionBudget } from './disruption-budget.ts';
import { replicationPolicy } from './legacy/replication-policy.ts';
import { networkPolicy } from './network-policies.ts';
import { isOurs } from './owner.ts';
import type { Pair } from './pair.ts';
import type { ReleasedReaders } from './script-keys.ts';
import { givenValues, secretChange } from './secret.ts';
import { nodesService, primaryService, readService } from './services.ts';
import type { DesiredSettings, Membership } from './settings.ts';
import { statefulSet } from './statefulset.ts';
import { tlsChange } from './tls.ts';

/** The reason of the condition Protected once there is neither a spec.backup nor a CronJob of ours. */
export const NOT_CONFIGURED = 'NotConfigured';

/** All that the objects are built from. */
export interface BuildInput {
  readonly mysql: Mysql;
  readonly membership: Membership;
  readonly settings: DesiredSettings;
  /** The group's name as the live Secret has it, unless a follower is being seeded. */
  readonly groupName: string | undefined;
  readonly passwords?: Readonly<Record<string, GivenPassword>> | undefined;
  /** The operator's own image; undefined when it cannot be known now. */
  readonly image: string | undefined;
  /** The certificate that the members are to show from now on. Undefined: the one that they have. */
  readonly pair: Pair | undefined;
  /** False while a member runs that cannot show it. */
  readonly canVerify?: boolean;
  /** Members whose volumes are marked as declared lost. */
  readonly declaredLost?: readonly string[];
  /** The members sleep, or are not all back yet. */
  readonly isStopped?: boolean;
  readonly releasedReaders?: ReleasedReaders;
  /** Why the StatefulSet cannot create a pod. */
  readonly podRefusal?: string | undefined;
  readonly liveDoorbell?: Live<Deployment> | undefined;
  readonly membersPolicy?: Live<NetworkPolicy> | undefined;
  /** The live objects that those of spec.pooler are built from. Undefined: they are not to be written. */
  readonly forPooler?: ForPooler | undefined;
}

interface ForPooler {
  readonly pooler: Live<Deployment> | undefined;
  readonly tls: Secret | undefined;
}

/**
 * The work that goes on while an object of our name belongs to somebody else. `none`: the members themselves depend on the object, and
 * somebody else's pods, passwords or addresses are not ours to work with. `noObjects`: members that run are looked after, but no object is
 * written, as new pods would run somebody else's scripts.
 */
export type AllowedWork = 'all' | 'noObjects' | 'none';

interface Owned<K extends Kind = Kind> {
  readonly kind: K;
  readonly name: (cluster: string) => string;
  /** The write that is due; undefined when the live object is as it should be. */
  change(input: BuildInput, live: Live<Kinds[K]> | undefined): Change<K> | undefined;
  /** Absent: it is no conflict for the members. */
  readonly whenForeign?: AllowedWork;
  /** Whether it may be there: if not, it is not even looked for. Absent: always. */
  readonly mayExist?: (mysql: Mysql, memberRouting: boolean) => boolean;
  /** Whether the spec asks for it: if not, it is deleted. Absent: always. */
  readonly isWanted?: (mysql: Mysql) => boolean;
}

/** An object that is applied again whenever the live one differs. */
const kept = <K extends Kind>(
  kind: K,
  name: (cluster: string) => string,
  build: (input: BuildInput, live: Live<Kinds[K]> | undefined) => Named<Kinds[K]>,
  whenForeign: AllowedWork = 'all',
): Owned<K> => ({
  kind,
  name,
  change: (input, live) => changeTo(input.mysql, kind, build(input, live), live),
  whenForeign,
});

const hasBackups = ({ spec }: Mysql): boolean => spec.backup !== undefined;
type Build = typeof backupJob;

/** One of the CronJobs. The condition Protected tells whether there may be one of an earlier spec. */
const scheduled = (
  name: (cluster: string) => string,
  build: Build,
  restsInSleep: (mysql: Mysql) => boolean = () => true,
): Owned<'CronJob'> => ({
  kind: 'CronJob',
  name,
  change: ({ mysql, image, settings, canVerify, isStopped }, live) => {
    const { backup } = mysql.spec;
    if (!backup || !image) return undefined;
    const wanted = build(mysql, backup, image, settings.podDefaults, canVerify);
    return changeTo(mysql, 'CronJob', isStopped && restsInSleep(mysql) ? suspended(wanted) : wanted, live);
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

/** A part of the member agent's identity. Beside somebody else's account or Role nothing is written: members would get its rights. */
const ofAgent = <K extends Kind>(
  kind: K,
  build: (mysql: Mysql, membership: Membership, declaredLost?: readonly string[]) => Named<Kinds[K]>,
): Owned<K> => ({
  kind,
  name: agentName,
  change: ({ mysql, membership, settings, declaredLost }, live) => {
    const change =
      hasAgent(mysql, settings.memberRouting) &&
      changeTo(mysql, kind, build(mysql, membership, declaredLost), live);
    return change ? { ...change, optional: true } : undefined;
  },
  whenForeign: 'noObjects',
  mayExist: hasAgent,
});

/** status.sleep tells whether there may be a doorbell of an earlier spec. */
const mayHaveDoorbell = ({ spec, status }: Mysql): boolean => (spec.sleep ?? status?.sleep) !== undefined;

const ofPooler = <K extends Kind>(
  kind: K,
  build: (input: BuildInput, live: ForPooler) => Named<Kinds[K]> | undefined,
): Owned<K> => ({
  kind,
  name: poolerName,
  change: (input, live) => {
    const wanted = input.forPooler && build(input, input.forPooler);
    return wanted && changeTo(input.mysql, kind, wanted, live);
  },
  mayExist: mayHavePooler,
});

const hasPolicies = ({ spec }: Mysql): boolean => spec.networkPolicy !== undefined;

const policyFor = (pods: PodKind): Owned<'NetworkPolicy'> => ({
  kind: 'NetworkPolicy',
  name: (cluster) => networkPolicyName(cluster, pods),
  change: ({ mysql, settings }, live) =>
    hasPolicies(mysql)
      ? changeTo(mysql, 'NetworkPolicy', networkPolicy(pods, mysql, settings), live)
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
      secretChange(mysql, live, settings.newPassword, groupName, givenValues(passwords)),
    whenForeign: 'none',
  },
  tls: {
    kind: 'Secret',
    name: certificateName,
    change: ({ mysql, pair }: BuildInput, live: Live<Secret> | undefined) => tlsChange(mysql, live, pair),
    whenForeign: 'all',
  },
  // before its owner, so that it is deleted first
  replicationPolicy: {
    ...policyFor('members'),
    name: replicationPolicyName,
    change: ({ mysql, membersPolicy }: BuildInput, live: Live<NetworkPolicy> | undefined) =>
      hasPolicies(mysql) && membersPolicy && isOurs(mysql, membersPolicy)
        ? changeTo(mysql, 'NetworkPolicy', replicationPolicy(mysql, membersPolicy), live)
        : undefined,
  },
  membersPolicy: policyFor('members'),
  jobsPolicy: policyFor('jobs'),
  poolerPolicy: policyFor('pooler'),
  agentAccount: ofAgent('ServiceAccount', agentAccount),
  agentRole: {
    ...ofAgent('Role', agentRole),
    // members that spec.size leaves out keep their token until they are gone
    mayExist: (mysql: Mysql, memberRouting: boolean) => memberRouting && hasSeveralMembers(mysql),
  },
  agentRoleBinding: ofAgent('RoleBinding', agentRoleBinding),
  agentToken: ofAgent('Secret', agentToken),
  configMap: kept(
    'ConfigMap',
    configMapName,
    ({ mysql, groupName, settings, releasedReaders, membership }, live) =>
      configMap(mysql, groupName, settings, live, releasedReaders, membership.replicas),
    'noObjects',
  ),
  nodesService: kept('Service', nodesServiceName, ({ mysql }) => nodesService(mysql), 'none'),
  primaryService: kept('Service', primaryServiceName, ({ mysql }) => primaryService(mysql)),
  readService: kept('Service', readServiceName, ({ mysql }) => readService(mysql)),
  disruptionBudget: kept('PodDisruptionBudget', disruptionBudgetName, ({ mysql }) => disruptionBudget(mysql)),
  statefulSet: {
    kind: 'StatefulSet',
    name: statefulSetName,
    change: (
      { mysql, membership, image, settings, podRefusal }: BuildInput,
      live: Live<StatefulSet> | undefined,
    ) => {
      const wanted = statefulSet(mysql, membership, live, image, settings.podDefaults, podRefusal);
      return wanted && changeTo(mysql, 'StatefulSet', wanted, live);
    },
    whenForeign: 'none',
  },
  doorbell: {
    kind: 'Deployment',
    name: doorbellName,
    change: ({ mysql, image, settings }: BuildInput, live: Live<Deployment> | undefined) =>
      hasDoorbell(mysql) && image
        ? changeTo(mysql, 'Deployment', doorbell(mysql, image, settings), live)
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
        ? changeTo(mysql, 'Service', awakeService(mysql, liveDoorbell), live)
        : undefined,
    whenForeign: 'all',
    mayExist: mayHaveDoorbell,
  },
  pooler: {
    // not before a new certificate is in the Secret: its pods would start with the old one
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
  // the pod of a backup wakes the Mysql
  backupJob: scheduled(backupName, backupJob, isBackedUp),
  verifyJob: scheduled(verifyName, verifyJob),
} satisfies Readonly<Record<string, Owned>>;

export type Child = keyof typeof OWNED;
type KindOf<C extends Child> = (typeof OWNED)[C]['kind'];

/** The live objects, found by their names; those of somebody else included. */
export type Children = { readonly [C in Child]: Live<Kinds[KindOf<C>]> | undefined };

/** The lines above with their names. Object.entries forgets which names there are. */
export const owned = Object.entries(OWNED) as unknown as readonly (readonly [Child, Owned])[];

/** `Service db-pooler`: as when another Mysql has that name. */
export function foreignPoolerObject(mysql: Mysql, children: Children): string | undefined {
  const objects = [children.pooler, children.poolerService, children.poolerBudget];
  const foreign = objects.find((live) => live && !isOurs(mysql, live));
  return foreign && `${foreign.kind} ${foreign.metadata.name}`;
}

export const hasOwnPooler = (mysql: Mysql, children: Children): boolean =>
  mysql.spec.pooler !== undefined && !foreignPoolerObject(mysql, children);

export const mayHavePolicies = (
  mysql: Mysql,
  { membersPolicy, jobsPolicy, poolerPolicy }: Children,
): boolean =>
  hasPolicies(mysql) || [membersPolicy, jobsPolicy, poolerPolicy].some((live) => live && isOurs(mysql, live));
