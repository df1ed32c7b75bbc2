/** Guards: a first growth that fails, the preferred starter, and an upgrade together with a new size. */
import type { Guard } from './guard.ts';

export const starts: readonly Guard[] = [
  {
    name: 'start-is-running',
    against: 'a member is made writable alone while its group is starting',
    file: 'src/mysql/client/client.ts',
    find: '(await isStarting(session)) || ',
    replace: '',
    killers: ['src/mysql/group/failed-start.test.ts'],
  },
  {
    name: 'growth-backs-off',
    against: 'a member whose group cannot start stops serving again and again',
    file: 'src/controller/decide/standalone.ts',
    find: ' ?? backingOff(facts)',
    replace: '',
    killers: ['src/controller/reconcile.growth.test.ts'],
  },
  {
    name: 'growth-relay-log',
    against: 'a member serves alone without the writes that its group has received',
    file: 'src/controller/decide/growth.ts',
    find: '!hasAppliedAll(starter)',
    replace: 'false',
    killers: ['src/controller/decide/growth.test.ts'],
  },
  {
    name: 'growth-is-over',
    against: 'a member of a group that has run goes back to standalone',
    file: 'src/controller/facts/facts.ts',
    find: '  return ofGroup;',
    replace: '  return rest;',
    killers: ['src/controller/reconcile.growth.test.ts'],
  },
  {
    name: 'starter-stays',
    against: 'the preferred primary starts a second group beside a bootstrap that is still running',
    file: 'src/controller/facts/preferred-starter.ts',
    find: '!status?.bootstrap?.done',
    replace: '!status?.bootstrap',
    killers: ['src/controller/facts/preferred-starter.test.ts'],
  },
  {
    name: 'starter-chosen-again',
    against: 'a bootstrap runs under a record that says it is over',
    file: 'src/controller/decide/full-outage.ts',
    find: ' && !record.done',
    replace: '',
    killers: ['src/controller/reconcile.preferred-starter.test.ts'],
  },
  {
    name: 'only-for-a-donor',
    against: 'an image whose members cannot join is rolled out to the others',
    file: 'src/controller/decide/missing-donor.ts',
    find: 'needsClone(view.trouble) &&',
    replace: '',
    killers: ['src/controller/decide/missing-donor.test.ts'],
  },
  {
    name: 'only-across-series',
    against: 'a clone that fails for any reason lets a rolling update go on without its member',
    file: 'src/controller/decide/missing-donor.ts',
    find: '!online.some((donor) => canCloneFrom(donor, view))',
    replace: 'true',
    killers: ['src/controller/decide/missing-donor.test.ts'],
  },
];
