/** The Jobs that back up, verify and restore, as models, and the buckets that they use. */
export { Buckets } from './buckets.ts';
export { ModelledJobs } from './runtime.ts';
export { replay } from './steps.ts';
