/**
 * Defines the names and size limits of the slow query log and the general query log. The agent enforces the
 * limits, and the plugin reads the logs.
 */

/** Maps the variable that enables each query log to the log's table in the `mysql` schema. */
export const LOG_TABLES = { slow_query_log: 'slow_log', general_log: 'general_log' } as const;
export type QueryLog = keyof typeof LOG_TABLES;

/**
 * The variables that enable the query logs. mysqld turns one off if it cannot open the log file at startup.
 */
export const QUERY_LOGS = Object.keys(LOG_TABLES) as readonly QueryLog[];

/** The percentage of the volume that each query log may use as a file. */
export const LOG_FILE_PERCENT = 1;
/** The percentage of the volume that each query log may use as a table. */
export const LOG_TABLE_PERCENT = 5;

export const rotatedName = (file: string): string => `${file}.1`;
