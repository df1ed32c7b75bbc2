/** Finds objects that have a name which the Mysql needs, but that the Mysql does not own. */

import type { AllowedWork } from '../desired/owned-objects-table.ts';
import { owned } from '../desired/owned-objects-table.ts';
import { isLeftOver, isOurs } from '../desired/owner-references.ts';
import type { Observed } from '../observe/observed.ts';

export interface ForeignObject {
  /** The object's kind and name, such as `Service db-read`. */
  readonly what: string;
  /**
   * True if an earlier Mysql of the same name still owns the object, so garbage collection will delete it
   * within seconds.
   */
  readonly isLeftOver: boolean;
  readonly allowedWork: AllowedWork;
}

export const foreignObjects = ({ mysql, children }: Observed): readonly ForeignObject[] =>
  owned.flatMap(([child, { kind, whenForeign }]) => {
    const object = children[child];
    if (!object || !whenForeign || isOurs(mysql, object)) return [];
    return [
      {
        what: `${kind} ${object.metadata.name}`,
        isLeftOver: isLeftOver(mysql, object),
        allowedWork: whenForeign,
      },
    ];
  });
