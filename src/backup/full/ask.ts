/** Resolves host names to members and queries each member, so that a Job can choose a donor. */
import { lookup } from 'node:dns/promises';
import { existsSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { OPERATOR_USER } from '../../api/accounts.ts';
import { pinnedIn } from '../../api/secrets.ts';
import { readReplaySettings } from '../../mysql/config/replay-settings.ts';
import { canClone } from '../../mysql/dialect.ts';
import { readAnswer } from '../../mysql/report/answer.ts';
import type { Target } from '../../mysql/sql/connect.ts';
import { silenceOf } from '../../mysql/sql/failure.ts';
import { onMember } from '../../mysql/sql/member.ts';
import type { Address, BackupJobSettings } from '../job/settings.ts';
import type { Reply } from './donors.ts';

/** The timeout for querying one member, in milliseconds. */
const DEADLINE = 10_000;

/**
 * A query that shows whether the member is the donor of a running clone. Observed on 9.7.4: a donor's
 * connections show the command `clone`.
 */
const SERVING =
  "SELECT COUNT(*) AS clones FROM performance_schema.threads WHERE PROCESSLIST_COMMAND = 'clone'";

type Secrets = Pick<BackupJobSettings, 'credentials' | 'trust'>;

export async function askMembers(
  names: readonly Address[],
  secrets: Secrets,
  signal: AbortSignal,
): Promise<readonly Reply[]> {
  const found = await Promise.all(names.map(addressesOf));
  return Promise.all(
    found
      .flat()
      .map(async (address) => ('is' in address ? address : ask(await targetOf(address, secrets), signal))),
  );
}

/**
 * Returns the connection settings for a member. The mounted Secrets are read on every call, because the
 * password and the certificate may change.
 */
export async function targetOf({ host, port }: Address, { credentials, trust }: Secrets): Promise<Target> {
  const password = (await readFile(join(credentials, 'operator-password'), 'utf8')).replace(/\n+$/, '');
  const login = { user: OPERATOR_USER, password, certificates: certificatesIn(trust) };
  return { name: host, host, port, ...login, connectTimeout: DEADLINE };
}

/**
 * Returns the pinned certificates from the folder `trust`. Returns undefined if the folder is not mounted,
 * which means that some member cannot be verified (docs/adr/0024).
 */
function certificatesIn(trust: string): readonly string[] | undefined {
  if (!existsSync(trust)) return undefined;
  return pinnedIn((key) => (existsSync(join(trust, key)) ? readFileSync(join(trust, key), 'utf8') : ''));
}

/**
 * Resolves a name to all of its addresses, since a headless Service has one for each pod. An unknown name
 * yields a `silent` reply.
 */
async function addressesOf({ host, port }: Address): Promise<readonly (Address | Reply)[]> {
  try {
    return (await lookup(host, { all: true })).map(({ address }) => ({ host: address, port }));
  } catch {
    return [{ is: 'silent', why: `the name ${host} is not known` }];
  }
}

async function ask(target: Target, signal: AbortSignal): Promise<Reply> {
  const { host, port } = target;
  try {
    return await onMember(target, DEADLINE, signal, async (session) => {
      const answer = await readAnswer(host, session);
      if (!answer.answered) return { is: 'silent', why: `${host} ${answer.why}` };
      const [threads] = await session.server.rows(SERVING);
      const own = answer.peers.find(({ uuid }) => uuid === answer.uuid);
      return {
        is: 'member',
        donor: `${own?.host || host}:${port}`,
        answer,
        serving: Number(threads?.clones) > 0,
        ...(answer.state === 'ONLINE' &&
          canClone(answer.version) && { settings: await readReplaySettings(session) }),
      };
    });
  } catch (error) {
    signal.throwIfAborted();
    const { busy, why } = silenceOf(host, error);
    return busy === 'restarting' ? { is: 'starting' } : { is: 'silent', why: `${host} ${why}` };
  }
}
