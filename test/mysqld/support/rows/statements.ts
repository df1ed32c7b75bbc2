/** Plays seeded moves of three sessions on a seeded schema. */
import type { Random } from '../../../support/random.ts';
import type { Application, Row } from './application.ts';
import { Draw } from './draw.ts';
import { EVERYDAY, insert, type Move, RISKY } from './moves.ts';
import { drawSchema, type Table } from './schema.ts';

const SESSIONS = 3;
/** The share of risky moves. It is low, because a stopped secondary ends the round. */
const RISKY_SHARE = 0.15;
const MOVES_BETWEEN_CHECKS = 10;

export interface Play {
  /** The prefix of the tables' names. The operator treats a table that differs repeatedly in another way. */
  readonly prefix: string;
  readonly statements: number;
  readonly isHarmless: boolean;
  /** Returns false once a member has left the group. Later statements would not reach it. */
  isWhole(): Promise<boolean>;
}

export async function playSeeded(application: Application, random: Random, play: Play): Promise<void> {
  const schema = drawSchema(random, play.prefix, play.isHarmless);
  await application.run(schema.statements);
  let serial = 0;
  const make = async (move: Move, table: Table): Promise<void> => {
    const keys = new Map<Table, readonly Row[]>();
    for (const one of new Set([table, ...table.links.map(({ parent }) => parent)]))
      keys.set(one, await application.read(`SELECT id, tenant, code FROM ${one.name} ORDER BY id`));
    const session = random.below(SESSIONS);
    for (const sql of move(new Draw(random, schema, table, ++serial, keys)))
      await application.attempt(sql, session);
  };
  for (const table of schema.tables) for (let n = 0; n < 3; n++) await make(insert, table);
  while (application.log.length < play.statements) {
    if (serial % MOVES_BETWEEN_CHECKS === 0 && !(await play.isWhole())) return;
    const moves = !play.isHarmless && random.chance(RISKY_SHARE) ? RISKY : EVERYDAY;
    await make(random.pick(moves), random.pick(schema.tables));
  }
}
