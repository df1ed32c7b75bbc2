/** What of the user's own a copy by SQL does not carry. No comparison finds it later. */
import { type Check, judge, naming, note } from './finding.ts';
import { canClone } from './version.ts';

export const checkLeftOut: Check = (facts) =>
  judge('what the copy leaves out', facts.source.leftOut, note, (names) =>
    naming(names, (list) =>
      note(
        `${canClone(facts) ? 'If the clone fails, the' : 'The'} copy leaves out ${list}: create what you need after the promotion`,
      ),
    ),
  );
