/** Checks, before any download, that the restoring server can open a backup and replay its binary log. */

import { canOpenDataVersion, stepsBetween } from '../../mysql/upgrade-paths.ts';
import { factOf, initOnlyVariablesIn, type ServerFacts } from '../job/parse-server-facts-file.ts';
import type { Segment } from '../repository/index-of-one-segment.ts';
import type { Manifest } from '../repository/manifest.ts';

/** Returns why the server that `server` describes cannot open the backup, or undefined if it can. */
export function obstacleToOpening(
  { name, server: data, fixed }: Manifest,
  server: ServerFacts,
): string | undefined {
  const version = factOf(server, 'VERSION');
  if (!canOpenDataVersion(data, version)) {
    const [step] = stepsBetween(data, version);
    const advice = step ? `MySQL ${step}, and upgrade afterwards` : `MySQL ${data} or later`;
    return `MySQL ${version} cannot open backup ${name}, which holds data of MySQL ${data}: set spec.image to ${advice}`;
  }
  const here = initOnlyVariablesIn(server);
  const differing = Object.entries(fixed).filter(([variable, value]) => (here[variable] ?? value) !== value);
  if (differing.length === 0) return undefined;
  const [there, now] = [fixed, here].map((values) =>
    differing.map(([variable]) => `${variable}: ${JSON.stringify(values[variable])}`).join(' and '),
  );
  return `backup ${name} was made with ${there}, and this Mysql has ${now}. It is fixed with the data: recreate this Mysql with ${there} in spec.config`;
}

/**
 * Returns why the server cannot replay the segments, or undefined if it can. The members may have been
 * upgraded after the backup.
 */
export function obstacleToReplay(
  segments: readonly Pick<Segment, 'server'>[],
  server: ServerFacts,
): string | undefined {
  const version = factOf(server, 'VERSION');
  const newer = segments.find((segment) => !canOpenDataVersion(segment.server, version));
  return (
    newer &&
    `MySQL ${version} cannot replay a log of MySQL ${newer.server}: set spec.image to MySQL ${newer.server} or later`
  );
}
