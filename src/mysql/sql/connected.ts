import type { Connection as Driver } from 'mysql2';
import type { Connection } from 'mysql2/promise';
import { ignoringServerCharset } from './encoding.ts';

/** Resolves after the login. An error between two queries does not end the process: the next query reports it. */
export const connected = (driver: Driver): Promise<Connection> =>
  new Promise((resolve, reject) => {
    ignoringServerCharset(driver).once('connect', () => resolve(driver.promise()));
    driver.on('error', (error) => {
      reject(error);
    });
  });
