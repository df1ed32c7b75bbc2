/** How far spec.initSql is on the primary: `STEP FILE DETAIL`. */
import { type Codec, oneOf } from './codec.ts';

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
  /** Empty for a step of the whole. */
  readonly file: string;
  /** The line of an unlogged file, or the error of a failed one. Empty when the file was interrupted. */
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
