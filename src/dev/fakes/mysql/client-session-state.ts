/** The sessions of applications on one modelled server, as performance_schema counts them. */

import type { Activity } from '../../../mysql/activity/describe-work-delaying-switchover.ts';
import { SHORT_WORK_SECONDS } from '../../../mysql/activity/session-grace-period.ts';

export interface Session {
  readonly user: string;
}

/** A long-running activity, such as a transaction or a DDL statement, that lasts until its session ends. */
export type SessionActivity = Pick<Activity, 'kind'> &
  Partial<Pick<Activity, 'statement' | 'isOwn' | 'blocksReadOnly' | 'blocks'>>;

export class Sessions {
  readonly open = new Set<Session>();
  /** The number of logins of each user since the server started. */
  readonly logins = new Map<string, number>();
  readonly #work = new WeakMap<Session, SessionActivity & { readonly id: number; readonly since: number }>();
  #lastId = 0;

  login(user: string): Session {
    const session = { user };
    this.open.add(session);
    this.logins.set(user, (this.logins.get(user) ?? 0) + 1);
    return session;
  }

  /** Opens a session that starts a long-running activity at `now`, in milliseconds of virtual time. */
  begin(user: string, work: SessionActivity, now: number): Session {
    const session = this.login(user);
    this.#lastId += 1;
    this.#work.set(session, { ...work, id: this.#lastId, since: now });
    return session;
  }

  activitiesAt(now: number): Activity[] {
    return [...this.open].flatMap((session) => {
      const work = this.#work.get(session);
      if (!work) return [];
      const { since, ...rest } = work;
      const seconds = (now - since) / 1_000;
      if (seconds < SHORT_WORK_SECONDS && work.kind !== 'ddl' && work.kind !== 'lock') return [];
      return [{ user: session.user, seconds, isOwn: false, blocksReadOnly: work.kind === 'ddl', ...rest }];
    });
  }

  kill(id: number): boolean {
    const session = [...this.open].find((one) => this.#work.get(one)?.id === id);
    return session !== undefined && this.open.delete(session);
  }
}
