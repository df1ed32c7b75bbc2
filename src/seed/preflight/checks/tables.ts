/**
 * Checks that the source's tables meet the requirements of Group Replication, and that its views can be
 * created.
 */
import { HASHING_REMEDY, hasBuiltInMd5 } from '../../../mysql/components/classic-hashing.ts';
import { shownTable } from '../../../mysql/sql/catalog.ts';
import { type Check, checkIfReadable, findingForNames, obstacle, warning } from './finding.ts';
import { failedRead } from './privileges.ts';
import { canClone } from './version.ts';

export const checkEngines: Check = ({ source }) =>
  checkIfReadable('its engines', source.otherEngines, failedRead(source), (tables) =>
    findingForNames(tables.map(shownTable), (list) =>
      obstacle(`A group needs InnoDB tables: run ALTER TABLE … ENGINE = InnoDB on ${list}`),
    ),
  );

export const checkKeys: Check = ({ source }) =>
  checkIfReadable('its primary keys', source.keyless, failedRead(source), (tables) =>
    findingForNames(tables.map(shownTable), (list) =>
      obstacle(`A group needs a primary key in every table: add one to ${list}`),
    ),
  );

/**
 * Reports views that refer to dropped objects. CREATE VIEW refuses them, so they stop a copy by SQL, but a
 * clone copies them as they are.
 */
export const checkViews: Check = (facts) =>
  checkIfReadable('its views', facts.source.staleViews, warning, (views) =>
    findingForNames(views.map(shownTable), (list) =>
      (canClone(facts) ? warning : obstacle)(
        `Some views use a table, column or function that is gone: repair or drop ${list}`,
      ),
    ),
  );

export const checkHashing: Check = ({ source, own }) =>
  hasBuiltInMd5(own.version)
    ? []
    : checkIfReadable('its uses of MD5()', source.hashingUses, failedRead(source), (uses) =>
        findingForNames(uses, (list) =>
          obstacle(
            `MySQL ${own.version} cannot create a table whose definition uses MD5() or SHA1(), as in ${list}: ${HASHING_REMEDY}`,
          ),
        ),
      );
