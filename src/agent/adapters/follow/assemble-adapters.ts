/**
 * Assembles the I/O for replicating from spec.follow: access to the mounted settings, this member's server
 * and the source.
 */

import { storageSettingsLine } from '../../../mysql/agent-protocol/volume-settings-and-usage-codecs.ts';
import { parseFollowKeys, REPLICAS_KEY } from '../../../mysql/config/follow-settings-codec.ts';
import { followerGroupIn } from '../../../mysql/group/follower-group-uuids.ts';
import type { FollowPort } from '../../tasks/follow/io-interface.ts';
import { readLine } from '../pod-local-file-io.ts';
import type { PodContext } from '../shared-dependencies.ts';
import { channelPort } from './channel.ts';
import { memberPort } from './fence-and-promote-own-server.ts';
import { sourcePort } from './query-source.ts';
import { rowsPort } from './row-comparison.ts';
import { sourceLogin } from './source-login.ts';

export function followPort(pod: PodContext): FollowPort {
  const { config, follow } = pod.folders;
  const readCa = () => readLine(follow, 'ca.crt');
  const toSource = sourceLogin(readCa);
  return {
    followerGroup: () => followerGroupIn(readLine(config, 'my.cnf')),
    settings: () => parseFollowKeys(readLine(config, 'follow'), readLine(config, 'promotion')),
    login({ verifies }) {
      const user = readLine(follow, 'username');
      const password = readLine(follow, 'password');
      return user && password && (!verifies || readCa()) ? { user, password } : undefined;
    },
    volumeBytes: () => storageSettingsLine.read(readLine(config, 'storage'))?.claimBytes ?? 0,
    replicas: () => Number(readLine(config, REPLICAS_KEY)),
    member: memberPort(pod),
    channel: channelPort(pod),
    source: sourcePort(toSource),
    rows: rowsPort(pod, toSource),
  };
}
