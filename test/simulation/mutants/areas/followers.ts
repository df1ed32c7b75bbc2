/** Guards: followers. */
import type { Guard } from '../guard.ts';

export const followers: readonly Guard[] = [
  {
    name: 'follower-server-id',
    against: 'a follower drops, without an error, what its source wrote under server_id 1',
    file: 'src/mysql/scripts/run.sh',
    find: '<< 4) + ORDINAL',
    replace: '<< 4) * 0 + 1 + ORDINAL',
    killers: ['test/mysqld/follow-identity.test.ts'],
  },
  {
    name: 'follower-group-name',
    against:
      'a follower shares its GTIDs with an earlier Mysql of its namespace and name, and skips that one’s transactions',
    file: 'src/controller/desired/secret.ts',
    find: 'followerGroupName(uid)',
    replace: 'followerGroupName(namespace + name)',
    killers: ['src/controller/desired/follow.test.ts'],
  },
  {
    name: 'follower-retained-secret',
    against: 'a follower takes the group name in the Secret of the Mysql that it replaces',
    file: 'src/controller/desired/changes.ts',
    find: 'isSeeding(mysql, claims)',
    replace: 'false',
    killers: ['src/controller/desired/follow.test.ts'],
  },
  {
    name: 'follower-timeline',
    against: 'a follower skips the transactions of a source that reuses GTIDs',
    file: 'src/mysql/scripts/follow-source.sh',
    find: 'if has_new_timeline;',
    replace: 'if false;',
    killers: ['test/mysqld/follow-identity.test.ts'],
  },
  {
    name: 'promotion-fenced-source',
    against: 'a follower is promoted while its source takes writes',
    file: 'src/mysql/scripts/follow-promote.sh',
    find: '[ "$source_state" = fenced ] ||',
    replace: 'true ||',
    killers: ['test/mysqld/follow-source.test.ts'],
  },
  {
    name: 'promotion-of-a-chain',
    against: 'a follower is promoted while its source, a follower too, is between two channels',
    file: 'src/mysql/scripts/follow-source.sh',
    find: "WHEN $IS_FOLLOWER THEN 'follower'",
    replace: '',
    killers: ['test/mysqld/follow-source.test.ts'],
  },
  {
    name: 'follower-promoted-volumes',
    against: 'after a rehearsal, a follower starts writable on stale data and counts as promoted',
    file: 'src/controller/decide/invalid-follow.ts',
    find: 'follow?.isPromoted && !record',
    replace: 'false',
    killers: ['src/controller/decide/following.test.ts'],
  },
  {
    name: 'fence-at-bootstrap',
    against: 'a follower, or a Mysql with spec.readOnly, takes writes after a full outage',
    file: 'src/controller/decide/full-outage.ts',
    find: '...(readOnly ? { readOnly } : {}),',
    replace: '',
    killers: ['src/controller/reconcile.read-only.test.ts'],
  },
  {
    name: 'unfence-after-backlog',
    against: 'a new primary takes writes before it has applied those of the old one',
    file: 'src/controller/decide/fencing.ts',
    find: '!isCatchingUp(facts.primary.answer)',
    replace: 'true',
    killers: ['src/controller/decide/following.test.ts'],
  },
];
