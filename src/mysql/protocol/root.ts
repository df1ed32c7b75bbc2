/** Whether root@% gets in with the password of the Secret. */
import { type Codec, oneOf } from './codec.ts';

export type RootLogin = 'ok' | 'denied' | 'missing';

export const rootLogin: Codec<RootLogin> = oneOf('ok', 'denied', 'missing');
