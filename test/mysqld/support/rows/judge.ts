/** Compares what the status of a Mysql says with what its members really have. */
import { conditionOf, type Mysql } from '../../../../src/api/mysql.ts';
import { ANNOTATION } from '../../../../src/api/object-names-labels-and-ports.ts';
import { differences, type MemberState, type Tables } from './members.ts';

export interface Observation {
  readonly mysql: Mysql;
  readonly members: readonly MemberState[];
  /** The rows that the primary had after the application's last statement. */
  readonly expected: Tables;
}

const messagesOf = ({ status }: Mysql): string =>
  (status?.conditions ?? []).map(({ message }) => message).join('\n');

/** Returns whether a text has a name or a number as a whole word. */
const mentions = (text: string, word: string): boolean =>
  new RegExp(`(?<!\\w)${word.replaceAll('.', '\\.')}(?!\\w)`).test(text);

export const isHealthy = ({ status }: Mysql): boolean => conditionOf(status, 'Ready')?.reason === 'Healthy';

export const isProtected = ({ status }: Mysql): boolean =>
  conditionOf(status, 'Protected')?.status === 'True';

export const saysTablesDiffer = ({ status }: Mysql): boolean =>
  conditionOf(status, 'Ready')?.reason === 'TablesDiffer' ||
  `${conditionOf(status, 'Protected')?.reason}` === 'MembersDiffer';

/** Returns the member that a condition tells the user to rebuild. */
export const advisedRebuild = (mysql: Mysql): string | undefined =>
  /mysql\.example\.com\/rebuild[:=] ?([\w-]+-\d+)/.exec(messagesOf(mysql))?.[1];

export const advisesBackup = ({ status }: Mysql): boolean =>
  /kubectl mysql backup|take a backup/i.test(conditionOf(status, 'Protected')?.message ?? '');

export const describeStatus = ({ status }: Mysql): string =>
  (status?.conditions ?? [])
    .filter(({ type }) => type === 'Ready' || type === 'Protected')
    .map(({ type, status, reason, message }) => `${type}=${status} ${reason} "${message}"`)
    .join(', ');

const hasExpectedRows = ({ tables }: MemberState, expected: Tables): boolean =>
  tables !== undefined && differences(expected, tables).length === 0;

export const isRepaired = ({ mysql, members, expected }: Observation): boolean =>
  isHealthy(mysql) && isProtected(mysql) && members.every((member) => hasExpectedRows(member, expected));

/** Returns whether the operator is not repairing a member: the Mysql is Healthy, or it waits for a person. */
export const isAtRest = (mysql: Mysql): boolean =>
  isHealthy(mysql) ||
  (advisedRebuild(mysql) !== undefined && !mysql.metadata.annotations?.[ANNOTATION.rebuild]);

/** Returns a sentence for each thing that the status hides or wrongly claims. */
export function untruths({ mysql, members, expected }: Observation): string[] {
  const advised = members.find(({ name }) => name === advisedRebuild(mysql));
  return [
    ...members.flatMap((member) =>
      member.state === 'ONLINE' ? aboutRows(member, mysql, expected) : aboutAbsence(member, mysql),
    ),
    ...(advised && hasExpectedRows(advised, expected)
      ? [`the status asks to rebuild ${advised.name}, which is ONLINE and has the primary's rows`]
      : []),
  ];
}

function aboutRows({ name, tables }: MemberState, mysql: Mysql, expected: Tables): string[] {
  if (!tables) return [`${name} is ONLINE, and has not applied the primary's transactions`];
  const found = differences(expected, tables);
  if (name === mysql.status?.primary)
    return found.map(({ table, example }) => `the primary ${name} has lost rows of ${table} (${example})`);
  const messages = messagesOf(mysql);
  const unnamed = found.filter(({ table }) => !mentions(messages, table));
  // A message may name the first tables and count the rest.
  if (unnamed.length < found.length && /\d+ (more|other)/.test(messages)) return [];
  return unnamed.map(
    ({ table, example }) => `${name} differs in ${table} (${example}), and no condition names it`,
  );
}

function aboutAbsence({ name, state, stop }: MemberState, mysql: Mysql): string[] {
  if (isHealthy(mysql)) return [`${name} is ${state}, and the Mysql is Healthy`];
  if (!stop) return [];
  const own = mysql.status?.members?.find((member) => member.name === name)?.message ?? '';
  const omitted = [stop.gtid, stop.errno, stop.table ?? []]
    .flat()
    .filter((word) => !mentions(`${messagesOf(mysql)}\n${own}`, word));
  return omitted.length === 0
    ? []
    : [`${name} has stopped with error ${stop.errno}, and the status does not name ${omitted.join(', ')}`];
}
