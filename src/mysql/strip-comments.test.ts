// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are bash's
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { readScripts } from './scripts.ts';
import { stripComments } from './strip-comments.ts';

test('comments and indentation go, and lines keep their numbers', () => {
  for (const [script, stripped] of [
    ["#!/bin/bash\n# it's\nf() { # why\n  a;# b\n}\n", '#!/bin/bash\n\nf() {\na;\n}\n'],
    ['a="$(\n  b # c )\n) # d" # e', 'a="$(\nb\n) # d"'],
    ['a="$(case b in c) d " # e";; esac)" # f', 'a="$(case b in c) d " # e";; esac)"'],
    ['cat <<A <<-B # c\n  # d\nA\n\t# e\n\tB\n# f', 'cat <<A <<-B\n  # d\nA\n\t# e\n\tB\n'],
    ['((a << 2)); b <<<c # d\n# e', '((a << 2)); b <<<c\n'],
    ['a \\  # b', 'a \\ '],
  ] as const)
    assert.equal(stripComments(script), stripped);
});

test('a # that begins no comment stays, and so does all within quotes', () => {
  for (const script of [
    'echo $# ${#a} ${a#b} ${a## #} ${a:-"} #"} a#b \\# a\\ #b $(a)#b ""#b',
    'echo $((16#ff << (1 + 1))) `a " #"`',
    'echo \' #\' $\'\\\' #\' "\\" #" "it\'s" " #"',
    'echo "a\n  # b" \'c\n  # d\'',
    "read -r a <<'SQL' || :\n  it's # a \"b\nSQL\n",
    'a\\\n  b',
  ])
    assert.equal(stripComments(script), script);
});

test('what does not end is an error', () => {
  for (const script of ['"a', "'a", '$(a', '${a', 'cat <<A\nb\n', 'cat <<$A\n$A\n'])
    assert.throws(() => stripComments(script), /not end|missing|plain word/, script);
});

test('bash reads each script that ships as it reads its source', () => {
  const folder = join(import.meta.dirname, 'scripts');
  const paths = globSync('**/*.sh', { cwd: folder });
  const parsed = (textOf: (path: string) => string | undefined) =>
    execFileSync('bash', ['--norc'], {
      input: paths.map((path) => `script() {\n${textOf(path)}\n}\ndeclare -f script\n`).join(''),
      env: { PATH: process.env.PATH },
      encoding: 'utf8',
    });
  const shipped = parsed((path) => readScripts()[basename(path)]);
  assert.match(shipped, /copy_scripts/);
  assert.equal(
    shipped,
    parsed((path) => readFileSync(join(folder, path), 'utf8')),
  );
});
