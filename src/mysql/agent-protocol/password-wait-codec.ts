/** Defines the value in which the agent publishes that a lock holds up new passwords of system accounts. */
import type { LockHolder } from '../activity/describe-lock-holders.ts';
import { type Codec, json } from './agent-value-codecs.ts';
import { isLockHolder } from './idle-lock-holder-codec.ts';

export interface PasswordWait {
  /** The lock's holder. It is absent if that is not a client's session, as during one of our own clones. */
  readonly holder?: LockHolder;
}

export const passwordWait: Codec<PasswordWait> = json(
  ({ holder }) => holder === undefined || isLockHolder(holder),
);
