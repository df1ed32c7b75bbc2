/**
 * The production readiness checks of `kubectl mysql check NAME`. docs/user/production.md lists the same
 * checks.
 */
import type { RestartItem } from '../api/features-awaiting-restart.ts';
import { agentContainerOf } from '../api/find-agent-container.ts';
import { NO_DEFAULT_CLASS, NO_DEFAULT_CLASS_REMEDY } from '../api/missing-storage-class.ts';
import { conditionOf, type Mysql, type MysqlSpec, scratchClassOf } from '../api/mysql.ts';
import { verifyName } from '../api/object-names-labels-and-ports.ts';
import { type MysqlSource, readyConditionOf } from '../api/source.ts';
import { traitsOf } from '../api/state-traits.ts';
import { headlineOf } from '../api/summarize-conditions.ts';
import { timestamp } from '../api/timestamp.ts';
import { nextRun } from '../backup/status/next-cron-run.ts';
import { jobDeadlineSeconds } from '../controller/desired/job-deadline.ts';
import { scratchSize } from '../controller/desired/job-scratch-volume.ts';
import { bytesOf } from '../controller/desired/volume-size.ts';
import { wantsSqlLayerKeys } from '../mysql/config/configured-foreign-keys.ts';
import { foreignKeyRisk } from '../mysql/config/foreign-key-risk.ts';
import { canChooseForeignKeys } from '../mysql/config/foreign-keys-marker.ts';
import { turnsOn } from '../mysql/config/validate-and-render-options.ts';
import { countWithNoun } from '../util/count-with-noun.ts';
import { defaultClassOf } from './default-storage-class.ts';
import { describeRestoreEstimate } from './describe-restore-estimate.ts';
import type { ProductionFacts } from './production-check-inputs.ts';

interface Verdict {
  readonly result: 'ok' | 'no' | 'unknown';
  readonly message: string;
  /** The action that the user should take. Absent only if the result is `ok`. */
  readonly remedy?: string;
}

export interface Finding extends Verdict {
  readonly check: string;
}

/** Adds the user's namespace and context to a command. */
type AddKubectlOptions = (command: string) => string;

const POLICY = 'mysql-operator-member-agent';
const ZONE = 'topology.kubernetes.io/zone';
const MIN_GROUP_SIZE = 3;
/**
 * Returns how long after its scheduled time a backup verification counts as overdue, in milliseconds. It may
 * start an hour late, and run until its deadline.
 */
const verificationGraceMs = (mysql: Mysql): number =>
  (3_600 + (jobDeadlineSeconds('verify', bytesOf(scratchSize(mysql))) ?? 0)) * 1_000;

const ok = (message: string): Verdict => ({ result: 'ok', message });
const no = (message: string, remedy: string): Verdict => ({ result: 'no', message, remedy });
const unknown = (message: string, remedy: string): Verdict => ({ result: 'unknown', message, remedy });
const unread = ({ unreadable }: { readonly unreadable: string }, kind: string): Verdict =>
  unknown(unreadable, `Check again as someone who can list ${kind}`);

type ProductionCheck = (facts: ProductionFacts, typed: AddKubectlOptions) => Verdict;

/**
 * Wraps a check that reads the spec, so that it reports `unknown` instead of `ok` until the operator has
 * applied that spec.
 */
const onceApplied =
  (judge: ProductionCheck): ProductionCheck =>
  (facts, typed) => {
    const verdict = judge(facts, typed);
    if (verdict.result !== 'ok') return verdict;
    const { metadata, status } = facts.mysql;
    if (status?.observedGeneration !== metadata.generation) return notReconciled(typed);
    const state = conditionOf(status, 'Ready')?.reason ?? '';
    return traitsOf(state)?.holdsSpec
      ? unknown(
          `the spec is not applied in the state ${state}`,
          `See: ${typed(`kubectl mysql status ${metadata.name}`)}`,
        )
      : verdict;
  };

const wait = (typed: AddKubectlOptions): string => `Wait, or run: ${typed('kubectl mysql check')}`;
const notReconciled = (typed: AddKubectlOptions): Verdict =>
  unknown('the operator has not reconciled the current spec yet', wait(typed));

const CHECKS: Readonly<Record<string, ProductionCheck>> = {
  ready,
  'memory-limit': onceApplied((facts, typed) => onMembers(facts, typed, memoryLimit)),
  requests: onceApplied((facts, typed) => onMembers(facts, typed, requests)),
  nodes: (facts) => placement(facts, (hosts) => spread(hosts, 'node', 'kubernetes.io/hostname')),
  zones: (facts) => placement(facts, (hosts) => zones(facts, hosts)),
  backup: onceApplied(backup),
  restore: onceApplied(restore),
  'recovery-time': (facts, typed) =>
    facts.mysql.spec.backup?.recoveryTimeObjective
      ? onceApplied(recoveryTime)(facts, typed)
      : ok('no objective is set'),
  'compare-rows': onceApplied(compareRows),
  'equal-members': equalMembers,
  'storage-class': storageClass,
  'scratch-class': onceApplied(scratchClass),
  'sharing-limits': (facts, typed) =>
    isShared(facts.mysql.spec)
      ? onceApplied(sharingLimits)(facts, typed)
      : ok('no other namespace is admitted'),
  compression: onceApplied(compression),
  'foreign-keys': foreignKeys,
  sources,
  restart,
  alerts,
  'admission-policy': admissionPolicy,
};

export const runProductionChecks = (facts: ProductionFacts, typed: AddKubectlOptions): readonly Finding[] =>
  Object.entries(CHECKS).map(([check, judge]) => ({ check, ...judge(facts, typed) }));

/**
 * Returns 1 if a check failed, otherwise 3 if a result is unknown, and otherwise 0. A CI pipeline with few
 * permissions can choose to accept 3. Exit status 2 already means wrong usage.
 */
export function exitStatusOf(findings: readonly Finding[]): number {
  if (findings.some(({ result }) => result === 'no')) return 1;
  return findings.some(({ result }) => result === 'unknown') ? 3 : 0;
}

/** Checks that the Mysql is Ready and not Degraded. Degraded alone reports a user that cannot log in. */
function ready({ mysql: { metadata, status } }: ProductionFacts, typed: AddKubectlOptions): Verdict {
  const condition = conditionOf(status, 'Ready');
  // Ready stays True at its earlier generation while an edit wakes a sleeping Mysql.
  const generation = condition?.observedGeneration ?? status?.observedGeneration;
  if (!condition || generation !== metadata.generation) return notReconciled(typed);
  const remedy = `See: ${typed(`kubectl mysql status ${metadata.name}`)}`;
  if (condition.status !== 'True')
    return (condition.status === 'False' ? no : unknown)(
      `${headlineOf(status)}: ${condition.message}`,
      remedy,
    );
  const degraded = conditionOf(status, 'Degraded');
  return degraded?.status === 'True'
    ? no(`Degraded (${degraded.reason}): ${degraded.message}`, remedy)
    : ok(`Ready in the state ${condition.reason}, and not Degraded`);
}

const isPositive = (quantity: string | number | undefined): boolean => Number.parseFloat(`${quantity}`) > 0;

type Resources = MysqlSpec['resources'];

/**
 * Applies a check to spec.resources, and then to each member's pod. The pods may still have old resources
 * while the Mysql is paused or a rolling update waits.
 */
function onMembers(
  { mysql, members }: ProductionFacts,
  typed: AddKubectlOptions,
  judge: (resources: Resources) => Verdict,
): Verdict {
  const specVerdict = judge(mysql.spec.resources);
  if (specVerdict.result !== 'ok') return specVerdict;
  if ('unreadable' in members) return unread(members, 'pods');
  const behind = members.find(
    ({ spec }) => judge(spec?.containers.find(({ name }) => name === 'mysqld')?.resources).result !== 'ok',
  );
  if (!behind) return specVerdict;
  return no(
    `${behind.metadata?.name} does not have spec.resources yet`,
    `Follow the rolling update with: ${typed(`kubectl mysql status ${mysql.metadata.name}`)}`,
  );
}

/** Returns what is wrong with a source, as a clause. */
function troubleOf(source: MysqlSource): string | undefined {
  const { conditions = [], warnings = [] } = source.status ?? {};
  const ready = readyConditionOf(source);
  if (ready?.status !== 'True') return `is not Ready (${ready?.reason ?? 'not reconciled yet'})`;
  const { reason = 'Complete' } = conditions.find(({ type }) => type === 'Backfilled') ?? {};
  if (reason !== 'Complete' && reason !== 'Running') return `has a backfill that is ${reason}`;
  return warnings.length > 0 ? 'has warnings' : undefined;
}

function sources({ sources: all }: ProductionFacts, typed: AddKubectlOptions): Verdict {
  if ('unreadable' in all) return unread(all, 'MysqlSources');
  const failing = all.filter(troubleOf);
  if (failing.length === 0)
    return ok(
      all.length > 0
        ? `${all.length} of ${all.length} ${all.length === 1 ? 'is' : 'are'} Ready`
        : 'it has no MysqlSource',
    );
  return no(
    failing.map((source) => `${source.metadata.name} ${troubleOf(source)}`).join(', '),
    `See: ${typed(`kubectl describe mysqlsource ${failing.map(({ metadata }) => metadata.name).join(' ')}`)}`,
  );
}

function memoryLimit(resources: Resources): Verdict {
  const limit = resources?.limits?.memory;
  return isPositive(limit)
    ? ok(`${limit}`)
    : no("none, so MySQL's buffers are not sized", 'Set spec.resources.limits.memory, for example to 2Gi');
}

function requests(resources: Resources): Verdict {
  // Kubernetes uses the limit as the request if no request is set.
  const amounts = { ...resources?.limits, ...resources?.requests };
  const missing = ['cpu', 'memory'].filter((resource) => !isPositive(amounts[resource]));
  if (missing.length === 0) return ok(`cpu ${amounts.cpu}, memory ${amounts.memory}`);
  return no(
    `no ${missing.join(' or ')} is reserved for the members`,
    `Set ${missing.map((resource) => `spec.resources.requests.${resource}`).join(' and ')}`,
  );
}

function placement(
  { mysql, members }: ProductionFacts,
  judge: (hosts: readonly string[]) => Verdict,
): Verdict {
  const { size } = mysql.spec;
  if (size < MIN_GROUP_SIZE)
    return no(`a size of ${size} allows no failover`, `Set spec.size to ${MIN_GROUP_SIZE} or more`);
  if ('unreadable' in members) return unread(members, 'pods');
  const hosts = members.flatMap(({ spec }) => spec?.nodeName ?? []);
  // Only the embedded cluster of `npm start` runs pods without a node.
  if (members.some((pod) => pod.status?.phase === 'Running' && !pod.spec?.nodeName))
    return unknown('the members run, but this cluster has no nodes', 'Check on a real cluster');
  if (hosts.length < size)
    return unknown(
      `${hosts.length} of ${size} members ${hosts.length === 1 ? 'is' : 'are'} on a node`,
      'Check again while all members run',
    );
  return judge(hosts);
}

function zones({ nodes }: ProductionFacts, hosts: readonly string[]): Verdict {
  if ('unreadable' in nodes) return unread(nodes, 'nodes');
  const zoneOf = new Map(nodes.map(({ metadata }) => [metadata?.name, metadata?.labels?.[ZONE]]));
  const unlabelled = hosts.find((host) => !zoneOf.get(host));
  if (unlabelled) return unknown(`the node ${unlabelled} names no zone`, `Label the nodes with ${ZONE}`);
  return spread(
    hosts.flatMap((host) => zoneOf.get(host) ?? []),
    'zone',
    ZONE,
  );
}

/**
 * Checks that a majority of members survives the loss of any one node or zone. `places` has the node or zone
 * of each member.
 */
function spread(places: readonly string[], kind: string, topologyKey: string): Verdict {
  const count = (place: string): number => places.filter((each) => each === place).length;
  const crowded = places.find((place) => count(place) * 2 >= places.length);
  if (!crowded) return ok(`a majority survives the loss of any ${kind}`);
  return no(
    `the ${kind} ${crowded} has ${count(crowded)} of ${places.length} members, so its loss stops writes`,
    `Spread an odd number over three ${kind}s or more, by spec.podTemplate.topologySpreadConstraints on ${topologyKey} with minDomains: 3 and DoNotSchedule. A member whose volume ties it to a shared ${kind} then stays Pending until it gets a new volume`,
  );
}

function backup(
  { mysql: { metadata, spec, status }, now }: ProductionFacts,
  typed: AddKubectlOptions,
): Verdict {
  if (!spec.backup) return no('there are no backups', 'Set spec.backup, with a store and a schedule');
  const condition = conditionOf(status, 'Protected');
  if (!condition || status?.observedGeneration !== metadata.generation) return notReconciled(typed);
  const due = status.backup?.due;
  if (condition.status === 'True' && due && now > new Date(due))
    return unknown(`the status has no result for the backup that was due by ${due}`, wait(typed));
  if (condition.status === 'True') return ok('Protected is True');
  return (condition.status === 'False' ? no : unknown)(
    `${condition.reason}: ${condition.message}`,
    `${condition.reason === 'FirstBackup' ? 'Follow' : 'Remove that cause, and follow'} it with: ${typed(`kubectl mysql backups ${metadata.name}`)}`,
  );
}

function restore({ mysql, now }: ProductionFacts, typed: AddKubectlOptions): Verdict {
  const { metadata, spec, status } = mysql;
  const { lastVerified: passed, lastFailedVerification: failed, difference } = status?.backup ?? {};
  if (!spec.backup?.verify)
    return no(
      'no schedule proves that backups restore',
      'Set spec.backup.verify, for example to "0 5 * * 0"',
    );
  const cronJob = verifyName(metadata.name);
  // Suggest a unique Job name, because the Job from an earlier suggestion may still exist.
  const verify = typed(
    `kubectl create job ${cronJob}-${now.getTime().toString(36)} --from=cronjob/${cronJob}`,
  );
  if (difference) return no('a restore differed from the live data', `Take a backup, then run: ${verify}`);
  if (failed && (!passed || Date.parse(failed.time) > Date.parse(passed.time)))
    return no(`the last verification failed: ${failed.message}`, `Remove that cause, then run: ${verify}`);
  if (!passed) return no('no backup has been verified yet', `Run: ${verify}`);
  const newest = status?.backup?.lastSuccessfulBackup;
  if (passed.place && newest?.place && passed.place !== newest.place)
    return no('no backup with this store and key has been verified yet', `Run: ${verify}`);
  const verified = `verified at ${passed.time}`;
  // Legacy (data of 3b61ee4): Statuses of that release do not record which store and key were verified, so
  // `kubectl mysql check` trusts only a verification of the newest backup.
  if (!passed.place && passed.name !== newest?.name)
    return unknown(`${verified}, but the status does not say with which store and key`, `Run: ${verify}`);
  const next = nextRun(spec.backup.verify, new Date(passed.time));
  if (!next) return unknown(`${verified}, and the schedule has no next run`, 'Correct spec.backup.verify');
  if (now.getTime() <= next.getTime() + verificationGraceMs(mysql)) return ok(verified);
  if (!spec.sleep && spec.size > 0)
    return no(
      `${verified}, but not at ${timestamp(next)} or since`,
      `Look at the CronJob ${cronJob}, and run: ${verify}`,
    );
  // Verifications are suspended while a Mysql sleeps or hibernates, so it is enough that the newest backup
  // was verified.
  return passed.name === newest?.name
    ? ok(`the newest backup was ${verified}`)
    : no(
        `only an older backup was ${verified}: verification is suspended while the members are stopped`,
        `Run: ${verify}`,
      );
}

/** Checks that a restore would keep spec.backup.recoveryTimeObjective, at rates that were measured. */
function recoveryTime(
  { mysql: { metadata, spec, status } }: ProductionFacts,
  typed: AddKubectlOptions,
): Verdict {
  const estimate = status?.backup?.restoreEstimate;
  const follow = typed(`kubectl mysql backups ${metadata.name}`);
  if (!estimate) return unknown('there is no backup to estimate from', `Follow it with: ${follow}`);
  const time = `a restore would take ${describeRestoreEstimate(estimate)}`;
  if (estimate.warning) return no(time, estimate.warning.replace(/\.$/, ''));
  return estimate.basis === 'Verification'
    ? ok(`${time}, and the objective is ${spec.backup?.recoveryTimeObjective}`)
    : unknown(time, 'Run a verification some hours after a backup, so that it measures the replay too');
}

/** Checks that restores are compared with the live rows. A restore can succeed and still have other rows. */
function compareRows({ mysql: { spec, status } }: ProductionFacts): Verdict {
  if (!spec.backup?.compareRows || !spec.backup.verify)
    return no(
      spec.size === 1
        ? 'a single member has no second copy, and no restore is compared with its rows'
        : 'no restore is compared with the live rows',
      `Set spec.backup.compareRows to true${spec.backup?.verify ? '' : ', and a schedule in spec.backup.verify'}`,
    );
  const { lastCompared, notCompared } = status?.backup ?? {};
  if (notCompared)
    return no(
      `the last verification compared no rows: ${notCompared.message}`,
      'Remove that cause, and verify again',
    );
  return ok(lastCompared ? `last equal at ${lastCompared.time}` : 'the next verification compares the rows');
}

/** Checks that the standing comparison of a group runs, covers all tables, and has found no difference. */
function equalMembers({ mysql: { spec, status } }: ProductionFacts): Verdict {
  const { differences: [difference] = [], notCompared, equalUntil } = status?.rowComparison ?? {};
  if (spec.size === 1) return ok('a single member has no other to compare with');
  if (difference)
    return no(
      `${difference.name} differs in ${difference.tables}`,
      'Follow the message of the Ready condition',
    );
  if (spec.rowComparison?.timePercent === 0)
    return no("the members' rows are not compared", 'Remove spec.rowComparison.timePercent');
  if (notCompared)
    return no(
      `the members cannot be compared: ${notCompared}`,
      'Remove that cause, or list the table in spec.rowComparison.acceptedTables',
    );
  return ok(equalUntil ? `equal up to ${equalUntil}` : 'no difference is known');
}

function storageClass({ mysql: { spec, status }, classes }: ProductionFacts): Verdict {
  const missing = no(`a member's claim names no class, and ${NO_DEFAULT_CLASS}`, NO_DEFAULT_CLASS_REMEDY);
  // The status comes first, because a claim from an earlier Mysql does not get the class that the spec names.
  const reports = [conditionOf(status, 'Ready'), ...(status?.members ?? [])];
  if (reports.some((report) => report?.message?.includes(NO_DEFAULT_CLASS))) return missing;
  // A named class need not exist as an object, since volumes that are created by hand can carry any name.
  const name = spec.storage?.storageClassName ?? status?.defaultStorageClassName;
  if (name !== undefined) return ok(name || 'the spec asks for volumes without a class');
  if (status?.bootstrap) return ok('no member waits for a default class');
  if ('unreadable' in classes) return unread(classes, 'storageclasses');
  const byDefault = defaultClassOf(classes);
  return byDefault ? ok(`${byDefault.metadata?.name}`) : missing;
}

function scratchClass({ mysql: { spec }, classes }: ProductionFacts): Verdict {
  if (!spec.backup) return ok('none is used without backups');
  if ('unreadable' in classes) return unread(classes, 'storageclasses');
  const name = scratchClassOf(spec);
  const used = name ? classes.find(({ metadata }) => metadata?.name === name) : defaultClassOf(classes);
  const remedy = 'Set spec.backup.storage.storageClassName to a class with reclaimPolicy: Delete';
  if (!used) return no(`there is no ${name ? `StorageClass ${name}` : 'default StorageClass'}`, remedy);
  return used.reclaimPolicy === 'Retain'
    ? no(`${used.metadata?.name} retains a volume after each backup and verification`, remedy)
    : ok(`${used.metadata?.name} deletes its volumes`);
}

const isShared = ({ sharing }: MysqlSpec): boolean =>
  Boolean(sharing?.namespaces?.length || sharing?.namespaceSelector);

function sharingLimits({ mysql: { spec } }: ProductionFacts): Verdict {
  const limits = spec.sharing?.perNamespace ?? {};
  const missing = (['maxConnections', 'maxDatabases'] as const).filter((key) => limits[key] === undefined);
  if (missing.length === 0)
    return ok(
      `${countWithNoun(limits.maxConnections ?? 0, 'connection')} and ${countWithNoun(limits.maxDatabases ?? 0, 'database')} for each namespace`,
    );
  return no(
    `one namespace can take ${limits.maxConnections ? 'any number of databases' : 'all connections'}`,
    `Set ${missing.map((key) => `spec.sharing.perNamespace.${key}`).join(' and ')}`,
  );
}

function compression({ mysql: { spec, status } }: ProductionFacts): Verdict {
  if (!turnsOn(spec.config, 'binlog_transaction_compression'))
    return ok('spec.config does not compress transactions');
  if (spec.size <= 1 && status?.bootstrap?.standalone) return ok('a standalone member has no secondaries');
  return no(
    'all transactions are compressed, so one that passes the size limit can exhaust the memory of every secondary',
    'Remove binlog_transaction_compression from spec.config, and set it only in the session of a backfill',
  );
}

function foreignKeys({ mysql: { spec, status } }: ProductionFacts): Verdict {
  const keys = status?.foreignKeys;
  const risk = foreignKeyRisk(keys, spec.config);
  if (risk) return no(risk.problem, risk.remedy);
  if (!keys)
    return status?.members?.some(({ version }) => version && canChooseForeignKeys(version))
      ? unknown(
          'no member has reported its kind of foreign keys',
          'Check again while all members run. Simulated members never report it',
        )
      : ok('no member reports MySQL 9.6 or later');
  if (keys.handledBy === 'InnoDB') return ok('InnoDB handles them');
  return ok(
    wantsSqlLayerKeys(spec.config) ? "spec.config has chosen the SQL layer's keys" : 'no table has one',
  );
}

const AWAITED: Readonly<Record<string, string>> = {
  MemorySettings: 'the settings against OOM kills, with a lower transaction size limit',
  AdminInterface: 'the administrative interface',
  PreemptiveGarbageCollection: "a bound on certification's memory, which needs a restart of the whole group",
  DataCache: 'the use of spare memory as a cache for data',
  ClassicHashing: 'the functions MD5() and SHA1()',
} satisfies Record<RestartItem, string>;

function restart(
  { mysql: { metadata, status }, members }: ProductionFacts,
  typed: AddKubectlOptions,
): Verdict {
  const rollout = `Run: ${typed(`kubectl rollout restart statefulset ${metadata.name}`)}`;
  const waiting = status?.members?.filter(({ awaitsRestart }) => awaitsRestart) ?? [];
  const items = [...new Set(waiting.flatMap(({ awaitsRestart = [] }) => awaitsRestart))];
  if (items.length > 0)
    return no(
      `missing on ${waiting.map(({ name }) => name).join(', ')}: ${items.map((item) => AWAITED[item] ?? item).join('; ')}`,
      items.join() === 'PreemptiveGarbageCollection'
        ? 'Restart the whole group when it may be down: set spec.size to 0, and back once it is Hibernated'
        : rollout,
    );
  if ('unreadable' in members) return unread(members, 'pods');
  // Legacy (pods of 3b61ee4): Pods of that release have no agent container, so `kubectl mysql check`
  // recommends a rolling restart.
  const oldest = members.find(({ spec }) => !agentContainerOf(spec));
  if (oldest) return no(`${oldest.metadata?.name} is of a release without the agent's container`, rollout);
  const silent = status?.members?.find(
    ({ state, agentFailure }) => agentFailure || (state !== 'ONLINE' && state !== 'Missing'),
  );
  return silent
    ? unknown(
        `${silent.name} does not report whether it needs a restart`,
        'Check again while all members run',
      )
    : ok('no member needs a restart');
}

function alerts({ rules }: ProductionFacts): Verdict {
  if ('unreadable' in rules) return unread(rules, 'prometheusrules in all namespaces');
  const all = rules.flatMap(({ spec }) => spec?.groups ?? []).flatMap((group) => group.rules ?? []);
  return all.some(({ alert }) => alert === 'MysqlUnavailable')
    ? ok('the rules are installed')
    : no(
        'no PrometheusRule has the alert MysqlUnavailable',
        'Apply mysql-operator-monitoring.yaml, which needs the Prometheus operator',
      );
}

function admissionPolicy({ policies, bindings }: ProductionFacts): Verdict {
  const remedy = 'Apply mysql-operator-policy.yaml, which needs Kubernetes 1.30';
  if ('unreadable' in policies) return unread(policies, 'validatingadmissionpolicies');
  if (!policies.some(({ metadata }) => metadata?.name === POLICY))
    return no("missing, so a member's token can change the images of its cluster's pods", remedy);
  if ('unreadable' in bindings) return unread(bindings, 'validatingadmissionpolicybindings');
  return bindings.some(({ spec }) => spec?.policyName === POLICY && spec.validationActions?.includes('Deny'))
    ? ok('installed')
    : no(`no binding enforces ${POLICY}`, remedy);
}
