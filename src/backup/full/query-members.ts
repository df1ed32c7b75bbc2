/** Resolves host names to members and queries each member, so that a Job can choose a donor. */
import { lookup } from 'node:dns/promises';
import { existsSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { pinnedCertificateFingerprints } from '../../api/secret-keys-and-values.ts';
import { readReplaySettings } from '../../mysql/config/read-binlog-replay-settings.ts';
import { canClone } from '../../mysql/dialect-for-version.ts';
import { readReport } from '../../mysql/report/read-report.ts';
import { failedReportOf } from '../../mysql/sql/classify-errors.ts';
import type { Target } from '../../mysql/sql/connect.ts';
import { withMemberSession } from '../../mysql/sql/member-session.ts';
import type { Address, BackupJobSettings } from '../job/settings.ts';
import type { DonorReply } from './choose-donors.ts';

/** The timeout for querying one member, in milliseconds. */
const MEMBER_TIMEOUT_MS = 10_000;

/**
 * A query that shows whether the member is the donor of a running clone. Observed on 9.7.4: a donor's
 * connections show the command `clone`.
 */
const RUNNING_CLONES_QUERY =
  "SELECT COUNT(*) AS clones FROM performance_schema.threads WHERE PROCESSLIST_COMMAND = 'clone'";

type Secrets = Pick<BackupJobSettings, 'credentials' | 'trust'>;

export async function queryMembers(
  names: readonly Address[],
  secrets: Secrets,
  signal: AbortSignal,
): Promise<readonly DonorReply[]> {
  const found = await Promise.all(names.map(addressesOf));
  return Promise.all(
    found
      .flat()
      .map(async (address) =>
        'is' in address ? address : queryMember(await targetOf(address, secrets), signal),
      ),
  );
}

/**
 * Returns the connection settings for a member. The mounted Secrets are read on every call, because the
 * password and the certificate may change.
 */
export async function targetOf({ host, port }: Address, { credentials, trust }: Secrets): Promise<Target> {
  const password = (await readFile(join(credentials, 'operator-password'), 'utf8')).replace(/\n+$/, '');
  const login = { user: OPERATOR_USER, password, certificates: certificatesIn(trust) };
  return { name: host, host, port, ...login, connectTimeout: MEMBER_TIMEOUT_MS };
}

/**
 * Returns the TLS certificates that a member may present, from the mounted folder `trust`. Returns undefined
 * if the folder is absent, and any certificate is then accepted. The operator omits the mount while some
 * member's certificate cannot be verified (docs/adr/0024).
 */
function certificatesIn(trust: string): readonly string[] | undefined {
  if (!existsSync(trust)) return undefined;
  return pinnedCertificateFingerprints((key) =>
    existsSync(join(trust, key)) ? readFileSync(join(trust, key), 'utf8') : '',
  );
}

/**
 * Resolves a host name to all of its addresses, since a headless Service has one for each pod. If the lookup
 * fails, it returns one entry that reports the host as unreachable (`silent`).
 */
async function addressesOf({ host, port }: Address): Promise<readonly (Address | DonorReply)[]> {
  try {
    return (await lookup(host, { all: true })).map(({ address }) => ({ host: address, port }));
  } catch {
    return [{ is: 'silent', why: `the name ${host} is not known` }];
  }
}

async function queryMember(target: Target, signal: AbortSignal): Promise<DonorReply> {
  const { host, port } = target;
  try {
    return await withMemberSession(target, MEMBER_TIMEOUT_MS, signal, async (session) => {
      const report = await readReport(host, session);
      if (!report.answered) return { is: 'silent', why: `${host} ${report.why}` };
      const [threads] = await session.server.rows(RUNNING_CLONES_QUERY);
      const own = report.peers.find(({ uuid }) => uuid === report.uuid);
      return {
        is: 'member',
        donor: `${own?.host || host}:${port}`,
        report,
        serving: Number(threads?.clones) > 0,
        ...(report.state === 'ONLINE' &&
          canClone(report.version) && { settings: await readReplaySettings(session) }),
      };
    });
  } catch (error) {
    signal.throwIfAborted();
    const { busy, why } = failedReportOf(host, error);
    return busy === 'restarting' ? { is: 'starting' } : { is: 'silent', why: `${host} ${why}` };
  }
}
