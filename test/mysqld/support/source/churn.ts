/** Changes the primary of a group of three again and again, for the test and the benchmark of sources. */
import assert from 'node:assert/strict';
import { eventually } from '../../../support/eventually.ts';
import { joinGroup, restart, select, switchTo } from '../defaults.ts';
import type { Pod } from '../pod.ts';

interface Group {
  primary: Pod;
  readonly members: readonly Pod[];
}

/** Kills the primary's server, and waits for the next primary. Returns the killed member. */
export async function failOver(group: Group): Promise<Pod> {
  const lost = group.primary;
  await lost.kill();
  group.primary = await eventually('there is a new primary', 120, async () => {
    for (const member of group.members)
      if (member !== lost && (await select(member, '@@read_only')) === 0) return member;
    return false;
  });
  return lost;
}

export async function bringBack(group: Group, lost: Pod): Promise<void> {
  await restart(lost);
  await joinGroup(lost, group.primary, group.members);
}

export async function switchOver(
  group: Group,
  to = group.members.find((one) => one !== group.primary),
): Promise<void> {
  await switchTo(to ?? assert.fail(), group.members);
  group.primary = to ?? assert.fail();
}
