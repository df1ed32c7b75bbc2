/**
 * The messages for a source that cannot be checked, because it is unreachable or is not a supported MySQL.
 */
import { CLIENT_ERROR, errorNumberOf } from '../../mysql/source/client-error-numbers.ts';

export interface SourceLogin {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  /** True if the source's certificate must be signed by the CA in spec.follow.caSecret. */
  readonly verifies: boolean;
}

/**
 * The errors of a refused login: ER_ACCESS_DENIED_ERROR, and ER_PLUGIN_IS_NOT_LOADED, which an unknown user
 * may get instead.
 */
const REFUSED_LOGIN: ReadonlySet<number> = new Set([1045, 1524]);

function adviceFor(number: number, { verifies }: SourceLogin): string {
  if (REFUSED_LOGIN.has(number)) return 'Check the Secret that spec.follow.credentialsSecret names';
  if (number === CLIENT_ERROR.tls && verifies)
    return 'Its certificate must come from the CA in spec.follow.caSecret';
  return 'Check spec.follow.host and port, and that it accepts TLS';
}

export function connectionFailedMessage(source: SourceLogin, error: unknown): string {
  const number = errorNumberOf(error);
  const text = (error instanceof Error && error.message) || 'it does not answer';
  return `no connection to ${source.host}:${source.port}: error ${number}: ${text}. ${adviceFor(number, source)}`;
}

export const unsupportedServerMessage = ({ host }: SourceLogin, version: string): string =>
  `${host} runs ${version}, and only MySQL 8.0 or later can be followed: use kubectl mysql import instead`;
