import type { Connection as Driver } from 'mysql2';

/**
 * The driver decodes the text of each OK packet in the default character set of the server, although the server writes it in that of the session.
 * It throws at one that it has no table for, and the bundles have none (src/tools/build/substitutes/iconv-tables.cjs).
 */
export const ignoringServerCharset = (driver: Driver): Driver =>
  driver.once('connect', () => Object.assign(driver, { serverEncoding: 'utf8' }));
