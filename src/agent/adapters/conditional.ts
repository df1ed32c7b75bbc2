import { literal } from './sql.ts';

/** Statements with which the server runs `statement` only if the expression holds, without a round trip in between. */
export const onlyIf = (condition: string, statement: string): string =>
  `SET @statement = IF(${condition}, ${literal(statement)}, 'DO 0'); PREPARE statement FROM @statement; EXECUTE statement`;
