/**
 * Compares the privileges that an account should have, those that the operator has recorded as its own
 * grants, and those that the account holds. It does no I/O.
 *
 * MySQL uses only the most specific row of mysql.db that matches a database. So the operator's row for
 * `shop\_prod` hides a row with wildcards that an administrator has granted, such as `shop%` or `shop_prod`.
 * To keep those privileges working, the operator copies them to its own row, and revokes each copy when the
 * administrator revokes the original.
 *
 * In this file, a level is written as in the spec, and a row is a level as the grant tables spell it (see
 * level-spelling.ts).
 */
import type { Grant } from '../members-interface.ts';
import { hasTwoSpellings, type Spelling, spell, wildcardRowsFor } from './level-spelling.ts';
import { filterGrants, grantsWithout, holds, includedIn, type PrivilegesByLevel } from './privileges.ts';

export interface RecordedGrant extends Grant {
  /** True if the database name was granted as it is, and false if its underscores were escaped. */
  readonly isLiteral?: boolean;
}

/** What the operator has granted to an account, and therefore may revoke. */
export interface RecordedGrants {
  readonly grants: readonly RecordedGrant[];
  /** The privileges that the operator copied from rows with wildcards, because its own row hides those. */
  readonly copied: readonly Grant[];
}

export interface GrantsToCompare {
  readonly wanted: readonly Grant[];
  /**
   * The wanted privileges that the operator may grant now, usually those that an edit has added. It has
   * granted the others before, so if one of those is missing, an administrator has revoked it.
   */
  readonly due: readonly Grant[];
  readonly recorded: RecordedGrants;
  /**
   * True to grant a privilege of `recorded.copied`, which the operator copied from a wildcard grant, again if
   * the account lacks it. That is needed after an interrupted update.
   */
  readonly copiesAgain: boolean;
  /** The privileges that the grant tables list for the account itself, without those of its roles. */
  readonly held: PrivilegesByLevel;
  /** The levels of the due grants whose table does not exist. */
  readonly missingTables: ReadonlySet<string>;
}

export interface GrantsDifference {
  /** The privileges to grant, by row. The caller grants them before it revokes, so that no access lapses. */
  readonly grant: readonly Grant[];
  /** The privileges to revoke, by row. */
  readonly revoke: readonly Grant[];
  /** The privileges that an administrator has revoked from the operator's rows, by level. */
  readonly lost: readonly Grant[];
  /** The due privileges that cannot be granted before their table exists, by level. */
  readonly waiting: readonly Grant[];
  /**
   * The record to store before the statements run. It lists both the old and the new grants, so that the
   * operator knows all of them as its own if it is interrupted.
   */
  readonly during: RecordedGrants;
  /** The record to store once all statements have succeeded. */
  readonly after: RecordedGrants;
}

export const diffGrants = (given: GrantsToCompare, spelling: Spelling): GrantsDifference =>
  new GrantsComparison(given, spelling).difference();

/** The privileges that an account lacks, divided into those to grant and those that stay revoked. */
interface Missing {
  readonly grant: readonly Grant[];
  readonly lost: readonly Grant[];
}

class GrantsComparison {
  readonly #given: GrantsToCompare;
  readonly #spelling: Spelling;
  /** The recorded grants, each with `isLiteral` set if its database name has two spellings. */
  readonly #recorded: readonly RecordedGrant[];
  /** The recorded grants, by the rows in which the operator made them. */
  readonly #own: readonly Grant[];

  constructor(given: GrantsToCompare, spelling: Spelling) {
    this.#given = given;
    this.#spelling = spelling;
    this.#recorded = given.recorded.grants.map((grant) =>
      hasTwoSpellings(grant.on) ? { ...grant, isLiteral: grant.isLiteral ?? this.#wasLiteral(grant) } : grant,
    );
    this.#own = this.#recorded.flatMap((grant) => this.#byRow([grant], grant.isLiteral));
  }

  difference(): GrantsDifference {
    const declared = this.#missingDeclared();
    const copies = this.#copies(declared.grant);
    const grant = merged(this.#byRow([...declared.grant, ...copies.grant]));
    const revoke = merged(this.#unwanted(copies.recorded));
    return {
      grant,
      revoke,
      lost: merged([...declared.lost, ...copies.lost]),
      waiting: declared.waiting,
      ...this.#records(copies.recorded, grant.length + revoke.length > 0),
    };
  }

  /** Decides, for each wanted privilege that the account lacks, whether it is granted, waits or is lost. */
  #missingDeclared(): Missing & { readonly waiting: readonly Grant[] } {
    const { wanted, due, missingTables } = this.#given;
    const isDue = includedIn(due);
    const missing = this.#notHeld(wanted);
    const grantable = filterGrants(
      missing,
      (level, privilege) => isDue(level, privilege) || this.#isInOtherSpelling(level, privilege),
    );
    // MySQL accepts a grant on a missing table only if the grant includes CREATE.
    const mustWait = ({ on, privileges }: Grant) => missingTables.has(on) && !privileges.includes('CREATE');
    return {
      grant: grantable.filter((grant) => !mustWait(grant)),
      waiting: grantable.filter(mustWait),
      lost: grantsWithout(missing, grantable),
    };
  }

  /**
   * Decides which hidden privileges are copied now, and which copies the record lists afterwards. `granting`
   * are the wanted privileges that are about to be granted.
   */
  #copies(granting: readonly Grant[]): Missing & { readonly recorded: readonly Grant[] } {
    const { recorded, copiesAgain } = this.#given;
    const hidden = this.#hidden(granting);
    const missing = this.#notHeld(hidden);
    const grant = copiesAgain ? missing : grantsWithout(missing, recorded.copied);
    const isCopy = includedIn([...grant, ...recorded.copied]);
    const isOwn = includedIn(this.#own);
    return {
      grant,
      lost: grantsWithout(missing, grant),
      // A privilege that leaves the spec becomes a copy if a hidden row has it too. One that an administrator
      // has granted on the operator's row does not, because the operator must never revoke it.
      recorded: filterGrants(hidden, (level, one) => isCopy(level, one) || isOwn(this.#row(level), one)),
    };
  }

  /** Returns the operator's grants and copies that the account holds and should no longer have, by row. */
  #unwanted(copies: readonly Grant[]): Grant[] {
    const { wanted, recorded, held } = this.#given;
    const stays = includedIn(this.#byRow([...wanted, ...copies]));
    // Copies are only made while partial_revokes is off, so they are on rows with the escaped name.
    const revocable = [...this.#own, ...this.#byRow(recorded.copied, false)];
    return filterGrants(revocable, (row, one) => holds(held, row, one) && !stays(row, one));
  }

  #records(copied: readonly Grant[], hasStatements: boolean): Pick<GrantsDifference, 'during' | 'after'> {
    const { wanted, recorded } = this.#given;
    const grants = wanted.map(({ on, privileges }) => ({
      on,
      privileges,
      ...(hasTwoSpellings(on) && { isLiteral: this.#spelling.isLiteral }),
    }));
    const after = { grants: merged(grants), copied: merged(copied) };
    const during = hasStatements
      ? { grants: merged([...this.#recorded, ...grants]), copied: merged([...recorded.copied, ...copied]) }
      : after;
    return { during, after };
  }

  /**
   * Returns an administrator's privileges on the rows that the operator's rows hide or will hide, by level.
   */
  #hidden(granting: readonly Grant[]): Grant[] {
    const { wanted, held } = this.#given;
    const isWanted = includedIn(wanted);
    const isOwn = includedIn(this.#own);
    const hiding = wanted.filter(
      ({ on }) => held.has(this.#row(on)) || granting.some((one) => one.on === on),
    );
    return hiding.flatMap(({ on }) =>
      wildcardRowsFor(on, held, this.#spelling).flatMap((row) =>
        filterGrants(
          [{ on, privileges: [...(held.get(row) ?? [])] }],
          (_, privilege) => !isOwn(row, privilege) && !isWanted(on, privilege),
        ),
      ),
    );
  }

  /**
   * True if the operator granted the privilege before partial_revokes was switched, and the account still has
   * it on that row. The name is then escaped where it must be literal or the reverse, so it is granted again.
   */
  #isInOtherSpelling(level: string, privilege: string): boolean {
    const other = this.#row(level, !this.#spelling.isLiteral);
    return holds(this.#given.held, other, privilege) && includedIn(this.#own)(other, privilege);
  }

  /**
   * Infers from the account's rows whether the operator granted on the literal name. With partial_revokes, an
   * escaped row has no effect, so only the operator can have left it. Without that setting, a literal row is
   * usually an administrator's, and counts as the operator's only if it alone has the recorded privileges.
   *
   * Legacy (data of b9a49cb): That release does not record the spelling of the grants of spec.users.
   */
  #wasLiteral({ on, privileges }: Grant): boolean {
    const { held } = this.#given;
    const escaped = this.#row(on, false);
    return this.#spelling.isLiteral
      ? !privileges.some((privilege) => holds(held, escaped, privilege))
      : !held.has(escaped) && privileges.every((privilege) => holds(held, this.#row(on, true), privilege));
  }

  #row(level: string, isLiteral: boolean = this.#spelling.isLiteral): string {
    return spell(level, { isLiteral, foldsCase: this.#spelling.foldsCase });
  }

  #byRow(grants: readonly Grant[], isLiteral?: boolean): Grant[] {
    return grants.map(({ on, privileges }) => ({ on: this.#row(on, isLiteral), privileges }));
  }

  /** Returns the privileges that the account lacks on the rows in which the operator would grant them. */
  #notHeld(grants: readonly Grant[]): Grant[] {
    return grants.flatMap((grant) => {
      const row = this.#row(grant.on);
      return filterGrants([grant], (_, privilege) => !holds(this.#given.held, row, privilege));
    });
  }
}

/** Merges the grants that have the same level and the same `isLiteral`. */
const merged = (grants: readonly RecordedGrant[]): RecordedGrant[] =>
  grants.length < 2
    ? [...grants]
    : [...Map.groupBy(grants, ({ on, isLiteral }) => `${on} ${isLiteral}`).values()].flatMap((same) => {
        const privileges = [...new Set(same.flatMap((grant) => grant.privileges))].sort();
        return same[0] && privileges.length > 0 ? [{ ...same[0], privileges }] : [];
      });
