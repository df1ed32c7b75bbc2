/**
 * Sets the size limit of each bundle: its share of the cold start time, divided by the measured time to load
 * a kilobyte (docs/design/cold-start.md). A bundle that outgrows its limit must shed code or load some on
 * demand.
 */
import type { BundleName } from './bundle.ts';

/**
 * The time that Knative takes to cold-start a Service that does nothing. The bundles' load time budgets are
 * fractions of it.
 */
const PLATFORM_START_MS = 1_430;
const BUNDLE_BUDGET_MS = PLATFORM_START_MS / 20;
/**
 * The load time allowed for an object store's SDK and for the watcher, which runs all the time. It is larger
 * than for other bundles, because no failover or wake-up waits for them to load.
 */
const BACKGROUND_BUDGET_MS = PLATFORM_START_MS / 10;

const bytesWithin = (budgetMs: number, cpuMsPerKb: number): number =>
  1_000 * Math.floor(budgetMs / cpuMsPerKb);

/** The size limit of each bundle. The CPU times per kilobyte come from `npm run bench -- --only bundles`. */
export const MAX_BUNDLE_BYTES: Readonly<Record<BundleName, number>> = {
  reconcile: bytesWithin(BUNDLE_BUDGET_MS, 0.064),
  archive: bytesWithin(BUNDLE_BUDGET_MS, 0.082),
  resync: bytesWithin(BUNDLE_BUDGET_MS, 0.193),
  backup: bytesWithin(BUNDLE_BUDGET_MS, 0.157),
  seed: bytesWithin(BUNDLE_BUDGET_MS, 0.223),
  doorbell: bytesWithin(BUNDLE_BUDGET_MS, 0.561),
  agent: bytesWithin(BUNDLE_BUDGET_MS, 0.14),
  pooler: bytesWithin(BUNDLE_BUDGET_MS, 0.466),
  source: bytesWithin(BACKGROUND_BUDGET_MS, 0.127),
  watch: bytesWithin(BACKGROUND_BUDGET_MS, 0.127),
  mysql2: bytesWithin(BUNDLE_BUDGET_MS, 0.097),
  kubeconfig: bytesWithin(BUNDLE_BUDGET_MS, 0.15),
  reflect: bytesWithin(BUNDLE_BUDGET_MS, 0.234),
  x509: bytesWithin(BUNDLE_BUDGET_MS, 0.187),
  aws: bytesWithin(BACKGROUND_BUDGET_MS, 0.266),
  azure: bytesWithin(BACKGROUND_BUDGET_MS, 0.113),
};
