/** Detects a primary whose election is not complete yet. The reconciler and the agent both use this. */

/**
 * An SQL condition that is true on a newly elected primary that stays read-only while it applies its backlog.
 */
export const IS_TAKING_OVER = `@@global.super_read_only AND EXISTS (SELECT 1 FROM performance_schema.threads
  WHERE NAME = 'thread/group_rpl/THD_primary_election_primary_process')`;
