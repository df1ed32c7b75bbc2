import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatGrants, parseGrants, rowsOf } from '../../../test/support/grants.ts';
import { diffGrants, type GrantsDifference } from './diff-grants.ts';

interface Given {
  readonly wanted?: string[];
  readonly due?: string[];
  readonly recorded?: string[];
  /** Whether the record says that the database names were granted unescaped. Old records do not say. */
  readonly wasLiteral?: boolean;
  readonly copied?: string[];
  readonly held?: string[];
  readonly missingTables?: string[];
  readonly copiesAgain?: true;
  readonly partialRevokes?: true;
  readonly foldsCase?: true;
}

/** The lists of the difference that are not empty. `copied` are the copies in the final record. */
type Expected = Partial<Record<'grant' | 'revoke' | 'lost' | 'waiting' | 'copied', string[]>>;

function diff({ wasLiteral, ...given }: Given): GrantsDifference {
  const grants = parseGrants(given.recorded).map((grant) => ({
    ...grant,
    ...(wasLiteral !== undefined && { isLiteral: wasLiteral }),
  }));
  return diffGrants(
    {
      wanted: parseGrants(given.wanted),
      due: parseGrants(given.due),
      recorded: { grants, copied: parseGrants(given.copied) },
      copiesAgain: given.copiesAgain ?? false,
      held: rowsOf(given.held),
      missingTables: new Set(given.missingTables),
    },
    { isLiteral: given.partialRevokes ?? false, foldsCase: given.foldsCase ?? false },
  );
}

const [READ, READ_ESCAPED] = ['SELECT ON a_b.*', 'SELECT ON a\\_b.*'];
const [WRITE, WRITE_ESCAPED] = ['DELETE ON a_b.*', 'DELETE ON a\\_b.*'];
const BOTH_ESCAPED = 'DELETE, SELECT ON a\\_b.*';
/** The spec adds SELECT on the database a_b. */
const ADDED: Given = { wanted: [READ], due: [READ] };
/** The operator has granted SELECT on a_b earlier, with an escaped underscore. */
const APPLIED: Given = { wanted: [READ], recorded: [READ], wasLiteral: false };

const CASES: readonly [title: string, given: Given, expected: Expected][] = [
  ['a new privilege is granted on the escaped name', ADDED, { grant: [READ_ESCAPED] }],
  [
    'with partial_revokes, a new privilege is granted on the literal name',
    { ...ADDED, partialRevokes: true },
    { grant: [READ] },
  ],
  [
    'with lower_case_table_names, a row in lower case satisfies the spec',
    { wanted: ['SELECT ON Shop.*'], due: ['SELECT ON Shop.*'], held: ['SELECT ON shop.*'], foldsCase: true },
    {},
  ],
  ['an account that has its privileges needs nothing', { ...APPLIED, held: [READ_ESCAPED] }, {}],
  ['a privilege that an administrator has revoked is lost, and not granted again', APPLIED, { lost: [READ] }],
  [
    'a privilege that leaves the spec is revoked',
    { ...APPLIED, wanted: [], held: [READ_ESCAPED] },
    { revoke: [READ_ESCAPED] },
  ],
  ['a privilege that leaves the spec is not revoked if it is already gone', { ...APPLIED, wanted: [] }, {}],
  ["an administrator's privilege on the operator's row stays", { ...APPLIED, held: [BOTH_ESCAPED] }, {}],
  [
    'a grant on a missing table waits',
    { wanted: ['SELECT ON a.t'], due: ['SELECT ON a.t'], missingTables: ['a.t'] },
    { waiting: ['SELECT ON a.t'] },
  ],
  [
    'a grant with CREATE on a missing table does not wait',
    { wanted: ['CREATE ON a.t'], due: ['CREATE ON a.t'], missingTables: ['a.t'] },
    { grant: ['CREATE ON a.t'] },
  ],
  [
    'when partial_revokes is turned on, a grant moves to the literal name',
    { ...APPLIED, held: [READ_ESCAPED], partialRevokes: true },
    { grant: [READ], revoke: [READ_ESCAPED] },
  ],
  [
    'when partial_revokes is turned off, a grant moves to the escaped name',
    { ...APPLIED, wasLiteral: true, held: [READ] },
    { grant: [READ_ESCAPED], revoke: [READ] },
  ],
  [
    'a revoked privilege does not return when partial_revokes is switched',
    { ...APPLIED, partialRevokes: true },
    { lost: [READ] },
  ],
  [
    "with an old record, a literal row is the operator's if there is no escaped row",
    { wanted: [READ], recorded: [READ], held: [READ] },
    { grant: [READ_ESCAPED], revoke: [READ] },
  ],
  [
    "with an old record, a literal row is an administrator's if there is an escaped row",
    { wanted: [READ], recorded: [READ], held: [READ, READ_ESCAPED] },
    {},
  ],
  [
    'a privilege on a row with wildcards is copied to the row that will hide it',
    { ...ADDED, held: ['DELETE ON a%.*'] },
    { grant: [BOTH_ESCAPED], copied: [WRITE] },
  ],
  [
    'a row with wildcards that matches other databases is not copied',
    { ...ADDED, held: ['DELETE ON b%.*'] },
    { grant: [READ_ESCAPED] },
  ],
  [
    'with partial_revokes, no row has wildcards and nothing is copied',
    { ...ADDED, held: ['DELETE ON a%.*'], partialRevokes: true },
    { grant: [READ] },
  ],
  [
    'a copy stays while its original exists',
    { ...APPLIED, copied: [WRITE], held: [BOTH_ESCAPED, WRITE] },
    { copied: [WRITE] },
  ],
  [
    'a copy is revoked after its original',
    { ...APPLIED, copied: [WRITE], held: [BOTH_ESCAPED] },
    { revoke: [WRITE_ESCAPED] },
  ],
  [
    'a copy is revoked when its database leaves the spec, as nothing hides the original then',
    { ...APPLIED, wanted: [], copied: [WRITE], held: [BOTH_ESCAPED, WRITE] },
    { revoke: [BOTH_ESCAPED] },
  ],
  [
    'a copy that an administrator has revoked is lost',
    { ...APPLIED, copied: [WRITE], held: [READ_ESCAPED, WRITE] },
    { lost: [WRITE], copied: [WRITE] },
  ],
  [
    'a missing copy is granted again after an interrupted update',
    { ...APPLIED, copied: [WRITE], held: [READ_ESCAPED, WRITE], copiesAgain: true },
    { grant: [WRITE_ESCAPED], copied: [WRITE] },
  ],
  [
    'a privilege that an administrator has granted on both rows is no copy',
    { ...APPLIED, held: [BOTH_ESCAPED, WRITE] },
    {},
  ],
  [
    'a privilege that leaves the spec becomes a copy if a hidden row has it',
    { ...APPLIED, recorded: [READ, WRITE], held: [BOTH_ESCAPED, WRITE] },
    { copied: [WRITE] },
  ],
];

for (const [title, given, expected] of CASES)
  test(title, () => {
    const { grant, revoke, lost, waiting, after } = diff(given);
    const lists = Object.entries({ grant, revoke, lost, waiting, copied: after.copied });
    const filled = lists.flatMap(([name, list]) => (list.length > 0 ? [[name, formatGrants(list)]] : []));
    assert.deepEqual(Object.fromEntries(filled), expected);
  });

test('the record lists the old and the new grants during an update, and only the new ones after it', () => {
  const wanted = ['SELECT ON shop.*'];
  const { during, after } = diff({ ...APPLIED, wanted, due: wanted, copied: [WRITE], held: [BOTH_ESCAPED] });
  const added = { on: 'shop.*', privileges: ['SELECT'] };
  assert.deepEqual(during, {
    grants: [{ on: 'a_b.*', privileges: ['SELECT'], isLiteral: false }, added],
    copied: [{ on: 'a_b.*', privileges: ['DELETE'] }],
  });
  assert.deepEqual(after, { grants: [added], copied: [] });
});
