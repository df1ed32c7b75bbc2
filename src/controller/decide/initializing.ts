/** A Mysql is not Ready before spec.initSql has run. The member agent wakes the function at each step. */
import { describeActivities } from '../../mysql/activity/activity.ts';
import type { Facts } from '../facts/facts.ts';
import type { Rule } from './conclusion.ts';

/** A switchover or restart would interrupt a file for good, so planned changes wait. They go on when one of them may be the cure. */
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

/** Shorter statements would change the status all the time. */
const LONG_SECONDS = 10;

/** The file's own statement, or what it may be waiting for. */
function longWork({ primary }: Facts): string {
  const long = primary?.answer?.activities?.filter(({ isOwn, seconds }) => !isOwn && seconds >= LONG_SECONDS);
  return long?.length ? ` Under way there: ${describeActivities(long)}.` : '';
}

export const initSqlFailed: Rule = (facts) => {
  const why = obstacle(facts);
  return why ? { state: 'InitSqlFailed', message: `spec.initSql: ${why}.`, transitional: false } : undefined;
};

/** MySQL's text for these errors names no limit, and is not shown for a Secret. */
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
