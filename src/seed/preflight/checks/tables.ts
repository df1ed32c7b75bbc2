/** Whether a group can hold the source's tables, and the copy can create its views. */
import { shownTable } from '../../../mysql/sql/catalog.ts';
import { type Check, judge, naming, note, obstacle } from './finding.ts';
import { failedRead } from './privileges.ts';
import { canClone } from './version.ts';

export const checkEngines: Check = ({ source }) =>
  judge('its engines', source.otherEngines, failedRead(source), (tables) =>
    naming(tables.map(shownTable), (list) =>
      obstacle(`A group needs InnoDB tables: run ALTER TABLE … ENGINE = InnoDB on ${list}`),
    ),
  );

export const checkKeys: Check = ({ source }) =>
  judge('its primary keys', source.keyless, failedRead(source), (tables) =>
    naming(tables.map(shownTable), (list) =>
      obstacle(`A group needs a primary key in every table: add one to ${list}`),
    ),
  );

/** CREATE VIEW refuses them, and a clone takes them as they are. */
export const checkViews: Check = (facts) =>
  judge('its views', facts.source.staleViews, note, (views) =>
    naming(views.map(shownTable), (list) =>
      (canClone(facts) ? note : obstacle)(
        `Some views use a table, column or function that is gone: repair or drop ${list}`,
      ),
    ),
  );
