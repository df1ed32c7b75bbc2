/** Guards: restores to a moment. */
import type { Guard } from './guard.ts';

const CHAIN = ['src/backup/restore/chain.test.ts'];

export const pointInTime: readonly Guard[] = [
  {
    name: 'piece-that-joins',
    against: 'a piece of the log is missing, and a restore reports success with wrong rows',
    file: 'src/backup/restore/chain.ts',
    find: ' && contains(have, before)',
    replace: '',
    killers: CHAIN,
  },
  {
    name: 'log-of-these-data',
    against: 'volumes went back to an earlier state, and a restore mixes two transactions with the same GTID',
    file: 'src/backup/restore/chain.ts',
    find: 'Date.parse(since) <= Date.parse(time)',
    replace: 'since',
    killers: CHAIN,
  },
  {
    name: 'nothing-behind-the-end',
    against: 'a clock was set back, and a restore has a transaction without the one on which it rests',
    file: 'src/backup/restore/cutoff.ts',
    find: 'this.#isOver ||= ',
    replace: 'this.#isOver = ',
    killers: CHAIN,
  },
  {
    name: 'late-backup-of-a-restore',
    against:
      'the clock of a backup was behind, and a restore has rows from after the moment that was asked for',
    file: 'src/backup/restore/relay.ts',
    find: 'selection.isBaseLate && ',
    replace: 'selection.taken === undefined && ',
    killers: ['src/backup/restore/moment.test.ts'],
  },
  {
    name: 'target-in-the-future',
    against:
      'a refused restore to a time in the future is tried again after that time, and brings back the mistake, too',
    file: 'src/backup/restore/fetch.ts',
    find: 'if (time && target ===',
    replace: 'if (!time && target ===',
    killers: ['src/backup/restore/moment.test.ts'],
  },
  {
    name: 'index-and-piece',
    against: 'a piece of the log was exchanged, and a restore promises transactions that are not in it',
    file: 'src/backup/restore/relay.ts',
    find: '!sameGtids(seen.set, parseGtidSet(piece.added))',
    replace: 'seen.set === undefined',
    killers: ['src/backup/restore/moment.test.ts'],
  },
  {
    name: 'newest-history',
    against: 'a loss was accepted, and a restore to a moment after it brings back what was given up',
    file: 'src/backup/restore/log.ts',
    find: 'history > own && timeOf(history) <= until',
    replace: 'history < own && timeOf(history) > until',
    killers: ['src/backup/restore/moment.test.ts'],
  },
  {
    name: 'log-of-a-copy-that-was-behind',
    against: 'a copy of a member that was hours behind leads nowhere, although its log is there',
    file: 'src/backup/restore/log.ts',
    find: "if (chain.end.is === 'gap' && chain.reached === undefined)",
    replace: 'if (false)',
    killers: ['src/backup/restore/moment.test.ts'],
  },
  {
    name: 'unlogged-settings',
    against: 'a replayed log makes other data than the members have, or cannot be replayed',
    file: 'src/mysql/config.ts',
    find: '[...FIXED, ...UNLOGGED]',
    replace: 'FIXED',
    killers: ['src/mysql/config.test.ts'],
  },
];
