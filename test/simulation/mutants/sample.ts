/**
 * The mutants that CI runs for every commit. Each would lose or change data, and a quick unit test catches
 * it.
 */
export const SAMPLE: readonly string[] = [
  // These mutants affect which member bootstraps the group.
  'all-answer',
  'superset',
  'received',
  'live-membership',
  'lost-volumes',
  'nothing-left',
  'given-up',
  'given-up-group',
  'half-cloned',
  'history-after-loss',
  'bootstrap-record',
  'majority',
  'errant-kept-out',
  // These mutants affect what the operator deletes or overwrites.
  'volumes-of-the-set',
  'volumes-stay',
  'request-once',
  'secret-values-stay',
  'scale-beside-group',
  'rebuild-only-differing',
  'heal-keeps-unlogged',
  'rows-primary-was-equal',
  'rows-stop-of-this-primary',
  'restore-into-empty',
  'restore-before-members',
  'last-good-backup',
  'import-confined',
  'unsafe-refused',
  // These mutants affect backups and the binlog archive.
  'late-backup',
  'late-archive',
  'backup-after-gap',
  'last-writes-archived',
  'stopped-writes-missing',
  'shutdown-recorded-first',
  'conversion-found',
  'donor-of-majority',
  'hash-of-object',
  'whole-transactions',
  'piece-that-joins',
  'log-of-these-data',
  // These mutants affect followers.
  'follower-group-name',
  'follower-promoted-volumes',
  'unfence-after-backlog',
  // These mutants affect the member agent.
  'bootstrapped-claim',
  'purge-waits-for-archive',
  'promotion-all-applied',
  'init-sql-twice',
];
