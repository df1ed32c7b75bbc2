/**
 * Defines the value in which the agent publishes whether root@% can log in with the password in the Secret.
 */
import { type Codec, oneOf } from './agent-value-codecs.ts';

export type RootLogin = 'ok' | 'denied' | 'missing';

export const rootLogin: Codec<RootLogin> = oneOf('ok', 'denied', 'missing');
