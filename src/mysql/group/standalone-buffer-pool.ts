/**
 * Shrinks the larger buffer pool of a standalone member to the size of a group's member, because Group
 * Replication needs the difference (docs/reference/memory.md).
 *
 * scripts/member/run.sh passes the larger size on mysqld's command line. That tells it apart from a size that
 * the user has chosen in spec.config or by SQL, which is never changed.
 */
import type { MemberSession } from '../sql/member-session.ts';

/** The number of chunks in the buffer pool of a group's member (scripts/lib/memory.sh). */
const GROUP_CHUNKS = 64;

const SIZE_SOURCE =
  "SELECT VARIABLE_SOURCE FROM performance_schema.variables_info WHERE VARIABLE_NAME = 'innodb_buffer_pool_size'";
const RESIZE_STATUS =
  "SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Innodb_buffer_pool_resize_status'";

/** Starts to shrink the buffer pool if it has the standalone size. The server keeps serving meanwhile. */
export async function shrinkBufferPoolForGroup({ server, dialect }: MemberSession): Promise<void> {
  // A server without the clone plugin is never standalone, and may lack the table variables_info.
  if (!dialect.clone || (await server.value(SIZE_SOURCE)) !== 'COMMAND_LINE') return;
  await server.query(
    `SET GLOBAL innodb_buffer_pool_size = ${GROUP_CHUNKS} * @@innodb_buffer_pool_chunk_size`,
  );
}

/** True until InnoDB has finished a resize, for which it may have to write out many dirty pages. */
export async function isResizingBufferPool({ server }: MemberSession): Promise<boolean> {
  return isResizeInProgress((await server.value(RESIZE_STATUS)) ?? '');
}

/**
 * Interprets Innodb_buffer_pool_resize_status, which keeps the outcome of the last resize, even of a refused
 * one, until mysqld restarts. A numeric status exists only from MySQL 8.0.31.
 */
export const isResizeInProgress = (status: string): boolean =>
  !/^$|^Completed resizing|^Size did not change|^Failed|finished resizing/.test(status);
