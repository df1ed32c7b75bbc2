/** Reads how far an undo has come from the log of its container. */
import type { ContainerStateTerminated } from 'kubernetes-types/core/v1.d.ts';
import type { UndoLine, UndoPlan, UndoResult } from '../../api/undo.ts';
import { printable } from '../client/printable.ts';
import { describeExit, jsonLinesOf } from '../job/log-lines.ts';

export type Failure = Extract<UndoLine, { error: string }>;

export interface UndoLog {
  readonly progress?: string;
  readonly plan?: UndoPlan;
  /** True if the plan was answered, by this command or an earlier one. */
  readonly isAnswered?: boolean;
  readonly result?: UndoResult;
  /** Its message is safe to print. */
  readonly failure?: Failure;
}

/** `exit` is set if the container has ended. Unless its work was done by then, that is a failure. */
export function parseLog(text: string, exit?: ContainerStateTerminated): UndoLog {
  let log: UndoLog = {};
  for (const line of jsonLinesOf<UndoLine>(text)) {
    if ('error' in line) log = { ...log, failure: { ...line, error: printable(line.error) } };
    else if ('progress' in line) log = { ...log, ...line, isAnswered: log.plan !== undefined };
    else log = { ...log, ...line };
  }
  if (!exit || hasEnded(log)) return log;
  // Legacy (pods of 4e1b551): The image of that release has only the undo that restores, so the plugin
  // starts that one if the image lacks `undo-log`.
  if (/^unknown command "undo-log"/m.test(text))
    return {
      failure: { error: "the operator's image cannot undo from the binary log", needs: { job: 'restore' } },
    };
  return { ...log, failure: { error: describeEnd(text, exit) } };
}

/** True if the program will change nothing more. */
export const hasEnded = ({ plan, result, failure }: UndoLog): boolean =>
  result !== undefined || failure !== undefined || plan?.hasWork === false;

function describeEnd(text: string, { exitCode, reason }: ContainerStateTerminated): string {
  if (/^unknown command "undo"/m.test(text))
    return "the operator's image is too old for an undo. Upgrade the operator";
  if (reason === 'OOMKilled') return 'its program ran out of memory. Raise spec.jobPodTemplate.resources';
  return describeExit('its program', exitCode, text);
}
