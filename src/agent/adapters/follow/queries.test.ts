import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readScripts } from '../../../mysql/scripts.ts';
import { PASSWORD_PLUGINS, USER_ACCOUNTS } from './queries.ts';

test('the agent compares the accounts that the seed copies', () => {
  const script = readScripts()['source.sh']?.replace(/\s+/g, ' ') ?? '';
  for (const text of [USER_ACCOUNTS, PASSWORD_PLUGINS]) assert.ok(script.includes(`="${text}"`), text);
});
