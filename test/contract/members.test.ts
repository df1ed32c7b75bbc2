import { describe } from 'node:test';
import { modelGroup } from './group.ts';
import { membersKeepTheContract } from './members.ts';

describe('on the model of Group Replication', () => membersKeepTheContract(modelGroup));
