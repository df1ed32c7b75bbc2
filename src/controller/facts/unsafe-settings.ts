/**
 * Finds the settings that can lose writes (src/mysql/config/unsafe-settings.ts) in the member reports. The
 * status keeps each member's last findings. It also records that writes may have bypassed the binary log,
 * because removing the setting brings those writes neither to the other members nor into a backup.
 */

import { openRequestValue } from '../../api/consent-annotations.ts';
import type { MysqlStatus } from '../../api/mysql.ts';
import { ANNOTATION, podName } from '../../api/object-names-labels-and-ports.ts';
import type { ProtectionReason } from '../../api/reasons.ts';
import { timestamp } from '../../api/timestamp.ts';
import { BINLOG_OPTIONS } from '../../mysql/config/read-safety-settings.ts';
import { currentName, type Harm, isUnsafe, unsafeByName } from '../../mysql/config/unsafe-settings.ts';
import { type Entry, unsafeEntries } from '../../mysql/config/validate-and-render-options.ts';
import type { ServerSettings } from '../../mysql/server-settings-types.ts';
import { truncateText } from '../../util/truncate-text.ts';
import { configDigest } from '../desired/config-digest.ts';
import type { LastSuccessfulBackup } from '../features/backup/desired-next-backup-deadline.ts';
import { outdatedBySettingUntil } from '../features/unlogged/desired-detect-outdated-backup.ts';
import type { Observed } from '../observe/observed.ts';
import { configOn } from './member-config-state.ts';
import { sizeBeforeStopOn } from './member-count.ts';

type Status = NonNullable<MysqlStatus['settings']>;
export type Finding = NonNullable<Status['unsafe']>[number];

export interface SettingsFacts {
  readonly status: Status | undefined;
  readonly findings: readonly Finding[];
  /** The unsafe entries of `spec.config` that have already been rolled out to the members. */
  readonly entries: readonly Entry[];
  /**
   * The name of the setting that may have left the members with different rows. It stays set until the user
   * accepts the risk and no member has the setting any more.
   */
  readonly membersMayDiffer: string | undefined;
  readonly isAccepted: boolean;
  /** True if no planned change may move the primary, which may hold the only copy of some rows. */
  readonly keepsPrimary: boolean;
  /** The name of the setting because of which a restore may lack writes. */
  readonly unprotectedBy: string | undefined;
}

/** The maximum length of a setting's value in the status. */
const MAX_VALUE_CHARS = 100;

export const harmOf = ({ name }: { readonly name: string }): Harm | undefined => unsafeByName(name)?.harm;

/**
 * True if this unsafe entry of `spec.config` has already been rolled out. The StatefulSet is checked as well
 * as the ConfigMap, because otherwise a deleted ConfigMap would make the spec invalid and never be
 * re-created.
 *
 * Legacy (data of 3b61ee4): That release accepted unsafe entries in `spec.config`, so an entry that is
 * already rolled out is reported but does not make the spec invalid.
 */
export function isRolledOut({ line }: Entry, { mysql, children }: Observed): boolean {
  const template = children.statefulSet?.spec?.template;
  return (
    children.configMap?.data?.['my.cnf']?.split('\n').includes(line) ||
    (template !== undefined && configOn(template) === configDigest(mysql.spec))
  );
}

export function unsafeSettingsFactsOf(observed: Observed): SettingsFacts {
  const { mysql, children, reports, sleepRecord, at } = observed;
  const before = mysql.status?.settings ?? {};
  const set = children.statefulSet;
  const size = set?.spec?.replicas || (sizeBeforeStopOn(set) ?? sleepRecord?.members ?? 0);
  const members = Array.from({ length: size }, (_, ordinal) => {
    const name = podName(mysql.metadata.name, ordinal);
    const report = reports.find((one) => one.name === name);
    const reported = report?.answered ? report.settings : undefined;
    const earlier = (before.unsafe ?? []).filter(({ member }) => member === name);
    return { said: reported, findings: reported ? findingsOn(name, reported, earlier) : earlier };
  });
  const findings = members.flatMap((member) => member.findings);
  const entries = unsafeEntries(mysql.spec.config).filter((entry) => isRolledOut(entry, observed));
  // Find the unsafe entries of `spec.config` that no member has reported, so that they still count. A server
  // does not show a filter option, such as binlog_do_db, whose value is empty, and a sleeping Mysql has no
  // running server to report anything.
  const unseen = entries.filter((entry) => !findings.some((finding) => isSameSetting(finding, entry)));
  const bypassing = [
    ...members.flatMap(({ said: reported, findings }) =>
      findings.filter((finding) => isBypassing(finding, reported)),
    ),
    ...unseen,
  ].find((one) => harmOf(one) === 'unlogged');
  const isAccepted = openRequestValue(mysql, ANNOTATION.acceptUnloggedWrites) === 'true';
  const isOver = isAccepted && ![...findings, ...entries].some((one) => harmOf(one) === 'unlogged');
  const membersMayDiffer = isOver ? undefined : (before.membersMayDiffer ?? bypassing?.name);
  // Returns the name of a setting because of which a restore may lack writes. That includes a setting that
  // may have left the members with different rows, because a backup copies only one member.
  const cause = (all: readonly { name: string }[], mayDiffer: string | undefined): string | undefined =>
    all.find(breaksRestores)?.name ?? (size > 1 ? mayDiffer : undefined);
  const unprotectedBy = cause([...findings, ...entries], membersMayDiffer);
  const hasEnded = !unprotectedBy && cause(before.unsafe ?? [], before.membersMayDiffer);
  const unloggedUntil = hasEnded ? timestamp(at) : before.unloggedUntil;
  const unsafe = [
    ...findings,
    ...unseen.map(({ name, value }) => ({ name, value: truncateText(value, MAX_VALUE_CHARS) })),
  ];
  const status = {
    ...(unsafe.length > 0 && { unsafe }),
    ...(membersMayDiffer && { membersMayDiffer }),
    ...(unloggedUntil && { unloggedUntil }),
  };
  return {
    status: Object.keys(status).length > 0 ? status : undefined,
    findings,
    entries,
    membersMayDiffer,
    isAccepted,
    keepsPrimary: membersMayDiffer !== undefined && !isAccepted && Math.max(size, mysql.spec.size) > 1,
    unprotectedBy,
  };
}

export const isSameSetting = (a: { readonly name: string }, b: { readonly name: string }): boolean =>
  currentName(a.name) === currentName(b.name);

const breaksRestores = (setting: { readonly name: string }): boolean =>
  harmOf(setting) === 'unlogged' || harmOf(setting) === 'unreplayable';

/** True if the setting is in effect on the running server and can keep writes out of its binary log. */
function isBypassing({ name }: Finding, reported: ServerSettings | undefined): boolean {
  if (BINLOG_OPTIONS.includes(name)) return reported?.binlog?.isComplete === false;
  const value = reported?.running[name];
  return value !== undefined && isUnsafe(name, value);
}

function findingsOn(
  member: string,
  reported: ServerSettings,
  earlier: readonly Finding[],
): readonly Finding[] {
  const unsafeIn = (values: ServerSettings['running']): readonly Finding[] =>
    Object.entries(values)
      .filter(([name, value]) => isUnsafe(name, value))
      .map(([name, value]) => ({ member, name, value: truncateText(value, MAX_VALUE_CHARS) }));
  const all = [
    ...unsafeIn(reported.persisted).map((finding) => ({ ...finding, persisted: true })),
    ...unsafeIn(reported.running),
    ...(reported.binlog
      ? unsafeIn(reported.binlog.running)
      : earlier.filter(({ name }) => BINLOG_OPTIONS.includes(name))),
  ];
  // Remove duplicates, because SET PERSIST also stores a variable under its deprecated name.
  return all
    .sort((a, b) => a.name.localeCompare(b.name))
    .filter((finding, index) => all.findIndex((one) => isSameSetting(one, finding)) === index);
}

/**
 * Returns the reason and message of the Protected condition if unsafe settings can make a restore incomplete.
 */
export function troubleWithSettings(
  observed: Observed,
  good: LastSuccessfulBackup,
): { readonly reason: ProtectionReason; readonly message: string } | undefined {
  const { unprotectedBy, status } = unsafeSettingsFactsOf(observed);
  if (unprotectedBy)
    return {
      reason: 'UnloggedWrites',
      message: `Because of ${unprotectedBy}, a restore may lack writes. The condition Ready says what to do while the members run; a new backup follows.`,
    };
  const outdated = good && outdatedBySettingUntil(status?.unloggedUntil, good);
  return outdated && { reason: 'BackupOutdated', message: `${outdated.message} The next backup is due now.` };
}

/** True if a setting has kept writes out of the binary log, or lets a member skip writes. */
export const canSeparateMembers = ({ membersMayDiffer, findings }: SettingsFacts): boolean =>
  membersMayDiffer !== undefined || findings.some((finding) => harmOf(finding) === 'skipped');
