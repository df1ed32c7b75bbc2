/** The key exchanges that we offer a MySQL server. */

const HAS_ML_KEM = process.versions.openssl.localeCompare('3.5', 'en', { numeric: true }) >= 0;

/**
 * OpenSSL's default groups, but P-256 first, as only the first gets a key share. MySQL 8.4 and later may take none of the default shares
 * and ask for P-384, which costs a round trip and triples the CPU time of a handshake. A server that prefers ML-KEM still asks for it.
 */
export const TLS_GROUPS: string = [
  'P-256',
  ...(HAS_ML_KEM ? ['X25519MLKEM768'] : []),
  ...['X25519', 'X448', 'P-384', 'P-521', 'ffdhe2048', 'ffdhe3072'],
].join(':');
