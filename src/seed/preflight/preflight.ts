/**
 * The preflight of spec.follow. It checks that a source can be copied and followed, before anything is
 * copied.
 */

import { prepareSession } from '../../mysql/checksum/prepare-session.ts';
import { excludedSchemasOf } from '../../mysql/source/cloud-provider-accounts-and-schemas.ts';
import { canBeSource } from '../../mysql/source/version-compatibility.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';
import { truncateText } from '../../util/truncate-text.ts';
import { findingsOf } from './checks/all-checks.ts';
import type { Finding } from './checks/finding.ts';
import { type OwnServer, type PreflightFacts, type Variables, valueIn } from './checks/input-types.ts';
import { canClone } from './checks/version.ts';
import { connectionFailedMessage, type SourceLogin, unsupportedServerMessage } from './connection-errors.ts';
import { readGreeting } from './read-handshake-version.ts';
import { describeError, readSource } from './read-source.ts';
import { readVariables } from './read-source-and-target-settings.ts';
import { refusalOf } from './refusal-message.ts';

export interface PreflightOptions {
  readonly source: SourceLogin;
  /** Opens a session on the source, which the caller closes. It is called once. */
  readonly connect: () => Promise<Queryable>;
  readonly own: OwnServer;
}

export interface Preflight {
  /** All obstacles in one text that fits into a termination message, or undefined if the copy may begin. */
  readonly refusal: string | undefined;
  /** The full text of each obstacle, for the log. */
  readonly obstacles: readonly string[];
  /** Warnings that do not stop the copy, the most important first. */
  readonly warnings: readonly string[];
  readonly canClone: boolean;
  /** The schemas that the copy skips: MySQL's system schemas and those of the managed service. */
  readonly excludedSchemas: readonly string[];
}

/**
 * The maximum length of a reason in characters. It quotes the source's error or version, which can be
 * arbitrarily long.
 */
const MAX_REASON_CHARS = 900;

const unchecked = (reason: string): Preflight => ({
  refusal: truncateText(reason, MAX_REASON_CHARS),
  obstacles: [reason],
  warnings: [],
  canClone: false,
  excludedSchemas: excludedSchemasOf(undefined),
});

export function preflightOf(host: string, facts: PreflightFacts): Preflight {
  const findings = findingsOf(facts);
  const texts = (kind: Finding['kind']): string[] =>
    findings.filter((one) => one.kind === kind).map(({ text }) => text);
  const obstacles = texts('obstacle');
  return {
    refusal: obstacles.length === 0 ? undefined : refusalOf(host, obstacles),
    obstacles,
    warnings: texts('warning').map((text) => `${text}.`),
    canClone: canClone(facts),
    excludedSchemas: excludedSchemasOf(valueIn(facts.source.provider)),
  };
}

/**
 * Connects to the source and runs all checks. Never rejects: any problem with the source is returned in
 * `refusal`.
 */
export async function checkSource({ source, connect, own }: PreflightOptions): Promise<Preflight> {
  let db: Queryable;
  let variables: Variables;
  try {
    db = await connect();
    await prepareSession(db);
    variables = await readVariables(db);
  } catch (error) {
    // Check the product before reporting the connection error. MariaDB has no TLS by default, and the user
    // would enable it in vain.
    const version = await readGreeting(source.host, source.port);
    return unchecked(
      version && !canBeSource(version)
        ? unsupportedServerMessage(source, version)
        : connectionFailedMessage(source, error),
    );
  }
  const version = variables.get('version') ?? '';
  if (!canBeSource(version)) return unchecked(unsupportedServerMessage(source, version));
  try {
    return preflightOf(source.host, {
      source: await readSource(db, variables),
      own,
      user: source.user,
      passwordBytes: Buffer.byteLength(source.password),
      now: Date.now() / 1_000,
    });
  } catch (error) {
    return unchecked(`the checks of ${source.host} have failed: ${describeError(error)}`);
  }
}
