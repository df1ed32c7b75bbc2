/** The mounts and the two servers of the follower's task. */
import { parseFollowSettings } from '../../../mysql/follow-settings.ts';
import { followerGroupIn } from '../../../mysql/follower.ts';
import { storageSettingsLine } from '../../../mysql/protocol/storage.ts';
import type { FollowPort } from '../../tasks/follow/port.ts';
import { readLine } from '../files.ts';
import type { Pod } from '../pod.ts';
import { channelPort } from './channel.ts';
import { memberPort } from './member.ts';
import { sourcePort } from './source.ts';

export function followPort(pod: Pod): FollowPort {
  const { config, follow } = pod.folders;
  const readCa = () => readLine(follow, 'ca.crt');
  return {
    followerGroup: () => followerGroupIn(readLine(config, 'my.cnf')),
    settings: () => parseFollowSettings(readLine(config, 'follow')),
    login({ verifies }) {
      const [user, password] = [readLine(follow, 'username'), readLine(follow, 'password')];
      return user && password && (!verifies || readCa()) ? { user, password } : undefined;
    },
    volumeBytes: () => storageSettingsLine.read(readLine(config, 'storage'))?.claimBytes ?? 0,
    member: memberPort(pod),
    channel: channelPort(pod),
    source: sourcePort(readCa),
  };
}
