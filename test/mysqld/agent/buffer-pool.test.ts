/** Tests the agent's part in warming up the buffer pool of a real server. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { eventuallyPasses } from '../../support/eventually.ts';
import { select } from '../support/defaults.ts';
import { ACCESS, answers, Machine, membersOf } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import type { Pod } from '../support/pod.ts';

const publishes = (pod: Pod, warming: string) =>
  eventuallyPasses(`the agent publishes "${warming}"`, 60, async () => {
    const [report] = await membersOf(pod).report([pod.member], ACCESS, AbortSignal.timeout(10_000));
    assert.ok(report?.answered && Object.keys(report.agent ?? {}).length > 0);
    assert.equal(report.agent?.warming ?? '', warming);
  });

describe('the buffer pool of a member', {
  skip: noMysqld || without('sources of variables', '8.0.0'),
}, () => {
  test("the agent reports a running load, and makes the server save all pages unless that is the user's setting", async () => {
    await using machine = await Machine.create();
    const pod = await machine.prepared(0);
    // The load waits for as long as nobody writes to a named pipe in place of the list of pages.
    const list = join(pod.data, 'ib_buffer_pool');
    await rm(list, { force: true });
    execFileSync('mkfifo', [list]);
    pod.start();
    await answers(pod);
    await publishes(pod, '0');
    await writeFile(list, '');
    await publishes(pod, '');
    assert.equal(Number(await select(pod, '@@innodb_buffer_pool_dump_pct')), 100);

    await pod.configure({ innodb_buffer_pool_dump_pct: '25' });
    await pod.replace();
    await answers(pod);
    await publishes(pod, '');
    assert.equal(Number(await select(pod, '@@innodb_buffer_pool_dump_pct')), 25);
  });
});
