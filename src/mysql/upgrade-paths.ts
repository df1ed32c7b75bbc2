/**
 * Decides which MySQL version can open the data of which other (MySQL manual, Upgrade Paths and Downgrade
 * Paths). scripts/lib/versions.sh checks the data directory by the same rules when a member starts.
 */
import { compareVersions } from './dialect-for-version.ts';

const SERIES = [
  '5.7',
  '8.0',
  '8.1',
  '8.2',
  '8.3',
  '8.4',
  '9.0',
  '9.1',
  '9.2',
  '9.3',
  '9.4',
  '9.5',
  '9.6',
  '9.7',
];
/**
 * The MySQL release series that are numbered by year and month. Custom builds are often tagged like that too,
 * so these count only for Docker's and Oracle's images.
 */
const CALENDAR_SERIES = ['26.7', '26.10'];
const UPSTREAM =
  /^((docker\.io\/)?mysql|(.*\/)?library\/mysql|.*\/mysql\/(community|enterprise)-server):[^/]*$/;
/** The long-term release series, which no upgrade may skip. */
const LONG_TERM = ['5.7', '8.0', '8.4', '9.7'];

export const seriesOf = (version: string): string => version.split('.', 2).join('.');

/** The series that data must go through before the server may open it, as in 5.7.44 → 8.0 → 8.4 → 9.1.0. */
export const stepsBetween = (data: string, server: string): readonly string[] =>
  LONG_TERM.filter(
    (series) =>
      compareVersions(data, series) < 0 && compareVersions(series, server) < 0 && series !== seriesOf(server),
  );

/**
 * True if a server of version `server` can open data written by version `data`. Since 8.0.35, that includes
 * data from a newer patch release of the same series.
 */
export const canOpenDataVersion = (data: string, server: string): boolean =>
  stepsBetween(data, server).length === 0 &&
  (compareVersions(data, server) <= 0 ||
    (seriesOf(data) === seriesOf(server) && compareVersions(server, '8.0.35') >= 0));

/** The patch number that is assumed for an image tag without one, which means the newest patch release. */
const NEWEST_PATCH = 99;

/**
 * Returns the MySQL versions that an image may hold, judging by a tag such as `mysql:8.4.3-debian` or
 * `mysql:8`. The list is empty if the tag names no known series.
 */
export function versionsIn(image: string): readonly string[] {
  const [, major, minor, patch = NEWEST_PATCH] =
    /:v?(\d+)(?:\.(\d+))?(?:\.(\d+))?(?:[-_.][\w.-]*)?(?:@.*)?$/.exec(image) ?? [];
  const known = UPSTREAM.test(image) ? [...SERIES, ...CALENDAR_SERIES] : SERIES;
  return known
    .filter((series) =>
      minor === undefined ? series.startsWith(`${major}.`) : series === `${major}.${minor}`,
    )
    .map((series) => `${series}.${patch}`);
}

/**
 * True if the image's server can reload its certificate while it runs (8.0.16 and later). That is assumed if
 * the tag names no known version.
 */
export function canReloadCertificate(image: string): boolean {
  const versions = versionsIn(image);
  return versions.length === 0 || versions.some((version) => compareVersions(version, '8.0.16') >= 0);
}

/**
 * Returns why this image cannot open data of the MySQL version `data`, and what to do. Returns undefined if
 * it may be able to, which leaves the final check to the member's start.
 */
export function upgradeObstacle(image: string, data: string): string | undefined {
  const versions = versionsIn(image);
  const [server] = versions;
  if (!server || versions.some((version) => canOpenDataVersion(data, version))) return undefined;
  const steps = stepsBetween(data, server);
  const advice =
    steps.length > 0 ? `upgrade to ${steps.join(', then to ')} first` : `name an image of ${data} or later`;
  return `${image} cannot open the data of MySQL ${data}: ${advice}`;
}
