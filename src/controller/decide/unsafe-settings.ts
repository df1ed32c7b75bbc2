/**
 * The rules for the state Unsafe, in which a member has a setting that can lose writes. The member keeps
 * serving, because only the user knows which rows are right and what the setting was for.
 */
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { unsafeByName } from '../../mysql/config/unsafe-settings.ts';
import type { Facts } from '../facts/facts.ts';
import { type Finding, harmOf, isSameSetting } from '../facts/unsafe-settings.ts';
import { following } from '../features/follow/decide.ts';
import type { UnloggedWriteFacts } from '../features/unlogged/facts.ts';
import { notWritable, storageDegraded } from './member-cannot-commit.ts';
import { names } from './message-parts.ts';
import { type Conclusion, firstOf, type Rule } from './rule-types.ts';

/**
 * Keeps the current primary after a setting let rows bypass the binary log, because those rows exist on only
 * one member. Switchovers, rollouts and scaling wait, since their rules come later.
 */
export const keepingUnloggedWrites: Rule = (facts) =>
  facts.group && facts.settings.keepsPrimary ? unsafeConclusion(facts) : undefined;

/**
 * Holds back a switchover if `spec.primary` names a member whose settings may have made it skip writes. A
 * rollout is not held back, because it removes the setting.
 */
export const refusingUnsafeSuccessor: Rule = (facts) => {
  const { preferredPrimary: target, primary, settings } = facts;
  const mayLackRows = settings.findings.some(
    (finding) => finding.member === target?.name && harmOf(finding) === 'skipped',
  );
  return primary && target !== primary && mayLackRows
    ? unsafeConclusion(facts, `The switchover to ${target?.name} waits.`)
    : undefined;
};

export const unsafe: Rule = (facts) => {
  const { group, settings, observed } = facts;
  if (!group) return undefined;
  if (unsafeSentences(facts).length > 0) return unsafeConclusion(facts);
  // Stay transitional, so that another reconcile follows and removes the annotation that accepts the unlogged
  // writes.
  return settings.isAccepted && observed.mysql.status?.settings?.membersMayDiffer
    ? { state: 'Unsafe', message: 'Every write is in the binary log again.', transitional: true }
    : undefined;
};

const isSettled = ({ isSuspected, unread, status }: UnloggedWriteFacts, mysql: Mysql): boolean =>
  !isSuspected &&
  unread.length === 0 &&
  status?.signs?.length === mysql.status?.unloggedWrites?.signs?.length;

/**
 * True if the annotation that accepts unlogged writes can be removed. The stored status must first stop
 * saying that members may differ, or it would block changes of the primary again.
 */
export const canRemoveUnloggedAcceptance = ({
  settings,
  unlogged,
  comparison,
  observed: { mysql },
}: Facts): boolean =>
  settings.isAccepted &&
  comparison.differences.length === 0 &&
  !settings.membersMayDiffer &&
  !mysql.status?.settings?.membersMayDiffer &&
  isSettled(unlogged, mysql);

/**
 * Returns the Unsafe conclusion, unless there is a more urgent problem with writes, storage or a follower's
 * replication.
 */
function unsafeConclusion(facts: Facts, ...more: readonly string[]): Conclusion {
  const other = firstOf([notWritable, storageDegraded, following], facts);
  return other && other.state !== 'Following'
    ? other
    : { state: 'Unsafe', message: [...unsafeSentences(facts), ...more].join(' '), transitional: false };
}

/**
 * Returns the status sentences that name each unsafe setting with its remedy, and say whether the members may
 * already differ.
 */
export function unsafeSentences(facts: Facts): readonly string[] {
  const { findings, entries } = facts.settings;
  const ofSql = findings.filter(
    (one) => one.persisted || !entries.some((entry) => isSameSetting(entry, one)),
  );
  const alike = Map.groupBy(ofSql, ({ name, value, persisted }) => `${name} ${value} ${persisted}`);
  return [
    ...entries.map(({ key, name }) => `spec.config.${key} ${unsafeByName(name)?.effect}: remove it.`),
    ...[...alike.values()].flatMap(sentenceFor),
    ...([...findings, ...entries].some((one) => harmOf(one) === 'skipped')
      ? ['Members may differ already: kubectl mysql checksum compares them.']
      : []),
    ...(facts.settings.keepsPrimary ? [unloggedRowsAdvice(facts)] : []),
  ];
}

function sentenceFor(alike: readonly Finding[]): readonly string[] {
  const [first] = alike;
  const unsafe = first && unsafeByName(first.name);
  if (!unsafe) return [];
  const { name, value, persisted } = first;
  const members = names(alike.map(({ member = '' }) => ({ name: member })));
  const steps = [
    ...(persisted ? [`RESET PERSIST ${name}`] : []),
    ...(unsafe.isDynamic ? [`SET GLOBAL ${name} = DEFAULT`] : []),
  ];
  const wayOut = [
    ...(steps.length > 0 ? [`Run ${steps.join('; ')} there.`] : []),
    ...(unsafe.isDynamic ? [] : [`${persisted ? 'Then it' : 'It'} ends with the next restart.`]),
  ];
  return [`On ${members}, ${name} = ${value} ${unsafe.effect}.`, ...wayOut];
}

const unloggedRowsAdvice = ({ name, primary, settings }: Facts): string =>
  `Rows that ${settings.membersMayDiffer} kept out of the binary log are only on the member that was the primary then, so a failover hides them. ` +
  `Switchovers, rollouts and scaling wait. Stop those writes, compare the members with kubectl mysql checksum ${name}, and save the databases that differ` +
  ` from ${primary?.name ?? 'the primary'} with kubectl mysql export. Then annotate with ${ANNOTATION.acceptUnloggedWrites}: "true", and import them once the state is TablesDiffer or Healthy.` +
  ' What you have not saved may be lost.';
