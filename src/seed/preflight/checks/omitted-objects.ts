/**
 * Warns about the user's accounts and objects that a copy by SQL omits. No later comparison would detect that
 * they are missing.
 */
import { type Check, checkIfReadable, findingForNames, warning } from './finding.ts';
import { canClone } from './version.ts';

export const checkOmittedObjects: Check = (facts) =>
  checkIfReadable('what the copy leaves out', facts.source.leftOut, warning, (names) =>
    findingForNames(names, (list) =>
      warning(
        `${canClone(facts) ? 'If the clone fails, the' : 'The'} copy leaves out ${list}: create what you need after the promotion`,
      ),
    ),
  );
