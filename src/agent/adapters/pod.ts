/** What the adapters of the tasks are made from. */
import type { Server } from './server.ts';
import type { AgentSettings } from './settings.ts';
import type { Tools } from './tools.ts';

export interface Pod extends AgentSettings {
  readonly server: Server;
  readonly tools: Tools;
}
