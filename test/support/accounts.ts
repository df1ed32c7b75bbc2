/** Accounts as a server would report them. */
import { type Account, type Accounts, ASPECTS, type Aspect } from '../../src/mysql/source/accounts-query.ts';

export interface Described extends Partial<Pick<Account, 'isLocked' | 'hasPlugin' | 'isPortable'>> {
  /** What is not as on every other account. */
  readonly changed?: readonly Aspect[];
  /** Dynamic privileges, with ` +` for the grant option. */
  readonly holds?: readonly string[];
}

/** By `user@host`, or by the user for the host `%`. `known` are the server's dynamic privileges. */
export function accountsOf(described: Record<string, Described>, known: readonly string[] = []): Accounts {
  const all = Object.entries(described).map(([name, { changed = [], holds = [], ...flags }]) => {
    const [user = '', host = '%'] = name.split('@');
    const account: Account = {
      user,
      host,
      isLocked: false,
      hasPlugin: true,
      isPortable: true,
      checksums: ASPECTS.map((aspect) => (changed.includes(aspect) ? 'B' : 'A')).join(),
      privileges: holds.map(
        (one) => (known.indexOf(one.replace(' +', '')) + 1) * (one.endsWith('+') ? -1 : 1),
      ),
      ...flags,
    };
    return [`${user}@${host}`, account] as const;
  });
  return { all: new Map(all), privileges: new Map(known.map((name, index) => [index + 1, name])) };
}
