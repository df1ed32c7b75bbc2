/** What a plan is made from, and what it consists of. */
import type { StoredObjects } from '../accounts/definers.ts';
import type { Owner, ServerAccount } from '../accounts/owners.ts';
import type { WantedUser } from '../members.ts';
import type { TenantOutcome } from './port.ts';

export interface PlannedAccount extends ServerAccount {
  /** Its record comes from another group. `outdated`: it differs from that, or is missing, as after a promotion. */
  readonly copy?: 'exact' | 'outdated' | undefined;
  /** Its limit of connections, or 0 if it has none. */
  readonly limit?: number;
  /** Its open sessions on the primary. They are counted only if there is a connection quota. */
  readonly sessions?: number;
}

export interface ServerState {
  readonly owners: readonly Owner[];
  readonly databases: readonly string[];
  /** The incarnations of the databases that are not the first of their name, by that name in lower case. */
  readonly incarnations?: ReadonlyMap<string, number>;
  readonly accounts: readonly PlannedAccount[];
  readonly stored?: readonly StoredObjects[];
  /** The stored objects that mention another database, on which their definer is to lose a privilege. */
  readonly mentions?: readonly StoredObjects[];
}

type OnName = 'createDatabase' | 'dropDatabase' | 'lock' | 'recreate' | 'dropUser';

export type Step =
  | { readonly do: 'own' | 'claim'; readonly owner: Owner }
  | { readonly do: OnName; readonly name: string }
  | { readonly do: 'setIncarnation'; readonly name: string; readonly incarnation: number }
  | { readonly do: 'revoke'; readonly name: string; readonly database: string }
  | {
      readonly do: 'setUser';
      readonly user: WantedUser;
      readonly namespace: string;
      readonly database: string;
      readonly retainsOld: boolean;
      /** The same was set before, so most likely only its login is left. */
      readonly isRetry: boolean;
    };

export const each = (act: OnName, all: readonly { readonly name: string }[]): Step[] =>
  all.map(({ name }) => ({ do: act, name }));

/** With the outcome if all steps pass. */
export interface RequestPlan extends TenantOutcome {
  readonly id: string;
  readonly steps: readonly Step[];
}

export interface Plan {
  /** Rights are taken away before any are given. */
  readonly first: readonly Step[];
  readonly requests: readonly RequestPlan[];
}
