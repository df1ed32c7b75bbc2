/** Reads the HTTP proxy variables that the operator passes to Jobs through the Mysql's ConfigMap. */
import { existsSync, readFileSync } from 'node:fs';

export const readHttpProxySettings = (
  file = '/etc/mysql-operator/job-proxy',
): Readonly<Record<string, string>> => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {});
