/** Builds SQL that executes a statement conditionally. */

import { quoteText } from '../../mysql/sql/quote.ts';

/**
 * Returns SQL that runs `statement` only if the SQL expression `condition` is true. The server does both
 * steps without a round trip in between.
 */
export const onlyIf = (condition: string, statement: string): string =>
  `SET @statement = IF(${condition}, ${quoteText(statement)}, 'DO 0'); PREPARE statement FROM @statement; EXECUTE statement`;
