/** Where the operator is installed, and how its pods are found. */
export const NAMESPACE = 'mysql-operator';
export const FUNCTION_PODS = 'serving.knative.dev/service=mysql-operator';
/** The pods of the event source's adapter, and their Deployment. */
export const ADAPTER = 'eventing.knative.dev/sourceName=mysql-operator';
/** The label of the namespaces that the suite creates. */
export const TEST_LABEL = 'mysql-operator-test';

/** What run.ts tells the test files. */
export interface Suite {
  /** Image of the function, and where its log is collected. */
  readonly image: string;
  readonly log: string;
  readonly overlay: string;
  /** An image with MySQL that the nodes have or can get. */
  readonly mysqlImage: string;
  /** The image that an upgrade goes to, of the same or a later version. */
  readonly nextMysqlImage?: string | undefined;
  /** An S3 server (versitygw) that the nodes have or can get: backups go there. */
  readonly s3Image?: string | undefined;
  readonly exporterImage?: string | undefined;
  /** MySQL Router, for the pooler of the release that the suite upgrade comes from. */
  readonly poolerImage?: string | undefined;
  /** What the suite monitoring watches the operator with. */
  readonly prometheusImage: string;
  readonly stateMetricsImage: string;
  /** The state of this repository from which the suite upgrade comes. */
  readonly from: string;
  /** Where dumps of failed tests go. */
  readonly dumps: string;
}

export function suite(): Suite {
  const text = process.env.CLUSTER_SUITE;
  if (!text) throw new Error('start these with `npm run test:cluster`: they need an installed operator');
  return JSON.parse(text) as Suite;
}
