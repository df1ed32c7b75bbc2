/** An action is one step of a decision, as plain data: a write to the API server or a command to a member. */

import type { Write } from './kubernetes-writes.ts';
import type { Command } from './member-commands.ts';

export type Action = Write | Command;
