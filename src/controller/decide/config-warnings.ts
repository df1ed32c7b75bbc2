/**
 * Warns about MySQL settings that do not take effect as written, or that reduce durability. A cluster can run
 * with them, so they do not make the spec Invalid.
 */
import type { Mysql } from '../../api/mysql.ts';
import { LOG_TABLE_PERCENT, QUERY_LOGS } from '../../mysql/config/query-log-limits.ts';
import { DURABLE } from '../../mysql/config/unsafe-settings.ts';
import { contradictions, optionLines, turnsOn } from '../../mysql/config/validate-and-render-options.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { names, READING_LOGS } from './message-parts.ts';

export const configWarnings = ({ observed: { mysql }, primary, members }: Facts): readonly string[] => [
  ...droppedByKubectl(mysql).map(
    (name) => `spec.config.${name} has no value, so kubectl apply left it out: write true, or remove it.`,
  ),
  ...contradictions(mysql.spec.config).map(
    (names) => `spec.config has different values for ${names.join(' and ')}: keep one.`,
  ),
  ...(primary?.config?.detail ? [`MySQL warns about spec.config: ${primary.config.detail}.`] : []),
  ...closedLogs(mysql, members),
  ...fullLogTables(mysql, members),
  ...durabilityWarnings(members),
];

const closedLogs = ({ spec }: Mysql, members: readonly MemberView[]): readonly string[] =>
  QUERY_LOGS.filter((log) => turnsOn(spec.config, log)).flatMap((log) => {
    const closed = members.filter(({ report }) => report?.settings?.running[log] === '0');
    return closed.length === 0
      ? []
      : `spec.config turns ${log} on, but it is off on ${names(closed)}: mysqld could not open ${log}_file, whose folder must exist, or SQL turned it off. ${READING_LOGS}`;
  });

function fullLogTables({ spec }: Mysql, members: readonly MemberView[]): readonly string[] {
  const moved = members.filter(({ report }) => report?.settings?.running.log_output === 'FILE');
  return moved.length > 0 && optionLines(spec.config, ['log_output']).some((line) => /table/i.test(line))
    ? [
        `spec.config asks for log tables, but log_output is FILE on ${names(moved)}: a table has reached ${LOG_TABLE_PERCENT}% of the volume, or SQL changed it. See docs/user/configuration.md#slow-and-general-log.`,
      ]
    : [];
}

function durabilityWarnings(members: readonly MemberView[]): readonly string[] {
  const tradesOf = ({ report }: MemberView): readonly string[] =>
    Object.entries(DURABLE).flatMap(([name, durable]) => {
      const value = report?.settings?.running[name];
      return value === undefined || durable.test(value) ? [] : `${name} = ${value}`;
    });
  const trading = members.filter((member) => tradesOf(member).length > 0);
  const trades = [...new Set(trading.flatMap(tradesOf))].join(', ');
  return trades ? [`With ${trades} on ${names(trading)}, a power loss can lose acknowledged writes.`] : [];
}

/**
 * Returns the keys of spec.config that were null in the user's manifest. Client-side `kubectl apply` removes
 * such keys, so they appear only in its last-applied-configuration annotation.
 */
function droppedByKubectl({ metadata, spec: { config = {} } }: Mysql): readonly string[] {
  const applied = metadata.annotations?.['kubectl.kubernetes.io/last-applied-configuration'];
  if (!applied?.includes('null')) return [];
  try {
    return Object.entries(JSON.parse(applied)?.spec?.config ?? {})
      .filter(([name, value]) => value === null && !Object.hasOwn(config, name))
      .map(([name]) => name);
  } catch {
    return [];
  }
}
