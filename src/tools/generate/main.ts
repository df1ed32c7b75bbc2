/**
 * `npm run generate`: generates the TypeScript types of the CRDs, the reference pages and the dashboard from
 * their sources. With `-- --check`, it only reports the files that are out of date.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { compile, type JSONSchema } from 'json-schema-to-typescript';
import { parse } from 'yaml';
import { runScriptCli } from '../script-cli-runner.ts';
import { withWatchedResources } from './api-server-source.ts';
import { crdReferencePage, type SchemaNode } from './crd-reference-page.ts';
import { dashboard } from './dashboard.ts';
import { environmentVariablesPage } from './environment-variables-page.ts';
import { metricsReferencePage } from './metrics-page.ts';
import { statesAndConditionsPage } from './states-and-conditions-page.ts';

const HELP = `npm run generate -- [options]

Generates the types in src/api and the field references from the CRDs. Also generates the dashboard, the
ApiServerSource's resources, and the pages on states, environment variables, metrics and code for earlier releases.

  --check   write nothing, and exit with 1 if a generated file is out of date
  --help    this text`;

const at = (path: string): URL => new URL(`../../../${path}`, import.meta.url);
const read = (path: string) => parse(readFileSync(at(path), 'utf8'), { merge: true });

/**
 * Converts a CRD schema for the type generator: it removes Kubernetes' own keywords, and forbids unknown
 * fields.
 */
function toJsonSchema(node: unknown): unknown {
  if (Array.isArray(node)) return node.map(toJsonSchema);
  if (typeof node !== 'object' || node === null) return node;
  const entries = Object.entries(node)
    .filter(([key]) => !key.startsWith('x-kubernetes-') && key !== 'pattern')
    .map(([key, value]) => [key, toJsonSchema(value)] as const);
  const schema: Record<string, unknown> = Object.fromEntries(entries);
  if (schema.type === 'object' && schema.properties && !('additionalProperties' in schema)) {
    schema.additionalProperties = 'x-kubernetes-preserve-unknown-fields' in node;
  }
  return schema;
}

const types = (schema: SchemaNode | undefined, title: string): Promise<string> =>
  compile(toJsonSchema(schema) as JSONSchema, title, {
    bannerComment: '',
    ignoreMinAndMaxItems: true,
  });

async function ofKind(kind: string, module: string): Promise<Record<string, string>> {
  const file = kind.toLowerCase();
  const schema: SchemaNode = read(`crds/${file}.yaml`).spec.versions[0].schema.openAPIV3Schema;
  return {
    [`src/api/${module}.generated.ts`]: [
      `// Generated from crds/${file}.yaml by \`npm run generate\`: do not edit.\n`,
      await types(schema.properties?.spec, `${kind}Spec`),
      await types(schema.properties?.status, `${kind}Status`),
    ].join('\n'),
    [`docs/reference/${file}.md`]: crdReferencePage(kind, schema),
  };
}

async function main({ check = false }): Promise<number> {
  const generated = {
    ...(await ofKind('Mysql', 'mysql')),
    ...(await ofKind('MysqlDatabase', 'database')),
    ...(await ofKind('MysqlSource', 'source')),
    'docs/reference/states.md': statesAndConditionsPage(),
    'docs/reference/environment.md': environmentVariablesPage(),
    'docs/reference/metrics.md': metricsReferencePage(
      read('knative/monitoring/state-metrics.yaml'),
      read('knative/monitoring/alerts.yaml'),
    ),
    'knative/base/source.yaml': withWatchedResources(readFileSync(at('knative/base/source.yaml'), 'utf8')),
    'knative/monitoring/dashboard.json': `${JSON.stringify(dashboard, undefined, 2)}\n`,
  };
  if (!check) {
    for (const [path, text] of Object.entries(generated)) writeFileSync(at(path), text);
    return 0;
  }
  const old = Object.entries(generated).filter(([path, text]) => readFileSync(at(path), 'utf8') !== text);
  for (const [path] of old) console.error(`${path} is not current: run npm run generate`);
  return old.length === 0 ? 0 : 1;
}

await runScriptCli({ help: HELP, options: { check: { type: 'boolean' } }, main });
