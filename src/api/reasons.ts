/**
 * The words in which a Mysql tells how it is: the reasons of its conditions and Events. People and scripts rely on them, so each has a sentence
 * here, and docs/reference/states.md is made of these. Functions use the types alone: their bundles hold no sentence.
 */

/** The states, about in the order of the rules (decide/rules.ts). The word is the reason of condition Ready and the word in the log. */
export const STATES = {
  Paused: '`spec.paused` is true: the operator changes nothing and only reports',
  Invalid: 'the spec asks for something that cannot be',
  NameConflict: 'an object with a name that this Mysql needs belongs to somebody else',
  Hibernated: '`spec.size` is 0: there are no pods, and the data stay',
  Hibernating: '`spec.size` is 0, and members are being stopped',
  Restoring: 'the first data are copied from a backup or from another server',
  LockedOut: 'members run, but the operator cannot log in, so it cannot judge them',
  WaitingForPods: 'pods are missing or do not run',
  QuorumLost: 'the members that answer are not a majority, so nobody can write',
  FullOutage: 'no member is in a group, and it is not certain yet which one has every transaction',
  NotBootstrapped: 'the cluster is new and about to start its group',
  Errant: 'a member holds transactions that the group does not have, and stays out of it',
  Joining: 'members catch up with the group, or the group elects a primary',
  ScalingDown: 'members are being removed',
  ScalingUp: 'members are being added',
  RollingOut: 'members are replaced one at a time, after a change of the image or of settings',
  SwitchingOver: 'another member becomes the primary, as `spec.primary` asks',
  Healthy: 'every member is ONLINE and as the spec asks for',
} as const;
export type State = keyof typeof STATES;

/** What the status True of each condition means, and the reasons that the condition has beside the states. */
export const CONDITIONS = {
  Ready: { means: 'the cluster is as its spec asks for. The reason is its state', reasons: {} },
  Available: {
    means: 'a member accepts writes. `Unknown` while no member can be asked',
    reasons: {
      PrimaryWritable: 'the message names the primary',
      NoPrimary: 'no member accepts writes',
    },
  },
  Progressing: {
    means: 'something is under way that may change within seconds. Nobody needs to do anything',
    reasons: { Settled: 'nothing changes by itself any more' },
  },
  Degraded: {
    means: 'members are missing, or somebody must act',
    reasons: {
      Refused:
        'the API server or a member has refused a change for good; the message says which one, and why',
      AsExpected: 'nothing is wrong',
    },
  },
  Protected: {
    means: 'the data could be brought back as they are now. Its reasons are never states',
    reasons: {
      Fresh: 'the last backup is good and none is overdue',
      NotConfigured: 'there is no `spec.backup`',
      FirstBackup: 'there is no backup yet, or none in the store that `spec.backup` names now',
      BackupLate: 'a backup was due more than an hour ago',
      StoreRefused: 'the bucket does not take the data',
      BackupFailed: 'the last backup failed for another reason',
      ArchiveFailed: 'the binary log cannot be archived',
      ArchiveLate: 'the bucket has lacked a part of the binary log for some minutes',
      Gap: 'a part of the binary log is missing in the bucket: no restore reaches a later moment until the next backup',
      VerifyFailed: 'the newest backup could not be restored on trial',
      Removing: '`spec.backup` was removed just now',
    },
  },
} as const;
export type ConditionType = keyof typeof CONDITIONS;
export type ProtectionReason = keyof (typeof CONDITIONS)['Protected']['reasons'];
export type ReasonOf<Type extends ConditionType> = Type extends 'Protected'
  ? ProtectionReason
  : State | keyof (typeof CONDITIONS)[Type]['reasons'];

/** Reasons that only Events have. */
export const EVENTS = {
  PrimaryChanged: 'another member is the primary now',
  Refused: CONDITIONS.Degraded.reasons.Refused,
  Certificate: 'something is wrong with the certificate in `spec.tlsSecret`, or it ends soon',
  Restored: 'a restore is done; the message says which data these are',
  Protected: 'the backups are current again',
} as const;
export type EventReason = State | ProtectionReason | keyof typeof EVENTS;
