import { after, before, describe } from 'node:test';
import { membersKeepTheContract } from '../../contract/members.ts';
import { Machine, realGroup } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';

describe('on real MySQL servers', { skip: noMysqld }, () => {
  let machine: Machine;
  before(async () => {
    machine = await Machine.create();
  });
  after(() => machine?.[Symbol.asyncDispose]());
  membersKeepTheContract((size) => realGroup(machine, size), without);
});
