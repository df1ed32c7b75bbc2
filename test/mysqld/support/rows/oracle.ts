/**
 * Plays rounds of statements against a group. After each round it waits until the operator has nothing more
 * to do, and checks the status against the members' rows and against a restore.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Mysql } from '../../../../src/api/mysql.ts';
import { eventually, scaled } from '../../../support/eventually.ts';
import { holdsWithin } from '../status/steps.ts';
import { Application } from './application.ts';
import type { Deployment } from './deployment.ts';
import {
  advisedRebuild,
  advisesBackup,
  describeStatus,
  isAtRest,
  isProtected,
  isRepaired,
  type Observation,
  saysTablesDiffer,
  untruths,
} from './judge.ts';
import { differences, type Tables } from './members.ts';

/** The seconds for which the status may be untrue before the operator must have noticed. */
export const NOTICE_SECONDS = Number(process.env.NOTICE_SECONDS ?? 180);
/** The seconds within which all repairs and backups of one round must have ended. */
const SETTLE_SECONDS = 600;
const POLL_MS = 1_000;
/** How often a restore is repeated if the status changes while it runs. */
const RESTORE_ATTEMPTS = 3;

export interface Counts {
  rounds: number;
  succeeded: number;
  failed: number;
  /** The tables in which a secondary was seen to differ. */
  differences: number;
  /** The transactions at which a secondary was seen to stop. */
  stops: number;
  manualRepairs: number;
  restores: number;
  untrueConditions: number;
}

export interface Round {
  readonly name: string;
  /** Runs the statements. `isWhole` returns false once a member has left the group. */
  play(application: Application, isWhole: () => Promise<boolean>): Promise<void>;
  /** `trouble` means that a secondary must differ or stop, and `quiet` that none may, nor be said to. */
  readonly expects?: 'trouble' | 'quiet';
  /** False to leave the restore to a later round, which saves time. */
  readonly restores: boolean;
}

const lastBackupOf = ({ status }: Mysql): string | undefined => status?.backup?.lastSuccessfulBackup?.name;

const hasPassed = (seconds: number, since: number): boolean =>
  performance.now() - since > scaled(seconds) * 1_000;

/** The checks after one round. */
export class Oracle {
  /** The differing tables and the errors of appliers that were seen at any time, repaired or not. */
  readonly differing = new Set<string>();
  readonly stops = new Map<string, string>();
  readonly #deployment: Deployment;
  readonly #counts: Counts;
  readonly #say: (text: string) => void;
  #written: { readonly executed: string; readonly tables: Tables } = { executed: '', tables: new Map() };
  #hasSaidTablesDiffer = false;
  #lastStatus = '';
  /** The backups after which the test has requested another. */
  readonly #replacedBackups = new Set<string | undefined>();

  constructor(deployment: Deployment, counts: Counts, say: (text: string) => void) {
    [this.#deployment, this.#counts, this.#say] = [deployment, counts, say];
  }

  /** Plays a round, and returns the violations with the statements that led to them. */
  async play(round: Round): Promise<{ violations: readonly string[]; log: readonly string[] }> {
    const deployment = this.#deployment;
    using application = new Application(() => deployment.connect());
    await round.play(application, async () => (await deployment.mysql()).status?.nodes?.length === 3);
    this.#written = await deployment.written();
    const violations = await this.#check(round.restores);
    // The operator may have raised an alarm during the restore.
    await this.#observe();
    const counts = this.#counts;
    counts.rounds += 1;
    counts.failed += application.errors.length;
    counts.succeeded += application.log.length - application.errors.length;
    counts.differences += this.differing.size;
    counts.stops += this.stops.size;
    counts.untrueConditions += violations.length;
    return { violations: [...violations, ...this.#surprises(round)], log: application.log };
  }

  #surprises({ expects }: Round): string[] {
    const hasTrouble = this.differing.size + this.stops.size > 0 || this.#hasSaidTablesDiffer;
    if (expects === 'trouble' && !hasTrouble)
      return ['no secondary differed or stopped, so nothing was tested'];
    return expects === 'quiet' && hasTrouble
      ? ['a secondary differed or stopped, or the status said so']
      : [];
  }

  async #check(restores: boolean): Promise<string[]> {
    for (let attempt = 1; ; attempt++) {
      const violations = await this.#settle();
      if (!restores && violations.length === 0) return [];
      const { faults, isOutdated } = await this.#checkRestore();
      if (!isOutdated || violations.length > 0 || attempt === RESTORE_ATTEMPTS)
        return [...new Set([...violations, ...faults])];
    }
  }

  /**
   * Waits until the Mysql is Healthy and Protected and all members have the primary's rows, and follows the
   * status's advice on the way. The status is judged only while it is Healthy or waits for a person, because
   * the operator is still at work otherwise.
   */
  async #settle(): Promise<string[]> {
    const began = performance.now();
    let lastExcused = began;
    for (;;) {
      const seen = await this.#observe();
      if (isRepaired(seen)) return [];
      const found = untruths(seen);
      const isUntrue = isAtRest(seen.mysql) && found.length > 0;
      if (!isUntrue) lastExcused = performance.now();
      if (hasPassed(NOTICE_SECONDS, lastExcused)) return found;
      if (hasPassed(SETTLE_SECONDS, began))
        return ['the Mysql does not become Healthy and Protected with equal rows', ...found];
      const faults = isUntrue ? [] : await this.#followAdvice(seen.mysql);
      if (faults.length > 0) return faults;
      await pause(POLL_MS);
    }
  }

  /** Does what the status asks for. If it claims to be Protected while it waits, that is checked first. */
  async #followAdvice(mysql: Mysql): Promise<string[]> {
    if (!isAtRest(mysql)) return [];
    const member = advisedRebuild(mysql);
    if (member) {
      const { faults, isOutdated } = await this.#checkRestore();
      if (faults.length > 0 && !isOutdated) return faults;
      this.#say(`annotating to rebuild ${member}`);
      this.#counts.manualRepairs += 1;
      await this.#deployment.requestRebuild(member);
    } else if (
      !isProtected(mysql) &&
      advisesBackup(mysql) &&
      !this.#replacedBackups.has(lastBackupOf(mysql))
    ) {
      this.#say('creating a backup Job');
      this.#replacedBackups.add(lastBackupOf(mysql));
      this.#counts.manualRepairs += 1;
      await this.#deployment.requestBackup();
    }
    return [];
  }

  /**
   * Restores the newest point if Protected is True, and returns what is wrong with the result. `isOutdated`
   * is true if the operator has noticed in time, by withdrawing Protected or by taking another backup.
   */
  async #checkRestore(): Promise<{ faults: string[]; isOutdated?: boolean }> {
    const deployment = this.#deployment;
    const { executed, tables } = this.#written;
    const before = await eventually(
      'the transactions are archived, or Protected is not True',
      180,
      async () => {
        const mysql = await deployment.mysql();
        return (!isProtected(mysql) || (await deployment.hasArchived(executed))) && mysql;
      },
    );
    if (!isProtected(before)) return { faults: [], isOutdated: true };
    this.#say('restoring');
    this.#counts.restores += 1;
    const restored = await deployment.restore();
    const faults =
      typeof restored === 'string'
        ? [`fails with "${restored}"`]
        : differences(tables, restored).map(({ table, example }) => `differs in ${table} (${example})`);
    if (faults.length === 0) return { faults };
    const isOutdated = await holdsWithin(NOTICE_SECONDS, async () => {
      const mysql = await deployment.mysql();
      return !isProtected(mysql) || lastBackupOf(mysql) !== lastBackupOf(before);
    });
    return { faults: faults.map((fault) => `Protected is True, and the restore ${fault}`), isOutdated };
  }

  async #observe(): Promise<Observation> {
    const { executed, tables: expected } = this.#written;
    const members = await Promise.all(this.#deployment.members.map((member) => member.state(executed)));
    const mysql = await this.#deployment.mysql();
    for (const { tables, stop } of members) {
      for (const { table } of tables ? differences(expected, tables) : []) this.differing.add(table);
      if (stop) this.stops.set(stop.gtid, `error ${stop.errno} in ${stop.table ?? 'no named table'}`);
    }
    this.#hasSaidTablesDiffer ||= saysTablesDiffer(mysql);
    const status = describeStatus(mysql);
    if (status !== this.#lastStatus) this.#say(status);
    this.#lastStatus = status;
    return { mysql, members, expected };
  }
}
