/** The imports of the source follow the table in layers.ts. */
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, normalize, relative } from 'node:path';
import { test } from 'node:test';
import { layerOf, MAY_IMPORT, PURE } from './layers.ts';

const SRC = join(import.meta.dirname, '../../src');
const all = globSync(['**/*.ts', '../{functions,test}/**/*.ts'], { cwd: SRC })
  .filter((file) => file.startsWith('../test') || !file.endsWith('.test.ts'))
  .flatMap((from) =>
    Array.from(
      readFileSync(join(SRC, from), 'utf8').matchAll(/(?:from |import |import\()'([^']+)'/g),
      ([, name = '']) => {
        const isOwn = name.startsWith('.') && name.endsWith('.ts');
        return { from, isOwn, to: isOwn ? relative(SRC, join(SRC, dirname(from), name)) : name };
      },
    ),
  );
const ofSource = all.filter(({ from }) => !from.startsWith('../test'));
const rowOf = (path: string): string => (path in MAY_IMPORT || path === '.' ? path : rowOf(layerOf(path)));

function isAllowed(from: string, to: string): boolean {
  const target = rowOf(to);
  if (to === 'errors.ts' || target === 'util' || target === rowOf(from)) return true;
  return (MAY_IMPORT[rowOf(from)] ?? '')
    .split(' ')
    .some((row) => (row.endsWith('/*') ? `${target}/`.startsWith(row.slice(0, -1)) : row === target));
}

test('each import is in the table', () => {
  assert.ok(
    ofSource.some(({ from, to }) => from === 'controller/reconcile.ts' && to === 'controller/result.ts'),
  );
  assert.deepEqual(
    ofSource.filter(({ from, to, isOwn }) => isOwn && !isAllowed(from, to)),
    [],
  );
});

test('the table refuses an import that goes up, to a fake, or to a folder that it does not know', () => {
  for (const to of ['controller/facts/a.ts', 'dev/fakes/a.ts', '../test/support/a.ts', 'new/a.ts'])
    assert.equal(isAllowed('backup/archiver/a.ts', to), false, to);
});

test('each file of a feature is named after a stage, and has its rules', () => {
  const files = globSync('controller/features/**/*.ts', { cwd: SRC });
  assert.deepEqual(
    files.filter((file) => !(layerOf(file) in MAY_IMPORT)),
    [],
  );
  assert.ok(PURE.includes(rowOf('controller/features/sleep/decide-service-selectors.ts')));
  assert.equal(isAllowed('controller/features/sleep/facts.ts', 'controller/features/sleep/decide.ts'), false);
});

/** The first cycle among the imports of our own files, with `nodeOf` each file. Type imports count. */
function cycleIn(imports: typeof all, nodeOf: (file: string) => string): string | undefined {
  const edges = Map.groupBy(
    imports.filter(({ from, to, isOwn }) => isOwn && nodeOf(from) !== nodeOf(to)),
    ({ from }) => nodeOf(from),
  );
  const done = new Set<string>();
  const search = (nodes: readonly string[], path: readonly string[]): string | undefined => {
    for (const node of nodes) {
      if (path.includes(node)) return [...path.slice(path.indexOf(node)), node].join(' → ');
      if (done.has(node)) continue;
      const next = (edges.get(node) ?? []).map(({ to }) => nodeOf(to));
      const cycle = search(next, [...path, node]);
      if (cycle) return cycle;
      done.add(node);
    }
    return undefined;
  };
  return search([...edges.keys()], []);
}

test('no folder imports itself by way of others', () => {
  assert.equal(cycleIn(all, layerOf), undefined);
});

test('no file imports itself by way of others', () => {
  assert.equal(cycleIn(all, normalize), undefined);
});

test('an import that closes a cycle of files is found', () => {
  const back = { from: 'mysql/sql/connect.ts', to: 'mysql/sql/member-session.ts', isOwn: true };
  assert.match(cycleIn([...all, back], normalize) ?? '', /sql\/connect.ts → mysql\/sql\/member-session.ts/);
});

test('what decides does no I/O', () => {
  const io = /^node:(fs|https?|net|child_process)/;
  assert.deepEqual(
    ofSource.filter(({ from, to }) => PURE.includes(rowOf(from)) && io.test(to)),
    [],
  );
});

test('the way into a fake is its index.ts', () => {
  const past = ofSource.filter(({ from, to }) => {
    const [fake] = /^dev\/fakes\/\w+\//.exec(to) ?? [];
    return (
      fake && existsSync(join(SRC, fake, 'index.ts')) && !from.startsWith(fake) && to !== `${fake}index.ts`
    );
  });
  assert.deepEqual(past, []);
});

test('functions/ has only entry points, crds/ and knative/ no code', () => {
  const files = globSync('../{functions,crds,knative}/**/*.{ts,js,cjs}', { cwd: SRC });
  assert.deepEqual(
    files.filter((file) => !/^..\/functions\/\w+\/main\.ts$/.test(file)),
    [],
  );
});
