/** Simulates the backup, verification and restore Jobs, and the buckets that they use. */
export { Buckets } from './buckets.ts';
export { replay } from './job-container-steps.ts';
export { JobPodRuntime } from './job-pod-runtime.ts';
