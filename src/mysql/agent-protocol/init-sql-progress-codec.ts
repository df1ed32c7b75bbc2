/**
 * Defines the value in which the primary's agent publishes the progress of spec.initSql: `STEP FILE DETAIL`.
 */
import { type Codec, oneOf } from './agent-value-codecs.ts';

const STEPS = [
  'waiting',
  'running',
  'missing',
  'misnamed',
  'unreadable',
  'unlogged',
  'failed',
  'completed',
  'skipped',
] as const;

export interface InitSqlProgress {
  readonly step: (typeof STEPS)[number];
  /**
   * The SQL file that the step refers to, or an empty string if the step refers to spec.initSql as a whole.
   */
  readonly file: string;
  /**
   * For the step `unlogged`, the line of the file that bypasses the binary log. For `failed`, the error, or
   * an empty string if the file was interrupted.
   */
  readonly detail: string;
}

export const progressAt = (step: InitSqlProgress['step'], file = '', detail = ''): InitSqlProgress => ({
  step,
  file,
  detail,
});

const steps = oneOf(...STEPS);

export const initSqlProgress: Codec<InitSqlProgress> = {
  write: ({ step, file, detail }) => `${step} ${file} ${detail.replaceAll('\\', ' ')}`.trimEnd(),
  read(text) {
    const [word = '', file, ...detail] = text.split(' ');
    const step = steps.read(word);
    return step && progressAt(step, file, detail.join(' '));
  },
};
