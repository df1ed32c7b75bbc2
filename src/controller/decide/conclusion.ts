/** What a rule concludes. decide() adds the non-disruptive steps and makes a Decision of it. */

import type { BootstrapRecord, ShutdownRecord } from '../../api/mysql.ts';
import type { State } from '../../api/reasons.ts';
import type { Action } from '../actions/action.ts';
import type { AllowedWork } from '../desired/owned.ts';
import type { Membership } from '../desired/settings.ts';
import type { Facts } from '../facts/facts.ts';
import type { Rebuild } from '../facts/rebuilds.ts';

export interface Conclusion {
  readonly state: State;
  readonly message: string;
  readonly transitional: boolean;
  readonly unsure?: boolean;
  /** At most one of these is disruptive, unless a dead group is stopped on all its members. */
  readonly actions?: readonly Action[];
  /** Another membership than the live one. */
  readonly membership?: Membership;
  readonly bootstrap?: BootstrapRecord;
  /** The members are about to stop. */
  readonly shutdown?: ShutdownRecord;
  /** The member that the message advises to rebuild. */
  readonly rebuildCandidate?: string;
  /** The member that is cloned now or next, and what the status is to keep of that. */
  readonly rebuilt?: { readonly name: string; readonly record: Rebuild | undefined };
  /** Default: all non-disruptive steps. */
  readonly allowedWork?: AllowedWork;
}

/** Undefined: the rule does not match, and the next one is asked. */
export type Rule = (facts: Facts) => Conclusion | undefined;

/** What the first rule that matches concludes. */
export function firstOf(rules: readonly Rule[], facts: Facts): Conclusion | undefined {
  for (const rule of rules) {
    const conclusion = rule(facts);
    if (conclusion) return conclusion;
  }
  return undefined;
}
