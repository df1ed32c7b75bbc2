/** Generates the reference page of a CRD from its schema, with one table row for each field. */
import { table } from './markdown-table.ts';

/** A node of a CRD's OpenAPI schema, with the keywords that the reference page shows. */
export interface SchemaNode {
  readonly type?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly maxLength?: number;
  readonly maxItems?: number;
  readonly maxProperties?: number;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly items?: SchemaNode;
  readonly additionalProperties?: SchemaNode | boolean;
  readonly 'x-kubernetes-int-or-string'?: boolean;
  readonly 'x-kubernetes-validations'?: readonly { readonly message?: string }[];
}

export function crdReferencePage(kind: string, schema: SchemaNode): string {
  const rules = rulesOf(schema);
  return [
    `<!-- Generated from crds/${kind.toLowerCase()}.yaml by \`npm run generate\`: do not edit. -->`,
    `# ${kind} (example.com/v1alpha1)`,
    '',
    schema.description ?? '',
    '',
    '## spec',
    '',
    ...fields('spec', schema.properties?.spec ?? {}),
    '',
    '### Validation rules',
    '',
    `The API server rejects a ${kind} that breaks one of these rules:`,
    '',
    // Remove duplicates, because several fields have the same validation rule.
    ...new Set(rules.map((rule) => `- ${rule}.`)),
    '',
    '## status',
    '',
    schema.properties?.status?.description ?? '',
    '',
    ...fields('status', schema.properties?.status ?? {}),
    '',
  ].join('\n');
}

const fields = (path: string, node: SchemaNode): string[] =>
  table(['Field', 'Type', 'Default', 'Meaning'], rows(path, node));

/**
 * The prefix of a description that marks a status field, and all fields inside it, as internal to the
 * operator.
 */
const INTERNAL = 'Internal. ';

function rows(path: string, node: SchemaNode, isInInternal = false): string[][] {
  return Object.entries(node.properties ?? {}).flatMap(([name, child]) => {
    const own = `${path}.${name}`;
    const { description = '' } = child;
    const isInternal = isInInternal || description.startsWith(INTERNAL);
    const meaning = isInternal ? `**Internal.** ${description.replace(INTERNAL, '')}` : description;
    const nested = child.items ? rows(`${own}[]`, child.items, isInternal) : rows(own, child, isInternal);
    const needed = node.required?.includes(name) ? 'required' : shown(child.default);
    return [[`\`${own}\``, typeOf(child) + limitsOf(child), needed, meaning], ...nested];
  });
}

/**
 * Formats a field's default value as Markdown. Returns '' if there is none or if it is an object: a CRD
 * defaults an object only so that Kubernetes also applies the defaults of the nested fields.
 */
const shown = (value: unknown): string =>
  value === undefined || typeof value === 'object' ? '' : `\`${String(value)}\``;

/**
 * The maxLength that the CRDs give to resource quantities. It distinguishes them from other int-or-string
 * fields.
 */
const QUANTITY_MAX_LENGTH = 64;

function limitsOf(node: SchemaNode): string {
  const entries = node.maxItems ?? node.maxProperties;
  const entry = node.items ?? node.additionalProperties;
  const { maxLength } = typeof entry === 'object' ? entry : node;
  const limits = [entries && `${entries} entries`, maxLength && `${maxLength} characters`].filter(Boolean);
  return limits.length > 0 ? `, up to ${limits.join(' of ')}` : '';
}

function typeOf(node: SchemaNode): string {
  if (node.enum) return node.enum.map((one) => `\`${String(one)}\``).join(', ');
  if (node['x-kubernetes-int-or-string'])
    return node.maxLength === QUANTITY_MAX_LENGTH ? 'quantity' : 'integer or string';
  if (node.items) return `list of ${typeOf(node.items)}`;
  if (typeof node.additionalProperties === 'object') return `map of ${typeOf(node.additionalProperties)}`;
  const bounds = node.minimum === undefined ? '' : `, ${node.minimum} to ${node.maximum ?? '…'}`;
  return `${node.type ?? 'any'}${bounds}`;
}

function rulesOf(node: SchemaNode): string[] {
  const own = (node['x-kubernetes-validations'] ?? []).map(({ message }) => message ?? '');
  const nested = [...Object.values(node.properties ?? {}), ...(node.items ? [node.items] : [])];
  return [...own, ...nested.flatMap(rulesOf)];
}
