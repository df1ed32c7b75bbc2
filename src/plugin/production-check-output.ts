/** Formats the findings of `kubectl mysql check NAME` as a table. */

import { type Paint, table } from './client/terminal-format.ts';
import type { Finding } from './production-checks.ts';

const COLOUR = { ok: 'green', no: 'red', unknown: 'bold' } as const;

export const describeFindings = (findings: readonly Finding[], paint: Paint): string =>
  table(
    findings.map(({ result, check, message, remedy }) => [
      paint(COLOUR[result], result),
      check,
      remedy ? `${message.replace(/\.$/, '')}. ${remedy}` : message,
    ]),
  );
