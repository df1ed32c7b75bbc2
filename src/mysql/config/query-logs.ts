/** The slow and the general log, as the agent bounds them and the plugin reads them. */

/** By the variable that turns each on: its table in the schema `mysql`. */
export const LOG_TABLES = { slow_query_log: 'slow_log', general_log: 'general_log' } as const;
export type QueryLog = keyof typeof LOG_TABLES;

/** A server that cannot open their files at its start turns them off. */
export const QUERY_LOGS = Object.keys(LOG_TABLES) as readonly QueryLog[];

/** Shares of the volume, for each log. */
export const [LOG_FILE_PERCENT, LOG_TABLE_PERCENT] = [1, 5];

export const rotatedName = (file: string): string => `${file}.1`;
