/** Reads the server's components and plugins. */
import type { ComponentsPort } from '../tasks/report-components.ts';
import type { PodContext } from './shared-dependencies.ts';

const PLUGINS =
  "SELECT DISTINCT PLUGIN_LIBRARY AS name FROM information_schema.PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE' AND PLUGIN_LIBRARY IS NOT NULL ORDER BY 1";
const COMPONENTS =
  "SELECT REPLACE(component_urn, 'file://component_', '') AS name FROM mysql.component ORDER BY 1";

export function componentsPort({ server }: PodContext): ComponentsPort {
  const names = async (query: string) => (await server.rows(query)).map(({ name }) => name ?? '');
  return {
    installed: async () => ({
      // Components came with the data dictionary, in MySQL 8.0.
      components: server.dialect.hasDataDictionary ? await names(COMPONENTS) : [],
      plugins: await names(PLUGINS),
    }),
  };
}
