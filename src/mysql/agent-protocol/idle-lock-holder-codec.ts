/**
 * Defines the value in which the agent publishes the idle session or prepared XA transaction whose lock
 * blocks statements on a primary.
 */
import { isRecord } from '../../util/is-record.ts';
import type { IdleHolder } from '../activity/describe-lock-holders.ts';
import { type Codec, json } from './agent-value-codecs.ts';

export const isLockHolder = (holder: unknown): boolean =>
  holder === 'xa' ||
  (isRecord(holder) && Number.isSafeInteger(holder.session) && typeof holder.user === 'string');

export const idleLockHolderCodec: Codec<IdleHolder> = json(
  ({ holder, object }) => typeof object === 'string' && isLockHolder(holder),
);
