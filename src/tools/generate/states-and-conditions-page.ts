/** Generates the reference page on states, conditions and Event reasons. */
import { CONDITIONS, DATABASE_REASONS, EVENTS, STATES } from '../../api/reasons.ts';
import { BACKFILL_REASONS, SOURCE_REASONS } from '../../api/source.ts';
import { WAITS } from '../../api/state-wait-descriptions.ts';
import { capital, table } from './markdown-table.ts';

const code = (word: string): string => `\`${word}\``;
const sentences = (words: Readonly<Record<string, string>>): string[][] =>
  Object.entries(words).map(([word, meaning]) => [code(word), capital(meaning)]);

export const statesAndConditionsPage = (): string =>
  [
    '<!-- Generated from src/api/reasons.ts and state-wait-descriptions.ts by `npm run generate`: do not edit. -->',
    '# States, conditions and Events',
    '',
    'Condition types and reasons are stable; message wording is not. For remedies, see [Troubleshooting](../user/troubleshooting.md).',
    '',
    '## States',
    '',
    'The state is the reason of the condition Ready, and the column STATE of `kubectl get mysql`. A refused change makes Ready False in any state, even `Healthy`. The column CHANGE then shows `Refused`, and the message of Ready says which change is not applied.',
    '',
    ...table(
      ['State', 'Meaning'],
      Object.entries(STATES).map(([state, meaning]) => [
        `[${state}](../user/troubleshooting.md#${state.toLowerCase()})`,
        capital(meaning),
      ]),
    ),
    '',
    '## Waits',
    '',
    'Each state that waits has a bound, or its message names what to act on. Progress moves in coarse steps, and after some 20 minutes without one it may be five minutes old.',
    '',
    ...table(
      ['State', 'Bound', 'The message names', 'Progress'],
      Object.entries(WAITS).flatMap(([state, wait]) =>
        wait
          ? [[code(state), ...[wait.bound, wait.names, wait.progress].map((text = '') => capital(text))]]
          : [],
      ),
    ),
    '',
    '## Conditions',
    '',
    ...table(
      ['Condition', 'True means'],
      Object.entries(CONDITIONS).map(([type, { means }]) => [code(type), capital(means)]),
    ),
    '',
    'The reason of a condition is a state, or one of these:',
    '',
    ...table(
      ['Condition', 'Reason', 'Meaning'],
      Object.entries(CONDITIONS).flatMap(([type, { reasons }]) =>
        sentences(reasons).map((row) => [code(type), ...row]),
      ),
    ),
    '',
    '## Events',
    '',
    '`kubectl events --for mysql/NAME` shows those of the last hour. The reason is the new state, a reason of the condition Protected when something is wrong with the backups, or one of these:',
    '',
    ...table(['Reason', 'Meaning'], sentences(EVENTS)),
    '',
    '## MysqlDatabase',
    '',
    'A [MysqlDatabase](../user/databases.md) has one condition, Ready. Its status is `False` unless the table says otherwise.',
    '',
    ...table(['Reason', 'Meaning'], sentences(DATABASE_REASONS)),
    '',
    '## MysqlSource',
    '',
    'These are the reasons of the Ready condition of a [MysqlSource](../user/sources.md). Its status is `False` unless the table says otherwise.',
    '',
    ...table(['Reason', 'Meaning'], sentences(SOURCE_REASONS)),
    '',
    'With `spec.backfill`, a source also has the condition Backfilled.',
    '',
    ...table(['Reason', 'Meaning'], sentences(BACKFILL_REASONS)),
    '',
  ].join('\n');
