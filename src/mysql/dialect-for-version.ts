/** Selects the SQL dialect and the capabilities of a MySQL version, and compares versions. */
import type { Dialect } from './dialects/dialect.ts';
import { v9, v974 } from './dialects/v9.ts';
import { v57 } from './dialects/v57.ts';
import { v80 } from './dialects/v80.ts';
import { v84 } from './dialects/v84.ts';

/**
 * Returns the dialect for a value of `@@version`, such as 8.4.3 or 5.7.44-log. A version that is newer than
 * all known ones gets the newest dialect.
 */
export function dialectFor(version: string): Dialect {
  const [major = 0, minor = 0, patch = 0] = numbersOf(version);
  if (major <= 5) return v57;
  if (major === 8 && minor === 0) return v80(patch);
  if (major === 8) return v84;
  return compareVersions(version, '9.7.4') < 0 ? v9 : v974;
}

/** True if this MySQL version can replace its data by a clone of another member. */
export const canClone = (version: string): boolean => dialectFor(version).clone !== undefined;

/** True if this MySQL version can switch to a chosen primary (group_replication_set_as_primary). */
export const supportsSetAsPrimary = (version: string): boolean =>
  dialectFor(version).setPrimary !== undefined;

/**
 * True if a group whose members have these versions allows a switchover to a member of version `target`. 5.7
 * has no switchover. Other groups refuse a member that is newer than their oldest one; since 8.0.17 the patch
 * release counts too (MySQL manual, Changing the Primary). If the primary leaves cleanly instead, the group
 * elects a member of its lowest version.
 */
export const mayBeMadePrimary = (target: string, group: readonly string[]): boolean =>
  group.every((version) => supportsSetAsPrimary(version) && compareVersions(target, version) <= 0);

/** Returns this version's statement that shows the binary log's position and filters. */
export const logStatusOf = (version: string): string =>
  compareVersions(version, '8.2.0') >= 0 ? 'SHOW BINARY LOG STATUS' : 'SHOW MASTER STATUS';

/** Compares two versions by major, minor and patch number. The result is negative if `a` is older. */
export function compareVersions(a: string, b: string): number {
  const ours = numbersOf(a);
  const theirs = numbersOf(b);
  const differing = [0, 1, 2].find((part) => ours[part] !== theirs[part]) ?? 0;
  return (ours[differing] ?? 0) - (theirs[differing] ?? 0);
}

const numbersOf = (version: string): readonly number[] => version.split(/[.-]/).slice(0, 3).map(Number);

/**
 * True if, in this version, a follower's replication workers can deadlock with a joining member, and their
 * thread states reveal the deadlock. 8.0.33 has no thread state for the wait for a commit ticket.
 */
export const showsJoinDeadlock = (version: string): boolean =>
  compareVersions(version, '8.4.2') >= 0 && !dialectFor(version).followsInParallel;
