/**
 * Checks that the source keeps its binary log for as long as the copy takes. Otherwise replication would fail
 * only after the copy, which would be wasted.
 */

import { type Check, checkIfReadable, type Finding, obstacle, warning } from './finding.ts';
import { type SourceFacts, type Variables, valueIn } from './input-types.ts';

const HOUR_SECONDS = 3_600;
const DAY_SECONDS = 24 * HOUR_SECONDS;
/**
 * An optimistic copy rate in bytes per second. The seed is refused only if the binlog retention is too short
 * even at this rate.
 */
const FASTEST_COPY = 1e9;
/**
 * The copy rate over a slow link, in bytes per second. A binlog retention that is too short at this rate
 * gives a warning.
 */
const SLOWEST_COPY = 5e6;

const SUBJECT = 'how long it keeps its binary log';
const ON_RDS =
  "CALL mysql.rds_set_configuration('binlog retention hours', 24), or longer than the copy takes";
const ELSEWHERE = `set binlog_expire_logs_seconds to ${DAY_SECONDS}, or longer than the copy takes`;

/** Returns the source's binlog retention, or undefined if the server never purges automatically. */
function expirySeconds(variables: Variables): number | undefined {
  if (variables.get('binlog_expire_logs_auto_purge') === 'OFF') return undefined;
  const seconds = Number(variables.get('binlog_expire_logs_seconds') ?? 0);
  return seconds || Number(variables.get('expire_logs_days') ?? 0) * DAY_SECONDS || undefined;
}

function judgeSeconds({ dataBytes }: SourceFacts, seconds: number, remedy: string): readonly Finding[] {
  const bytes = valueIn(dataBytes) ?? 0;
  const kept = `It keeps its binary log for ${seconds} s`;
  if (seconds < bytes / FASTEST_COPY)
    return [obstacle(`${kept}, too short to copy ${Math.round(bytes / 1e9)} GB: ${remedy}`)];
  if (seconds < Math.max(HOUR_SECONDS, bytes / SLOWEST_COPY))
    return [warning(`${kept}, and a copy that takes longer may be lost: ${remedy}`)];
  return checkIfReadable('its size against the retention of its binary log', dataBytes, warning, () => []);
}

/** Checks the binlog retention of Amazon RDS, which has its own setting and ignores the server variables. */
const checkRds = (source: SourceFacts): readonly Finding[] =>
  checkIfReadable(SUBJECT, source.rdsRetentionHours, warning, (hours) => {
    if (hours) return judgeSeconds(source, hours * HOUR_SECONDS, ON_RDS);
    return source.variables.has('aurora_version')
      ? [warning(`Aurora may purge its binary log at any time: ${ON_RDS}`)]
      : [obstacle(`Amazon RDS purges its binary log at once: ${ON_RDS}`)];
  });

export const checkRetention: Check = ({ source }) => {
  if (source.variables.get('log_bin') !== 'ON') return [];
  const provider = valueIn(source.provider)?.id;
  if (provider === 'rds') return checkRds(source);
  if (provider === 'aiven')
    return [
      warning(
        `The source does not report ${SUBJECT}: set the service's binlog_retention_period to longer than the copy takes`,
      ),
    ];
  if (provider === 'azure' && source.variables.get('binlog_expire_logs_seconds') === '0')
    return [obstacle(`Azure purges its binary log at once: in its server parameters, ${ELSEWHERE}`)];
  const seconds = expirySeconds(source.variables);
  return seconds === undefined ? [] : judgeSeconds(source, seconds, ELSEWHERE);
};
