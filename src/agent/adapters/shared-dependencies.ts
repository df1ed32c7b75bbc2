/**
 * Defines the dependencies that all adapters share: the agent's settings, its server, and the tools of the
 * server's container.
 */
import type { LocalServer } from './local-sessions-and-status.ts';
import type { Tools } from './run-mysql-tools.ts';
import type { AgentSettings } from './settings-from-env.ts';

export interface PodContext extends AgentSettings {
  readonly server: LocalServer;
  readonly tools: Tools;
}
