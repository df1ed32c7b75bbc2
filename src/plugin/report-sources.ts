/**
 * Collects the MysqlSources for `kubectl mysql report`. A sink's URL may have a token, its answer may repeat
 * a row, and the position of a backfill has a key, so all three are left out.
 */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { LABEL } from '../api/object-names-labels-and-ports.ts';
import type { MysqlSource } from '../api/source.ts';
import { CommandError, type Kubectl } from './client/kubectl.ts';
import { listed, sourcesOf } from './production-check-inputs.ts';

const LEFT_OUT = '[left out]';
/** Matches the path and the query of a URL, and what a message quotes from the answer of a sink. */
const AFTER_HOST = /(?<=https?:\/\/[^\s/?]+[/?])\S+/g;
const ANSWER = /(?<= the (?:text|Location) )"(?:[^"\\]|\\.)*"?/g;

/** Returns a text that may be shared. JSON in it is redacted value by value, at any depth. */
export function withoutSinkData(text: string, indent?: number): string {
  try {
    if (!/^[[{]/.test(text)) throw new SyntaxError();
    const redacting = (key: string, value: unknown): unknown => {
      if (key === 'after') return LEFT_OUT;
      if (key === 'uri' && !/^https?:/.test(`${value}`)) return LEFT_OUT;
      return typeof value === 'string' ? withoutSinkData(value) : value;
    };
    return JSON.stringify(JSON.parse(text), redacting, indent);
  } catch {
    return text.replace(ANSWER, LEFT_OUT).replace(AFTER_HOST, LEFT_OUT);
  }
}

/** Returns the files by their names. Without `mysql`, they cover all sources of the namespace. */
export async function filesOfSources(
  kubectl: Kubectl,
  mysql: string | undefined,
  logLines: number,
): Promise<Record<string, string>> {
  const sources = await listed(sourcesOf(kubectl, mysql));
  if ('unreadable' in sources) return { 'mysqlsources.json': JSON.stringify(sources) };
  if (sources.length === 0) return {};
  const selector = `--selector=${LABEL.source} in (${sources.map(({ metadata }: MysqlSource) => metadata.name)})`;
  const [pods, others] = await Promise.all([
    listed(kubectl.list<Pod>('pod', selector)),
    listed(kubectl.list<object>('deployment,configmap', selector)),
  ]);
  const files: Record<string, string> = {
    'mysqlsources.json': withoutSinkData(JSON.stringify({ sources, pods, others }), 2),
  };
  for (const { metadata } of 'unreadable' in pods ? [] : pods) {
    const log = await kubectl
      .text(['logs', `${metadata?.name}`, '-c', 'source', `--tail=${logLines}`])
      .catch((error: unknown) =>
        error instanceof CommandError ? `not read: ${error.message}\n` : Promise.reject(error),
      );
    files[`logs/${metadata?.name}.txt`] = log.replace(/.+/g, (line) => withoutSinkData(line));
  }
  return files;
}
