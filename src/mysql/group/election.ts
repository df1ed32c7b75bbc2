/** What the operator and the agent need on a primary that has just been elected. */

/** An expression: this server is elected, and stays read-only until it has applied its backlog. */
export const IS_TAKING_OVER = `@@global.super_read_only AND EXISTS (SELECT 1 FROM performance_schema.threads
  WHERE NAME = 'thread/group_rpl/THD_primary_election_primary_process')`;
