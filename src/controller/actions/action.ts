/** One step of a verdict, as plain data: a write to the API server or an order to a member. */
import type { Command } from './commands.ts';
import type { Write } from './writes.ts';

export type Action = Write | Command;
