/** The annotations by which a user consents to a loss. Each value holds once; a suffix such as `@2` makes a new one. */
import { hash } from 'node:crypto';
import type { Mysql, MysqlStatus } from './mysql.ts';
import { ANNOTATION } from './names.ts';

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

/** What the status says of the annotation's present value. */
export function recordedRequest({ metadata, status }: Mysql, key: string): RequestRecord | undefined {
  const value = metadata.annotations?.[key];
  if (value === undefined) return undefined;
  return status?.requests?.present.find(({ id }) => id === requestId(key, value));
}

/** What the annotation asks for, unless the status says that it no longer holds. */
export function requested(mysql: Mysql, key: RequestKey): string | undefined {
  const value = mysql.metadata.annotations?.[key];
  const state = recordedRequest(mysql, key)?.state ?? 'Open';
  return value !== undefined && state === 'Open' ? withoutSuffix(value) : undefined;
}

/** A value that asks for the same again. */
export function unusedValue(key: string, value: string, used: readonly string[] = []): string {
  for (let number = 2; ; number += 1) {
    const next = `${withoutSuffix(value)}@${number}`;
    if (!used.includes(requestId(key, next))) return next;
  }
}
