/** What the adapters of the tasks are made from. */
import type { Server } from './server.ts';
import type { Settings } from './settings.ts';
import type { Tools } from './tools.ts';

export interface Pod extends Settings {
  readonly server: Server;
  readonly tools: Tools;
}
