/** Tests the image for local clusters, which takes Node and its libraries from the build machine. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { localSystemLayer, NODE_PATH } from '../../src/tools/build/image-layers.ts';
import { temporaryFolder } from '../support/folder.ts';
import { requires } from '../support/requires.ts';

test('Node starts with only the files of the image for local clusters', {
  skip: requires('unshare', '--map-root-user', 'true'),
}, async () => {
  using image = temporaryFolder();
  execFileSync('tar', ['-xzC', image.path], { input: (await localSystemLayer(process.execPath)).content });
  const inImage = ['--map-root-user', `--root=${image.path}`, `/${NODE_PATH}`, '--version'];
  assert.equal(execFileSync('unshare', inImage, { encoding: 'utf8' }).trim(), process.version);
});
