/** The TLS key exchange groups that the operator offers to a MySQL server. */

const [major = 0, minor = 0] = process.versions.openssl.split('.').map(Number);
/**
 * The groups for which the ClientHello carries a key share. OpenSSL 3.5 sends one for each group with an
 * asterisk, and earlier versions for the first group.
 */
const WITH_SHARE = major * 100 + minor >= 305 ? '*X25519MLKEM768:*P-256' : 'P-256';

/**
 * OpenSSL's default groups, but with a share of P-256 in place of X25519. MySQL 8.4 and later may take none
 * of the default shares and ask for P-384, which costs a round trip and more than doubles the CPU time of a
 * handshake.
 */
export const TLS_GROUPS: string = `${WITH_SHARE}:X25519:X448:P-384:P-521:ffdhe2048:ffdhe3072`;
