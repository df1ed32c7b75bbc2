/** Connects the agent's task for `spec.initSql` to a simulated server. */

import { type InitSqlPort, OVERALL_ENTRY } from '../../../../agent/tasks/init-sql/io-interface.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { connected } from './member-status-session.ts';

const noSql = (): Promise<never> => Promise.reject(new Error('a modelled server runs no SQL'));

/**
 * Returns a stub of the interface through which the agent runs the `spec.initSql` files. It always reports
 * them as skipped, because a simulated server runs no SQL.
 */
export const initSqlPort = (pod: AgentPod): InitSqlPort => ({
  isSecret: false,
  settings: () => ({ when: 'now', database: '' }),
  isWritable: async () => pod.server.believesWritable && !pod.server.isReadOnly,
  async record() {
    connected(pod);
    return new Map([[OVERALL_ENTRY, { state: 'skipped', error: '' }]]);
  },
  markJoined: async () => undefined,
  markOld: async () => undefined,
  hasClient: () => false,
  removeClient: () => undefined,
  files: noSql,
  check: noSql,
  origin: noSql,
  isRestored: noSql,
  hasBegunData: noSql,
  hasUserTables: noSql,
  hasUsers: noSql,
  canUse: noSql,
  openRecord: noSql,
  closeEntry: noSql,
  startClient: noSql,
  clientError: noSql,
});
