'use strict';
/**
 * Replaces iconv-lite's tables of single-byte and Asian encodings, which are half a megabyte. The function does not need them: it reads
 * bodies as bytes (express.raw) and speaks utf8mb4 with MySQL. Encodings without a table stay. One of them is CESU-8, in which the driver
 * reads a server's greeting.
 */
