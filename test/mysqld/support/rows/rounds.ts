/** Arranges the fixed cases and the seeded statements in rounds. */
import assert from 'node:assert/strict';
import { Random, SEED } from '../../../support/random.ts';
import type { Application } from './application.ts';
import type { Case, Effect } from './cases.ts';
import { HAS_NATIVE_KEYS } from './deployment.ts';
import type { Round } from './oracle.ts';
import { playSeeded } from './statements.ts';

const effectOf = ({ effect }: Case): Effect => effect[HAS_NATIVE_KEYS ? 'native' : 'server'];

const EXPECTED: Readonly<Record<Effect, Pick<Round, 'expects'>>> = {
  differs: { expects: 'trouble' },
  stops: { expects: 'trouble' },
  races: {},
  none: { expects: 'quiet' },
};

async function playCase({ name, statements, refusal }: Case, application: Application): Promise<void> {
  const own = statements.map((sql) => sql.replaceAll('$', `${name.replaceAll('-', '_')}_`));
  const refused = refusal ? own.pop() : undefined;
  await application.run(own);
  if (refused) assert.equal((await application.attempt(refused))?.errno, refusal, refused);
  application.disconnect(0);
}

function roundOf(cases: readonly Case[], restores: boolean): Round[] {
  const [first] = cases;
  if (!first) return [];
  const play = async (application: Application) => {
    for (const one of cases) await playCase(one, application);
  };
  return [{ name: cases.map(({ name }) => name).join(', '), play, restores, ...EXPECTED[effectOf(first)] }];
}

/** Returns a round with a restore for each case. */
export const separateRounds = (cases: readonly Case[]): Round[] =>
  cases.flatMap((one) => roundOf([one], true));

/**
 * Returns three rounds: the cases that cause differences, those that stop appliers, and the harmless ones.
 * Only the first transaction that stops an applier reaches the secondaries, so the seed chooses which one
 * that is. The harmless cases are last, so that a restore replays them instead of finding them in a backup.
 */
export function sharedRounds(cases: readonly Case[]): Round[] {
  const having = (effect: Effect) => cases.filter((one) => effectOf(one) === effect);
  const stopping = having('stops');
  const first = (SEED - 1) % Math.max(stopping.length, 1);
  return [
    ...roundOf(having('differs'), true),
    ...roundOf([...stopping.slice(first), ...stopping.slice(0, first), ...having('races')], false),
    ...roundOf(having('none'), true),
  ];
}

/** Returns a round of about `statements` seeded statements. The seed and the number determine all of them. */
export const seededRound = (number: number, statements: number, isHarmless: boolean): Round => ({
  name: `seeded round ${number}`,
  play: (application, isWhole) =>
    playSeeded(application, new Random(`${SEED} ${number}`), {
      prefix: `r${number}_`,
      statements,
      isHarmless,
      isWhole,
    }),
  restores: true,
  ...(isHarmless && { expects: 'quiet' }),
});
