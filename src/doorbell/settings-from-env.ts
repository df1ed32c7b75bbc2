/**
 * Reads the doorbell's settings from its environment. The operator sets these variables
 * (src/controller/features/sleep/desired-doorbell.ts); users do not.
 */
import { DOORBELL_PORT, SQL_PORT } from '../api/object-names-labels-and-ports.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface DoorbellSettings {
  /** `namespace/name` of the Mysql. */
  readonly mysql: string;
  /** The Service that routes to the primary. It has no endpoints while the Mysql sleeps. */
  readonly primary: Address;
  readonly notifyUrl: string;
  /** The address to listen on, or undefined for all addresses. */
  readonly host?: string | undefined;
  readonly sqlPort: number;
  readonly statusPort: number;
  /** How long a client may wait for the Mysql to wake, in milliseconds. */
  readonly timeout?: number;
  readonly maxHeld?: number;
}

/**
 * Returns a function that reads a required environment variable, and throws if it is not set. `field` is the
 * spec field that enables this program, for the error message.
 */
export const requiredIn =
  (env: NodeJS.ProcessEnv, field: string) =>
  (name: string): string => {
    const value = env[name];
    if (!value)
      throw new Error(`${name} is not set. The operator runs this program for a Mysql with ${field}`);
    return value;
  };

export function addressIn(text: string): Address {
  const { hostname, port } = new URL(`tcp://${text}`);
  return { host: hostname, port: Number(port) };
}

export function settingsFrom(env: NodeJS.ProcessEnv): DoorbellSettings {
  const required = requiredIn(env, 'spec.sleep');
  return {
    primary: addressIn(required('PRIMARY')),
    mysql: required('DATABASE'),
    notifyUrl: required('NUDGE_URL'),
    host: env.LISTEN_HOST,
    sqlPort: Number(env.SQL_PORT ?? SQL_PORT),
    statusPort: Number(env.STATUS_PORT ?? DOORBELL_PORT),
  };
}
