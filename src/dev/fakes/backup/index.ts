/** Simulates the backup, verification and restore Jobs, and the buckets that they use. */
export { Buckets } from './buckets.ts';
export { ModelledJobs } from './runtime.ts';
export { replay } from './steps.ts';
