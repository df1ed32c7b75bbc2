import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aMysql } from '../../test/support/settings.ts';
import { adviceFor } from './advice.ts';

test('the advice for a primary that cannot commit goes by the cause', () => {
  const advice = ['DiskFull', 'DiskError', 'PrimaryReadOnly'].map((cause) => {
    const conditions = Object.entries({ Ready: 'NotWritable', Available: cause }).map(([type, reason]) => ({
      type,
      reason,
      status: 'False' as const,
      message: '',
      lastTransitionTime: '',
    }));
    return adviceFor({ ...aMysql(), status: { primary: 'db-1', conditions } });
  });
  assert.deepEqual(advice, [
    'kubectl edit mysql db',
    'kubectl logs db-1 -c mysqld',
    'kubectl mysql connect db',
  ]);
});
