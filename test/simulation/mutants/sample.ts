/** The guards whose mutants the gate runs. Data is lost or changed without each of them, and a quick unit test notices. */
export const SAMPLE: readonly string[] = [
  // who starts the group
  'all-answer',
  'superset',
  'received',
  'live-membership',
  'lost-volumes',
  'nothing-left',
  'given-up',
  'half-cloned',
  'history-after-loss',
  'bootstrap-record',
  'majority',
  'errant-kept-out',
  // what is deleted or overwritten
  'volumes-of-the-set',
  'volumes-stay',
  'secret-values-stay',
  'scale-beside-group',
  'rebuild-only-differing',
  'restore-into-empty',
  'restore-before-members',
  'last-good-backup',
  // backups and the archive
  'late-backup',
  'late-archive',
  'backup-after-gap',
  'last-writes-archived',
  'donor-of-majority',
  'hash-of-object',
  'whole-transactions',
  'piece-that-joins',
  'log-of-these-data',
  // followers
  'follower-group-name',
  'follower-promoted-volumes',
  'unfence-after-backlog',
];
