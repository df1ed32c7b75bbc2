/**
 * The constants of MySQL's client/server protocol (include/mysql_com.h and my_command.h in the server's
 * source).
 */

export const CLIENT = {
  LONG_PASSWORD: 1 << 0,
  FOUND_ROWS: 1 << 1,
  LONG_FLAG: 1 << 2,
  CONNECT_WITH_DB: 1 << 3,
  NO_SCHEMA: 1 << 4,
  ODBC: 1 << 6,
  LOCAL_FILES: 1 << 7,
  IGNORE_SPACE: 1 << 8,
  PROTOCOL_41: 1 << 9,
  INTERACTIVE: 1 << 10,
  SSL: 1 << 11,
  TRANSACTIONS: 1 << 13,
  SECURE_CONNECTION: 1 << 15,
  MULTI_STATEMENTS: 1 << 16,
  MULTI_RESULTS: 1 << 17,
  PS_MULTI_RESULTS: 1 << 18,
  PLUGIN_AUTH: 1 << 19,
  CONNECT_ATTRS: 1 << 20,
  LENENC_AUTH: 1 << 21,
  EXPIRED_PASSWORDS: 1 << 22,
  SESSION_TRACK: 1 << 23,
  DEPRECATE_EOF: 1 << 24,
  QUERY_ATTRIBUTES: 1 << 27,
} as const;

/**
 * The capability flags that the pooler supports, which are all those in `CLIENT`. It does not offer
 * compression, optional result set metadata or multi-factor authentication.
 */
export const SUPPORTED: number = Object.values(CLIENT).reduce((all, flag) => all | flag, 0);

/**
 * The capability flags that the pooler sets on every server connection. The other flags are copied from the
 * client, so that responses need no translation.
 */
export const ON_EVERY_SERVER: number =
  CLIENT.LONG_PASSWORD |
  CLIENT.CONNECT_WITH_DB |
  CLIENT.PROTOCOL_41 |
  CLIENT.SSL |
  CLIENT.SECURE_CONNECTION |
  CLIENT.PLUGIN_AUTH |
  CLIENT.CONNECT_ATTRS |
  CLIENT.LENENC_AUTH |
  CLIENT.SESSION_TRACK;

export const STATUS = {
  IN_TRANSACTION: 0x1,
  AUTOCOMMIT: 0x2,
  MORE_RESULTS: 0x8,
  CURSOR_EXISTS: 0x40,
  LAST_ROW_SENT: 0x80,
  NO_BACKSLASH_ESCAPES: 0x200,
  OUT_PARAMETERS: 0x1000,
  STATE_CHANGED: 0x4000,
} as const;

export const COM = {
  QUIT: 0x01,
  INIT_DB: 0x02,
  QUERY: 0x03,
  FIELD_LIST: 0x04,
  REFRESH: 0x07,
  STATISTICS: 0x09,
  PROCESS_INFO: 0x0a,
  PROCESS_KILL: 0x0c,
  DEBUG: 0x0d,
  PING: 0x0e,
  CHANGE_USER: 0x11,
  PREPARE: 0x16,
  EXECUTE: 0x17,
  LONG_DATA: 0x18,
  CLOSE: 0x19,
  RESET_STATEMENT: 0x1a,
  SET_OPTION: 0x1b,
  FETCH: 0x1c,
  RESET_CONNECTION: 0x1f,
} as const;

/**
 * The first byte of each kind of server packet. The EOF byte also begins an authentication switch, and the
 * FILE byte (a LOCAL INFILE request) also marks NULL in a row.
 */
export const FIRST_BYTE = { OK: 0x00, MORE_AUTH: 0x01, FILE: 0xfb, EOF: 0xfe, ERROR: 0xff } as const;

/** The type codes of the session trackers (SESSION_TRACK_*) that the pooler reads from OK packets. */
export const TRACKED = { VARIABLE: 0, SCHEMA: 1, CHARACTERISTICS: 4, TRANSACTION: 5 } as const;

export const HEADER_BYTES = 4;
/** The maximum payload length. A packet of exactly this length is continued by the next one. */
export const FULL_PACKET_BYTES = 0xff_ffff;
