/** An action is one step of a decision, as plain data: a write to the API server or a command to a member. */
import type { Command } from './commands.ts';
import type { Write } from './writes.ts';

export type Action = Write | Command;
