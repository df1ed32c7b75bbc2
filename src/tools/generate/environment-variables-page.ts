/**
 * Generates the reference page on the environment variables of the reconciler, the archiver, the resync and
 * the watcher.
 */
import {
  archiveVariables,
  reconcilerVariables,
  resyncVariables,
  type Variable,
  watcherVariables,
} from '../../runtime/config.ts';
import { capital, table } from './markdown-table.ts';

const section = (object: string, variables: readonly Variable[]): string[] => [
  `## ${object}`,
  '',
  ...table(
    ['Variable', 'Meaning (default)'],
    variables.map(([name, meaning]) => [`\`${name}\``, capital(meaning).replaceAll('<', '\\<')]),
  ),
  '',
];

export const environmentVariablesPage = (): string =>
  [
    '<!-- Generated from src/runtime/config.ts by `npm run generate`: do not edit. -->',
    '# Environment variables',
    '',
    'The manifests set every required variable. To override one, set it on the container in a [copy of the overlay](../user/install.md).',
    '',
    ...section('Knative Service mysql-operator', reconcilerVariables()),
    ...section('Knative Service mysql-operator-archive', archiveVariables()),
    ...section('CronJob mysql-operator-resync', resyncVariables()),
    ...section('Deployment mysql-operator-watcher', watcherVariables()),
  ].join('\n');
