/**
 * Replaces iconv-lite's tables of single-byte and Asian encodings, which take half a megabyte. The operator
 * does not need them: it reads HTTP bodies as bytes (express.raw) and uses utf8mb4 with MySQL. Encodings that
 * need no table still work, including CESU-8, in which the driver reads a server's handshake.
 */

'use strict';
