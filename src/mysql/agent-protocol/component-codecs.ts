/** Defines the values in which the agent publishes a server's components, and its tables that use MD5(). */
import { json } from './agent-value-codecs.ts';

export interface Installed {
  /** The installed components, as spec.components names them. */
  readonly components: readonly string[];
  /** The libraries of the active plugins, as plugin_load_add names them. */
  readonly plugins: readonly string[];
}

export interface HashingInTables {
  /** The first `MAX_HASHING_USES` columns, indexes and checks that use MD5() or SHA1(). */
  readonly uses: readonly string[];
}

export const MAX_HASHING_USES = 10;

const isTextList = (list: unknown): boolean =>
  Array.isArray(list) && list.every((one) => typeof one === 'string');

export const installed = json<Installed>(
  ({ components, plugins }) => isTextList(components) && isTextList(plugins),
);
export const hashingInTables = json<HashingInTables>(({ uses }) => isTextList(uses));
