/**
 * Generates the Helm chart from the manifests that kubectl applies, so that the two cannot differ. Each
 * configurable value is inserted by replacing text in the manifests with a template expression.
 */
import { stringify } from 'yaml';

export interface ChartSource {
  readonly version: string;
  /** The operator's image reference, with tag and digest. */
  readonly image: string;
  /** The operator's manifests as kustomize renders them, already referring to `image`. */
  readonly operator: string;
  /** The same for a cluster without Knative. */
  readonly withoutKnative: string;
  readonly crd: string;
  readonly policy: string;
  readonly monitoring: string;
  /** The YAML of a sample Mysql, for the installation notes and Artifact Hub. */
  readonly sample: string;
}

/** Returns the contents of the chart's files, keyed by path. */
export function chart(source: ChartSource): Readonly<Record<string, string>> {
  return {
    'Chart.yaml': stringify(metadata(source)),
    'values.yaml': values(source.image),
    'values.schema.json': `${JSON.stringify(SCHEMA, undefined, 2)}\n`,
    'README.md': README,
    'templates/crd.yaml': crdTemplate(source.crd),
    'templates/operator.yaml': operatorTemplate(source),
    'templates/policy.yaml': `{{- if semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}\n${source.policy}{{- end }}\n`,
    'templates/monitoring.yaml': monitoringTemplate(source.monitoring),
    'templates/NOTES.txt': notes(source.sample),
  };
}

const DESCRIPTION =
  'MySQL clusters that repair themselves, by an operator that is asleep until something happens';

const metadata = ({ version, image, sample }: ChartSource) => ({
  apiVersion: 'v2',
  name: 'mysql-operator',
  description: DESCRIPTION,
  type: 'application',
  version,
  appVersion: version,
  home: 'https://example.com/mysql-operator',
  // The suffix -0 admits versions such as 1.31.4-gke.100, which SemVer treats as prereleases.
  kubeVersion: '>=1.29.0-0',
  keywords: ['mysql', 'database', 'operator', 'knative', 'group-replication', 'backup'],
  // These annotations are for Artifact Hub, which expects structured values as YAML strings.
  annotations: {
    'artifacthub.io/category': 'database',
    'artifacthub.io/license': 'Apache-2.0',
    'artifacthub.io/operator': 'true',
    'artifacthub.io/operatorCapabilities': 'Full Lifecycle',
    'artifacthub.io/images': stringify([{ name: 'mysql-operator', image }]),
    'artifacthub.io/crds': stringify([
      {
        kind: 'Mysql',
        version: 'v1alpha1',
        name: 'mysqls.example.com',
        displayName: 'MySQL cluster',
        description: 'Members, storage, users and backups of one cluster',
      },
      {
        kind: 'MysqlDatabase',
        version: 'v1alpha1',
        name: 'mysqldatabases.example.com',
        displayName: 'MySQL database',
        description: 'A database and its users on a Mysql, which may be in another namespace',
      },
      {
        kind: 'MysqlSource',
        version: 'v1alpha1',
        name: 'mysqlsources.example.com',
        displayName: 'MySQL source',
        description: 'Sends the row changes of a Mysql as CloudEvents',
      },
    ]),
    'artifacthub.io/crdsExamples': `- ${sample.trimEnd().replaceAll('\n', '\n  ')}\n`,
  },
});

const ENDPOINTS = {
  type: 'array',
  items: { type: 'string', pattern: '^(aws|https?://[^/\\\\?#@*,\\s]+/?)$' },
};

/**
 * The chart's values, each with its description, default and JSON Schema. The default of `image` is filled in
 * at release time.
 */
export const VALUES = {
  image: {
    about:
      'The reconciler, archiver, watcher, resync, member agents, doorbells, poolers and Jobs run this image',
    schema: { type: 'string', pattern: '^\\S+$' },
  },
  knative: {
    about:
      'Knative runs the operator, which scales to zero. With false, three Deployments run it, and Knative is not needed. To change this later, see "Switch modes" in the install guide',
    default: true,
    schema: { type: 'boolean' },
  },
  imagePullSecrets: {
    about: 'Secrets of this namespace that let the nodes pull the image, for example [{ name: registry }]',
    default: [],
    schema: {
      type: 'array',
      items: {
        type: 'object',
        properties: { name: { type: 'string', minLength: 1 } },
        required: ['name'],
        additionalProperties: false,
      },
    },
  },
  podImagePullSecrets: {
    about:
      "Names of Secrets with which members, Jobs, doorbells and poolers pull the image. Each Mysql's namespace needs them",
    default: [],
    schema: { type: 'array', items: { type: 'string', pattern: '^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$' } },
  },
  resyncMinutes: {
    about: 'Minutes between runs of the resync, which finds missed changes: 5, 10, 15, 20 or 30',
    default: 5,
    schema: { enum: [5, 10, 15, 20, 30] },
  },
  memberRouting: {
    about:
      'An elected primary moves the role labels itself, so that a failover needs neither the reconciler nor Knative',
    default: true,
    schema: { type: 'boolean' },
  },
  leaveLostNodes: {
    about:
      "The reconciler and the archiver leave a lost node after 10 s instead of 300 s. Needs Knative's feature kubernetes.podspec-tolerations. Without Knative, they always leave at once",
    default: false,
    schema: { type: 'boolean' },
  },
  platformIds: {
    about:
      'Members and Jobs leave their uid and gid to the platform, unless the Mysql sets them. For OpenShift',
    default: false,
    schema: { type: 'boolean' },
  },
  clusterDomain: {
    about: "The Kubernetes cluster's DNS domain, for certificates. Empty: that of the operator's own pod",
    default: '',
    schema: { type: 'string', pattern: '^([\\w-]+[.]?)*$' },
  },
  exporterImage: {
    about: 'The mysqld_exporter of spec.metrics, for example from a mirror. Empty: that of the release',
    default: '',
    schema: { type: 'string', pattern: '^\\S*$' },
  },
  // Legacy (data of ab5f151): Helm values for that release may set `poolerImage`, so the chart still accepts
  // it, although no pod uses that image.
  poolerImage: {
    about: "Unused: poolers run in the operator's image",
    default: '',
    schema: { type: 'string', pattern: '^\\S*$' },
  },
  identityEndpoints: {
    about:
      "Endpoints besides Amazon S3 that get the archiver's own identity, for example [https://s3.example.com]",
    default: [],
    schema: ENDPOINTS,
  },
  identityBuckets: {
    about: "The only buckets for the archiver's own identity, each as bucket or bucket/prefix. Empty: any",
    default: [],
    schema: { type: 'array', items: { type: 'string', pattern: '^[\\w.-]+(/[^*,\\n]*)?$' } },
  },
  allowedEndpoints: {
    about: 'The only endpoints that the archiver connects to; aws stands for Amazon S3. Empty: any',
    default: [],
    schema: ENDPOINTS,
  },
  proxy: {
    about: 'HTTPS_PROXY, HTTP_PROXY and NO_PROXY between backups and their stores. Tenants can read them',
    default: {},
    schema: {
      type: 'object',
      propertyNames: { enum: ['HTTPS_PROXY', 'HTTP_PROXY', 'NO_PROXY'] },
      additionalProperties: { type: 'string' },
    },
  },
  monitoring: {
    about: 'Alerts for the Prometheus operator, and a configuration for kube-state-metrics',
    default: false,
    schema: { type: 'boolean' },
  },
};

const values = (image: string): string =>
  Object.entries({ ...VALUES, image: { ...VALUES.image, default: image } })
    .map(([name, { about, default: value }]) => `# ${about}\n${stringify({ [name]: value })}`)
    .join('\n');

/**
 * The JSON Schema against which Helm validates the values. Helm treats a value that is set to null as
 * missing.
 */
const SCHEMA = {
  $schema: 'http://json-schema.org/draft-07/schema#',
  type: 'object',
  properties: {
    ...Object.fromEntries(
      Object.entries(VALUES).map(([name, { about, schema }]) => [name, { description: about, ...schema }]),
    ),
    // Helm adds `global` when this chart is a subchart.
    global: { type: 'object' },
  },
  // Do not add new chart values to this list. `helm upgrade --reuse-values` does not fill in new defaults, so
  // the upgrade would fail validation.
  //
  // Legacy (data of 3b61ee4): Helm releases of that chart lack the values that were added later, so the
  // chart's schema leaves them optional.
  required: ['image', 'imagePullSecrets', 'resyncMinutes', 'monitoring'],
  additionalProperties: false,
};

const README = `# mysql-operator

${DESCRIPTION}. It needs Knative Serving and Eventing, unless you add \`--set knative=false\`.

\`\`\`console
$ helm install mysql-operator PATH-OR-ADDRESS-OF-THIS-CHART --namespace mysql-operator --create-namespace
\`\`\`

The CRDs are upgraded with the chart, and stay when you uninstall it. So does every Mysql and MysqlDatabase with its data.
`;

/**
 * A template that refuses to install into any namespace but mysql-operator, which is hard-coded in the
 * manifests' addresses, the alerts and the plugin.
 */
const GUARD = `{{- if ne .Release.Namespace "mysql-operator" }}
{{- fail "The operator lives in a namespace of its own: add --namespace mysql-operator --create-namespace" }}
{{- end }}
`;

/**
 * The tolerations that evict the operator's pods from a lost node after 10 seconds, as in
 * knative/overlays/node-loss.
 */
const LOST_NODE = ['unreachable', 'not-ready'].map((taint) => ({
  key: `node.kubernetes.io/${taint}`,
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 10,
}));

/**
 * Returns a template that sets an environment variable from a chart value, unless the value is empty or
 * false.
 */
const variableFrom = (variable: string, value: string, text: string): string =>
  `\n{{- with .Values.${value} }}\n        - name: ${variable}\n          value: {{ ${text} }}\n{{- end }}`;

const ARCHIVER_ENV = '- /app/archive.cjs\n        env:';
const STORE_POLICY = Object.entries({
  IDENTITY_ENDPOINTS: 'identityEndpoints',
  IDENTITY_BUCKETS: 'identityBuckets',
  ALLOWED_ENDPOINTS: 'allowedEndpoints',
}).map(([variable, value]) => variableFrom(variable, value, 'join "," . | quote'));

const RECONCILER_ENV = '\n      - env:';
const RECONCILER_SETTINGS = [
  ...Object.entries({
    PLATFORM_IDS: 'platformIds',
    CLUSTER_DOMAIN: 'clusterDomain',
    EXPORTER_IMAGE: 'exporterImage',
    POOLER_IMAGE: 'poolerImage',
  }).map(([variable, value]) => variableFrom(variable, value, 'quote .')),
  variableFrom('POD_IMAGE_PULL_SECRETS', 'podImagePullSecrets', 'join "," . | quote'),
];

/**
 * Returns a text replacement that inserts the proxy variables after `env`, the start of a container's env
 * list.
 */
function withProxy(env: string, prefix: string): readonly [string, string] {
  const variable = `\n        - name: ${prefix}{{ $name }}\n          value: {{ quote $value }}`;
  return [env, `${env}\n{{- range $name, $value := .Values.proxy }}${variable}\n{{- end }}`];
}

/** A template condition that is also true for the values of an earlier release, which lack `knative`. */
const HAS_KNATIVE = 'ne (toString .Values.knative) "false"';

function operatorTemplate({ operator, withoutKnative, image }: ChartSource): string {
  const onKnative = replaceRequired(withValues(operator, image), [
    [
      '\n      containerConcurrency:',
      `\n{{- if .Values.leaveLostNodes }}\n      tolerations: ${JSON.stringify(LOST_NODE)}\n{{- end }}\n      containerConcurrency:`,
    ],
  ]);
  return `${GUARD}{{- if ${HAS_KNATIVE} }}\n${onKnative}{{- else }}\n${withValues(withoutKnative, image)}{{- end }}\n`;
}

/** Turns the operator's manifests into a template for the values that apply with and without Knative. */
const withValues = (operator: string, image: string): string => {
  const documents = verbatim(operator)
    .split('\n---\n')
    // Leave out the Namespace. Helm creates it before it applies the templates, and would refuse to create it
    // again.
    .filter((document) => !document.includes('\nkind: Namespace\n'))
    .map((document) =>
      document.includes('\nkind: ServiceAccount\n')
        ? `${document}\n{{- with .Values.imagePullSecrets }}\nimagePullSecrets: {{ toJson . }}\n{{- end }}`
        : document,
    );
  return replaceRequired(documents.join('\n---\n'), [
    [`image: ${image}`, 'image: {{ .Values.image }}'],
    [
      'name: MEMBER_ROUTING\n          value: "true"',
      'name: MEMBER_ROUTING\n          value: {{ ne (toString .Values.memberRouting) "false" | quote }}',
    ],
    [ARCHIVER_ENV, ARCHIVER_ENV + STORE_POLICY.join('')],
    [RECONCILER_ENV, RECONCILER_ENV + RECONCILER_SETTINGS.join('')],
    withProxy(RECONCILER_ENV, 'JOB_'),
    withProxy('/app/archive.cjs\n        env:', ''),
    ["schedule: '*/5 * * * *'", "schedule: '*/{{ .Values.resyncMinutes }} * * * *'"],
    [
      'name: RESYNC_PERIOD_MINUTES\n              value: "5"',
      'name: RESYNC_PERIOD_MINUTES\n              value: {{ .Values.resyncMinutes | quote }}',
    ],
  ]);
};

const crdTemplate = (crd: string): string =>
  replaceRequired(verbatim(crd).replace(/\nmetadata:\n(?! {2}annotations:)/g, '$&  annotations:\n'), [
    ['\nmetadata:\n  annotations:\n', '\nmetadata:\n  annotations:\n    helm.sh/resource-policy: keep\n'],
  ]);

const monitoringTemplate = (monitoring: string): string => {
  // Scale the resync alert's threshold with the resync period, so that it fires after three failed runs.
  const alerts = replaceRequired(verbatim(monitoring), [
    ['mysql-operator-resync"}) > 900', 'mysql-operator-resync"}) > {{ mul 180 .Values.resyncMinutes }}'],
  ]);
  return `{{- if .Values.monitoring }}\n${alerts}{{- end }}\n`;
};

/**
 * Returns the NOTES.txt that Helm prints after installing. It is not indented, because users paste the
 * here-document, whose END must begin a line.
 */
const notes = (
  sample: string,
): string => `The operator is installed{{ if ${HAS_KNATIVE} }}, and asleep until there is something to do{{ end }}. Make your first cluster:

kubectl apply -f - <<END
${sample.trimEnd()}
END
kubectl get mysql --watch

kubectl mysql check tests whether the operator works. helm uninstall leaves every Mysql alone.
`;

/** Escapes `{{`, as found in alert templates, so that Helm does not interpret it. */
const verbatim = (manifests: string): string => manifests.replaceAll('{{', '{{ "{{" }}');

/**
 * Applies text replacements to the manifests. Throws if a text is not found, because its chart value would
 * silently have no effect.
 */
const replaceRequired = (
  text: string,
  replacements: readonly (readonly [from: string, to: string])[],
): string =>
  replacements.reduce((done, [from, to]) => {
    if (!done.includes(from)) throw new Error(`the manifests have no ${JSON.stringify(from)}`);
    return done.replaceAll(from, to);
  }, text);
