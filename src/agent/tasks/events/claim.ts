/** Makes the primary the one member that runs an event. Its ALTER EVENT turns off the copies of all others, and that of a restore which replays it. */

import { messageOf } from '../../../util/message-of.ts';
import type { Context } from '../task.ts';
import type { Fingerprint, PrimaryEvents, ScheduledEvent } from './port.ts';

/** When the time of an event is over, nobody knows whether it has run. */
const actionFor = ({ status, isOver }: ScheduledEvent): 'ENABLE' | 'DISABLE' =>
  status === 'disabled' || (status === 'replicated' && isOver) ? 'DISABLE' : 'ENABLE';

/** One that fails does not hold up the others. Resolves with whether nothing is left to try again. */
export async function claimEvents(
  { log }: Context,
  primary: PrimaryEvents,
  fingerprints: readonly Fingerprint[],
  signal: AbortSignal,
): Promise<boolean> {
  let isDone = true;
  for (const fingerprint of fingerprints) {
    let name = fingerprint;
    try {
      const event = await primary.find(fingerprint);
      if (!event) continue;
      name = event.name;
      log(`event ${name} ${await claim(primary, event)}`);
    } catch (error) {
      signal.throwIfAborted();
      log(`event ${name} could not be altered, which is tried again: ${messageOf(error)}`);
      isDone = false;
    }
  }
  return isDone;
}

async function claim(primary: PrimaryEvents, event: ScheduledEvent): Promise<string> {
  const action = actionFor(event);
  if ((await primary.alter(event, action)) === 'unspellable')
    return `is left as it is: it has just changed, or ${event.charset} cannot spell its name or definer`;
  return action === 'ENABLE' ? 'is enabled on the primary' : 'is disabled: its time is over';
}
