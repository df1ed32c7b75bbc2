import { quoteText } from '../../mysql/sql/quote.ts';

/** Statements with which the server runs `statement` only if the expression holds, without a round trip in between. */
export const onlyIf = (condition: string, statement: string): string =>
  `SET @statement = IF(${condition}, ${quoteText(statement)}, 'DO 0'); PREPARE statement FROM @statement; EXECUTE statement`;
