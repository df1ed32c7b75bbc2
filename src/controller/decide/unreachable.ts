import type { Facts } from '../facts/facts.ts';

/** A policy drops packets, so no member answers, and none refuses the connection either. */
export function policyHint({ spec, observed: { reports } }: Facts): readonly string[] {
  if (reports.length === 0 || reports.some((report) => report.answered || report.lockedOut || report.busy))
    return [];
  const remedy = spec.networkPolicy
    ? "check the policies of the operator's namespace"
    : 'if this namespace has policies, set spec.networkPolicy with your clients';
  return [`A NetworkPolicy may keep the operator from the members: ${remedy}.`];
}
