import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { SOURCE } from '../../../test/support/binlog.ts';
import { formatGtidSet, parseGtidSet } from '../../mysql/gtid.ts';
import { type Cutoff, Selection } from './cutoff.ts';

/**
 * Returns the numbers of the selected transactions, counted from 1, for a log of commit times and primaries.
 */
function taken(cutoff: Cutoff, log: readonly (readonly [committedAt: number, origin: number])[]): string {
  const selection = new Selection(parseGtidSet(''), cutoff);
  for (const [index, [committedAt, origin]] of log.entries())
    selection.takes({ source: SOURCE, number: index + 1, committedAt, origin });
  return formatGtidSet(selection.taken).slice(SOURCE.length + 1);
}

describe('of a log, a restore to a moment takes', () => {
  test('what was committed by then, to the microsecond', () => {
    assert.equal(
      taken({ until: 100 }, [
        [99, 1],
        [100, 1],
        [101, 1],
      ]),
      '1-2',
    );
    assert.equal(
      taken({ until: 98 }, [
        [99, 1],
        [100, 1],
      ]),
      '',
    );
  });

  test('nothing after the first later transaction: a clock that was set back, or that of the next primary, tells an earlier time', () => {
    assert.equal(
      taken({ until: 100 }, [
        [99, 1],
        [101, 1],
        [95, 1],
        [96, 1],
      ]),
      '1',
    );
    assert.equal(
      taken({ until: 100 }, [
        [99, 1],
        [101, 1],
        [95, 2],
        [96, 2],
      ]),
      '1',
    );
  });

  test('all of the next primary as long as nothing was left out', () => {
    assert.equal(
      taken({ until: 100 }, [
        [100, 1],
        [90, 2],
        [99, 2],
        [101, 2],
      ]),
      '1-3',
    );
  });
});

test('before a transaction, no clock counts', () => {
  const log = [
    [105, 1],
    [99, 2],
    [100, 2],
    [101, 2],
  ] as const;
  assert.equal(taken({ before: `${SOURCE}:4` }, log), '1-3');
});

test('what the backup has is not taken again, and is told when it is not wanted', () => {
  const selection = new Selection(parseGtidSet(`${SOURCE}:1-2`), { until: 100 });
  const takes = (number: number, committedAt: number) =>
    selection.takes({ source: SOURCE, number, committedAt, origin: 1 });
  assert.deepEqual([takes(1, 99), takes(3, 100)], [false, true]);
  assert.equal(selection.isBaseLate, false);
  assert.equal(takes(2, 101), false);
  assert.equal(selection.isBaseLate, true);
});

test('it is told when somebody may miss what stands behind the end', () => {
  const isDoubtful = (until: number, ...times: readonly number[]) => {
    const selection = new Selection(parseGtidSet(''), { until });
    for (const [index, committedAt] of times.entries())
      selection.takes({ source: SOURCE, number: index + 1, committedAt, origin: 1 });
    return selection.isDoubtful;
  };
  assert.equal(isDoubtful(5_000_000, 1, 9_000_000, 3_000_000), true);
  // Commit times in a log are slightly out of order.
  assert.equal(isDoubtful(5_000_000, 1, 5_040_000, 4_990_000), false);
  assert.equal(isDoubtful(Number.POSITIVE_INFINITY, 9_000_000, 1), false);
});
