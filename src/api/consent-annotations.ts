/**
 * The annotations by which a user consents to a possible loss of data. Each value takes effect only once. To
 * repeat a request, the user adds a suffix such as `@2`.
 */
import { hash } from 'node:crypto';
import type { Mysql, MysqlStatus } from './mysql.ts';
import { ANNOTATION } from './object-names-labels-and-ports.ts';

export const REQUESTS = [
  ANNOTATION.acceptDataLoss,
  ANNOTATION.acceptDifferences,
  ANNOTATION.acceptUnloggedWrites,
  ANNOTATION.rebuild,
] as const;
export type RequestKey = (typeof REQUESTS)[number];

export type Requests = NonNullable<MysqlStatus['requests']>;
export type RequestRecord = Requests['present'][number];

const ID_CHARS = 12;

export const requestId = (key: string, value: string): string =>
  hash('sha256', `${key}=${value}`, 'hex').slice(0, ID_CHARS);

const withoutSuffix = (value: string): string => value.replace(/@\d+\s*$/, '');

/** Returns the entry of status.requests for the annotation's current value, if there is one. */
export function recordedRequest({ metadata, status }: Mysql, key: string): RequestRecord | undefined {
  const value = metadata.annotations?.[key];
  if (value === undefined) return undefined;
  return status?.requests?.present.find(({ id }) => id === requestId(key, value));
}

/**
 * Returns the annotation's value without its `@N` suffix. Returns undefined if the annotation is absent, or
 * if the status marks the request as done or ignored.
 */
export function openRequestValue(mysql: Mysql, key: RequestKey): string | undefined {
  const value = mysql.metadata.annotations?.[key];
  const state = recordedRequest(mysql, key)?.state ?? 'Open';
  return value !== undefined && state === 'Open' ? withoutSuffix(value) : undefined;
}

/**
 * Returns the annotation value with the first unused `@N` suffix, with which the user can repeat a request.
 */
export function withUnusedSuffix(key: string, value: string, used: readonly string[] = []): string {
  for (let number = 2; ; number += 1) {
    const next = `${withoutSuffix(value)}@${number}`;
    if (!used.includes(requestId(key, next))) return next;
  }
}
