/** What the operator tells a doorbell (src/controller/features/sleep/desired-doorbell.ts). Users set none of it. */
import { DOORBELL_PORT, SQL_PORT } from '../api/names.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface DoorbellSettings {
  /** `namespace/name` of the Mysql. */
  readonly mysql: string;
  /** The Service that leads to the primary, or to nobody. */
  readonly primary: Address;
  readonly notifyUrl: string;
  /** Undefined: all addresses. */
  readonly host?: string | undefined;
  readonly sqlPort: number;
  readonly statusPort: number;
  /** Milliseconds that a client is held. */
  readonly timeout?: number;
  readonly mostHeld?: number;
}

/** Reads a variable that the operator sets. `field`: of the spec, for which it runs the program. */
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
