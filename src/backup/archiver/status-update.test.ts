import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aCluster } from '../../../test/support/cluster.ts';
import type { ArchiverStatus } from '../status/archiver-status.ts';
import { shouldNotifyOfRestore } from './status-update.ts';

test('a missing backup is told until Protected is False, also while that is Unknown', () => {
  const isTold = (status: 'True' | 'Unknown' | 'False') => {
    const conditions = [{ type: 'Protected', status, reason: '', message: '', lastTransitionTime: '' }];
    const { mysql, at } = aCluster().status({ conditions }).observed();
    return shouldNotifyOfRestore({ missingBackup: 'a' } as ArchiverStatus, mysql, at);
  };
  assert.deepEqual([isTold('True'), isTold('Unknown'), isTold('False')], [true, true, false]);
});
