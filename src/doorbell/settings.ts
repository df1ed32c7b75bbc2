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

export function settingsFrom(env: NodeJS.ProcessEnv): DoorbellSettings {
  const required = (name: string): string => {
    const value = env[name];
    if (!value)
      throw new Error(`${name} is not set. The operator runs this program for a Mysql with spec.sleep`);
    return value;
  };
  const { hostname, port } = new URL(`tcp://${required('PRIMARY')}`);
  return {
    mysql: required('DATABASE'),
    primary: { host: hostname, port: Number(port) },
    notifyUrl: required('NUDGE_URL'),
    host: env.LISTEN_HOST,
    sqlPort: Number(env.SQL_PORT ?? SQL_PORT),
    statusPort: Number(env.STATUS_PORT ?? DOORBELL_PORT),
  };
}
