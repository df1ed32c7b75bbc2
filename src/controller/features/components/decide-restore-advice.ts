/** Explains a restore that has failed on a table whose definition uses MD5() or SHA1(). */

/** Matches the server's errors for such a table: when it is opened or created, and during an upgrade. */
const HASHING_ERROR =
  /disallowed function: `?(md5|sha1?)\b|TABLE `.*(clause|default): ".*\b(md5|sha)\(|FUNCTION \S+\.(md5|sha1?) does not exist/i;

/** Returns the sentences to append to the Job's failure message, or '' if it has another cause. */
export const restoreAdvice = (failure: string): string =>
  HASHING_ERROR.test(failure)
    ? ' MySQL 9.6 and later cannot open a table whose definition uses MD5() or SHA1(). Restore with an image of 8.4, change what status.classicHashingUses then lists, and upgrade afterwards.'
    : '';
