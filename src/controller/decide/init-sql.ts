/**
 * The rules that keep a Mysql from being Ready until spec.initSql has run. The member agent runs the files,
 * and triggers a reconcile at each step.
 */
import { describeActivities } from '../../mysql/activity/describe-work-delaying-switchover.ts';
import type { Facts } from '../facts/facts.ts';
import type { Rule } from './rule-types.ts';

/**
 * Holds back planned changes while spec.initSql is pending or running, because a file that a switchover or
 * restart interrupts is never resumed. The rule does not match if initialization is blocked, since a planned
 * change may remove the cause.
 */
export const initializing: Rule = (facts) => {
  const { initSql, primary } = facts;
  if (initSql?.step !== 'running' && initSql?.step !== 'waiting') return undefined;
  if (primary?.blocker || primary?.agent?.failure || obstacle(facts)) return undefined;
  return {
    state: 'Initializing',
    message:
      initSql.step === 'running'
        ? `${primary?.name} is running ${initSql.file} of spec.initSql.${longWork(facts)}`
        : `Waiting for ${primary?.name} to run spec.initSql.`,
    transitional: true,
  };
};

/**
 * The minimum age of a statement that the status message names. Naming shorter ones would change the status
 * constantly.
 */
const LONG_SECONDS = 10;

/**
 * Returns a sentence on the long-running sessions of the primary. They show the init file's current
 * statement, or what may be blocking it.
 */
function longWork({ primary }: Facts): string {
  const long = primary?.report?.activities?.filter(({ isOwn, seconds }) => !isOwn && seconds >= LONG_SECONDS);
  return long?.length ? ` Long-running sessions: ${describeActivities(long)}.` : '';
}

export const initSqlFailed: Rule = (facts) => {
  const why = obstacle(facts);
  return why ? { state: 'InitSqlFailed', message: `spec.initSql: ${why}.`, transitional: false } : undefined;
};

/**
 * Matches the MySQL errors for a transaction that is too large. They need extra advice, because MySQL's text
 * names no limit and is hidden when the SQL comes from a Secret.
 */
const TOO_LARGE = /^error (3100|3231)\b/;
const LIMIT_ADVICE =
  'The transaction may be too large for a group: split it, or first raise spec.resources.limits.memory. ';

function obstacle({ initSql, spec, users }: Facts): string | undefined {
  if (!initSql) return undefined;
  const { step, file, detail } = initSql;
  const source = spec.initSql?.secret
    ? `Secret ${spec.initSql.secret}`
    : `ConfigMap ${spec.initSql?.configMap}`;
  switch (step) {
    case 'waiting': {
      const [field] = Object.keys(users?.refused ?? {});
      return field && `${field} was refused, and must exist first. Correct it`;
    }
    case 'missing':
      return `${source} is missing or empty. Create it, or remove spec.initSql`;
    case 'misnamed':
      return `${file} in ${source} does not end in .sql or .sql.gz. Rename or remove the key`;
    case 'unreadable':
      return `${file} in ${source} is damaged. Replace it`;
    case 'unlogged':
      return `${file} in ${source} sets SQL_LOG_BIN or GTID_PURGED at line ${detail}, which breaks replication and backups. Remove these statements, or dump with --set-gtid-purged=OFF`;
    case 'failed':
      return (
        `${file} in ${source} ${detail ? `failed with ${detail}` : 'was interrupted'}. What it committed stays, and no key runs twice. ` +
        (TOO_LARGE.test(detail) ? LIMIT_ADVICE : '') +
        'Replace the key by one with a new name and the remaining statements, or remove spec.initSql'
      );
    case 'running':
    case 'completed':
    case 'skipped':
      return undefined;
  }
}
