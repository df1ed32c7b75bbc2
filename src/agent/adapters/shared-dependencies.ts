/**
 * Defines the dependencies that all adapters share: the agent's settings, its server, and the tools of the
 * server's container.
 */
import type { LocalServer } from './local-server-client.ts';
import type { Tools } from './run-tools-in-mysqld-container.ts';
import type { AgentSettings } from './settings-from-env.ts';

export interface PodContext extends AgentSettings {
  readonly server: LocalServer;
  readonly tools: Tools;
}
