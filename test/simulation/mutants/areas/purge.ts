/** Mutation tests for the member agent's purging of binary logs. */
import type { Guard } from './guard.ts';

export const purge: readonly Guard[] = [
  {
    name: 'purge-waits-for-archive',
    against: 'logs are purged before they are archived, although the volume has room',
    file: 'src/agent/tasks/storage/plan-binlog-purge.ts',
    find: "archived < due ? allowing(archived, 'archive') : allowing(due)",
    replace: 'allowing(due)',
    killers: ['src/agent/tasks/storage/plan-binlog-purge.test.ts'],
  },
  {
    name: 'purge-waits-for-joiner',
    against: 'logs are purged under a member that recovers from them',
    file: 'src/agent/tasks/storage/plan-binlog-purge.ts',
    find: "if (obstacles.hasJoiner) return allowing(Math.min(forRoom, archived), 'recovery');",
    replace: '',
    killers: ['src/agent/tasks/storage/plan-binlog-purge.test.ts'],
  },
  {
    name: 'purge-needs-clone',
    against: 'a server that cannot clone purges the logs that new members need',
    file: 'src/agent/tasks/storage/plan-binlog-purge.ts',
    find: "if (!input.canClone) return allowing(0, 'version');",
    replace: '',
    killers: ['src/agent/tasks/storage/plan-binlog-purge.test.ts'],
  },
  {
    name: 'purge-keeps-retention',
    against: 'logs are purged within the retention that the user has set',
    file: 'src/agent/tasks/storage/plan-binlog-purge.ts',
    find: "obstacles.hasRetention && purge !== 'always'",
    replace: 'false',
    killers: ['src/agent/tasks/storage/plan-binlog-purge.test.ts'],
  },
  {
    name: 'purge-spares-readers',
    against: 'readers of the binary log are disconnected although the volume has room',
    file: 'src/agent/tasks/storage/purge-binlogs.ts',
    find: ' && numberAt(volume, 0) < numberAt(before, urgent)',
    replace: '',
    killers: ['src/agent/tasks/storage/measure-volume-and-purge.test.ts'],
  },
  {
    name: 'clone-forgets-archived',
    against: 'the logs after a clone count as archived, because earlier ones had their numbers',
    file: 'src/agent/tasks/storage/call-archiver.ts',
    find: '!hasArchive || !hasStayed',
    replace: '!hasArchive',
    killers: ['src/agent/tasks/storage/call-archiver.test.ts'],
  },
  {
    name: 'query-log-written',
    against: 'the agent renames a file that is no log',
    file: 'src/agent/tasks/storage/rotate-query-logs.ts',
    find: 'isOn && ',
    replace: '',
    killers: ['src/agent/tasks/storage/rotate-query-logs.test.ts'],
  },
];
