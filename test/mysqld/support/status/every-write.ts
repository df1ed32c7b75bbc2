/**
 * Checks every status that the operator writes, and not only the one that remains. A pipeline that applies an
 * edit and waits for Ready goes on at the first status that says so.
 */
import { execFile } from 'node:child_process';
import type { Condition } from '../../../../src/api/mysql.ts';
import { aDatabase } from '../../../support/databases.ts';
import { MYSQL } from './probe.ts';
import { type Shop, TEAM } from './shop.ts';

interface Written {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly generation?: number };
  readonly status?: { readonly conditions?: readonly Condition[] };
}

/** The reasons with which a MysqlDatabase reports that its edit is refused. */
const REFUSALS: readonly string[] = ['NameTaken', 'DropRefused', 'Refused'];

export class EveryWrite {
  readonly #shop: Shop;
  /** The generation of each object at which Ready has last been True. */
  readonly #readyAt = new Map<string, number | undefined>();
  /** The statuses that the Mysql's conditions have had during the present edit, without repeats. */
  #during: Record<'Available' | 'Degraded', string[]> | undefined;

  constructor(shop: Shop) {
    this.#shop = shop;
    shop.platform.onWrite('Mysql', (object) => object.metadata.name === MYSQL && this.#onWrite(object));
    shop.platform.onWrite('MysqlDatabase', (object) => this.#onWrite(object));
  }

  /**
   * Makes an edit that the server or the operator refuses, makes another one on top of it, and takes both
   * back. With KUBECTL, the path of kubectl, that program also waits for Ready after the refused edit.
   */
  async refusedEdit(): Promise<void> {
    const { random, steps, spec } = this.#shop;
    const { users = [], databases = [] } = spec;
    const grants = [{ privileges: ['PROCESS'], level: 'orders.*' }];
    const changed = random.pick(users);
    // Keep the user's other grants. If a grant left spec.users and returned, the operator would grant it
    // again, even where the administrator has revoked it by SQL.
    const widened = { ...changed, grants: [...(changed.grants ?? []), ...grants] };
    const refused = random.pick([
      { users: users.map((user) => (user === changed ? widened : user)) },
      { users: [...users, { name: `new${this.#shop.next()}`, grants }] },
      { databases: [...databases, { name: 'odd', characterSet: 'nonesuch' }] },
    ]);
    const further = {
      databases: [...(refused.databases ?? databases), { name: `more${this.#shop.next()}` }],
    };
    await steps.begin(`apply ${JSON.stringify(refused)}, edit again, and take both back`, async () => {
      await this.#edit(refused, ['False', 'True']);
      await this.#edit(further, ['True']);
      await this.#edit({ users, databases }, ['True', 'False']);
    });
  }

  /** Creates a MysqlDatabase for a database that the Mysql's spec has already, and deletes it again. */
  async refusedTenant(): Promise<void> {
    const { platform, steps } = this.#shop;
    await steps.begin('create and delete a MysqlDatabase whose name is taken', async () => {
      platform.apply(aDatabase(`${TEAM}/taken`, { name: 'orders', users: [{ name: 'taker' }] }));
      await platform.settle(MYSQL);
      const live = platform.find('MysqlDatabase', 'taken', TEAM);
      if (live?.status?.conditions?.[0]?.reason !== 'NameTaken')
        steps.violated({ what: 'a MysqlDatabase has taken a database of the spec' });
      if (live) platform.delete(live);
    });
  }

  /** `degraded` has the statuses that Degraded must go through, if no account is in trouble meanwhile. */
  async #edit(changes: Shop['spec'], degraded: readonly string[]): Promise<void> {
    const { platform, steps } = this.#shop;
    const hadDrift = /^(AccountDrift|PasswordExpiring)$/.test(this.#shop.condition('Degraded')?.reason ?? '');
    const during = { Available: [], Degraded: [] };
    this.#during = during;
    this.#shop.apply(changes);
    const isRefused = degraded.at(-1) === 'True';
    const [hasWaitEnded] = await Promise.all([isRefused && this.#kubectlWait(), platform.settle(MYSQL)]);
    this.#during = undefined;
    if (hasWaitEnded) steps.violated({ what: 'kubectl wait succeeds for a refused edit' });
    const endsInDrift = !isRefused && this.#shop.degraded !== '';
    if (
      `${during.Available}` !== 'True' ||
      (`${during.Degraded}` !== `${degraded}` && !hadDrift && !endsInDrift)
    )
      steps.violated({ what: `an edit takes the conditions through ${JSON.stringify(during)}` });
  }

  #kubectlWait(): Promise<boolean> | false {
    const { KUBECTL } = process.env;
    const wait = ['wait', `mysql/${MYSQL}`, '--for=condition=Ready', '--timeout=1s'];
    const args = [`--kubeconfig=${this.#shop.platform.kubeconfig}`, ...wait];
    if (!KUBECTL) return false;
    return new Promise((resolve, reject) =>
      execFile(KUBECTL, args, (error, _, stderr) =>
        !error || /timed out/.test(stderr) ? resolve(!error) : reject(error),
      ),
    );
  }

  #onWrite({ kind, metadata: { name, generation }, status }: Written): void {
    const find = (type: string) => status?.conditions?.find((one) => one.type === type);
    const [key, ready] = [`${kind} ${name}`, find('Ready')];
    for (const [type, seen] of Object.entries((kind === 'Mysql' && this.#during) || {}))
      if (seen.at(-1) !== find(type)?.status) seen.push(`${find(type)?.status}`);
    if (ready?.observedGeneration !== generation) return;
    if (ready?.status === 'True') this.#readyAt.set(key, generation);
    // A lock may also hold up a later password or repair, which starts no generation.
    const isRefused =
      kind === 'Mysql'
        ? find('Degraded')?.reason === 'Refused' && !this.#shop.steps.isBlocked
        : REFUSALS.includes(ready?.reason ?? '');
    if (!isRefused || this.#readyAt.get(key) !== generation) return;
    this.#readyAt.delete(key);
    if (this.#shop.steps.isDrifting) return;
    this.#shop.steps.violated({
      what: `${key} was Ready before its edit was refused`,
      message: ready?.message,
    });
  }
}
