import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseLog } from './parse-job-log.ts';

const PLAN = '{"plan":{"hasWork":true}}\n';
const PROGRESS = '{"progress":"working"}\n';

test("in the log of an undo's Job, only a progress line after the plan shows that the plan was answered", () => {
  assert.equal(parseLog(`${PROGRESS}${PLAN}a warning\n`).isAnswered, false);
  assert.equal(parseLog(PROGRESS + PLAN + PROGRESS).isAnswered, true);
});

test("the end of an undo's container is a failure with its cause, unless the log has a result", () => {
  const errorOf = (log: string, exitCode: number, reason = '') =>
    parseLog(log, { exitCode, reason }).failure?.error;
  assert.match(`${errorOf('unknown command "undo" (--help lists them)', 2)}`, /too old/);
  assert.match(`${errorOf(PLAN, 137, 'OOMKilled')}`, /out of memory/);
  assert.match(`${errorOf(PLAN + PROGRESS, 0)}`, /exit code 0/);
  assert.equal(errorOf('{"error":"no \\u001b[2J"}', 1), 'no \\u001b[2J');
  assert.equal(errorOf(`${PLAN}{"result":{}}`, 1), undefined);
});
