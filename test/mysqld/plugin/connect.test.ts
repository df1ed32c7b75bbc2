/**
 * Tests that what a user types reaches the server intact, although the member's container, like the official
 * image, sets no locale.
 */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { withUtf8Locale } from '../../../src/plugin/client/force-utf8-locale.ts';
import { eventually } from '../../support/eventually.ts';
import { temporaryFolder } from '../../support/folder.ts';
import { exits, runPlugin } from '../../support/plugin.ts';
import { requires } from '../../support/requires.ts';
import { noMysqldump } from '../support/installation.ts';
import { noSite, Site } from '../support/site.ts';

const MAIN = join(import.meta.dirname, '../../../src/plugin/main.ts');
/** A text with UTF-8 characters of two, three and four bytes, a combining accent and a no-break space. */
const TEXT = 'Müller Иван 商 🐬 e\u0301\u00a0€';

describe('text that is not ASCII', { skip: noSite || requires('script', '--version') }, () => {
  const stack = new AsyncDisposableStack();
  let site: Site;
  let kubeconfig: string;
  before(async () => {
    site = stack.use(await Site.create());
    kubeconfig = join(stack.use(temporaryFolder()).path, 'kubeconfig');
    await writeFile(kubeconfig, await site.kubectl(['config', 'view', '--raw']));
    await site.apply('db', { size: 1, resources: { limits: { memory: '640Mi' } } });
    await site.until('db', 'Healthy');
    await site.sql('db', ['CREATE DATABASE shop', 'CREATE TABLE shop.t (id INT PRIMARY KEY, name TEXT)']);
  });
  after(() => stack.disposeAsync());

  const plugin = (args: readonly string[], input = '') =>
    runPlugin([`--kubeconfig=${kubeconfig}`, ...args], input);
  const insert = (id: number) => `INSERT INTO shop.t VALUES (${id}, '${TEXT}');`;
  const stored = async (id: number) =>
    (await site.sql('db', [`SELECT name FROM shop.t WHERE id = ${id}`]))[0]?.name;

  /** Types the line at the client's prompt, and returns the screen once the server has answered. */
  async function typed(line: string, options = ''): Promise<string> {
    // The `script` program gives the plugin a terminal.
    const child = spawn('script', ['-qec', `exec "$NODE" "$MAIN" connect db ${options}`, '/dev/null'], {
      env: {
        PATH: process.env.PATH,
        HOME: dirname(kubeconfig),
        NODE: process.execPath,
        MAIN,
        KUBECONFIG: kubeconfig,
      },
      timeout: 120_000,
    });
    const closed = once(child, 'close');
    let screen = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      screen += text;
    });
    const shows = (what: RegExp) =>
      eventually(`${what}`, 50, async () => what.test(screen)).catch(() => assert.match(screen, what));
    await shows(/mysql> /);
    child.stdin.write(`${line}\r`);
    await shows(/ sec\).*mysql> /s);
    child.stdin.write('exit\r');
    const [code] = await closed;
    assert.deepEqual({ code, hasTimedOut: child.killed }, { code: 0, hasTimedOut: false }, screen);
    return screen;
  }

  test('a server under npm start uses utf8mb4 and is sized for its memory limit, as on a real cluster', async () => {
    const [row] = await site.sql('db', [
      'SELECT @@character_set_server AS charset, @@temptable_max_ram AS bytes',
    ]);
    assert.deepEqual([row?.charset, Number(row?.bytes)], ['utf8mb4', (640 * 2 ** 20) / 32]);
  });

  test('non-ASCII text that is typed into kubectl mysql connect on a terminal is stored intact', async () => {
    await typed(insert(1));
    assert.equal(await stored(1), TEXT);
  });

  test('non-ASCII text that is typed into kubectl mysql connect --read reaches the server intact', async () => {
    const hex = Buffer.from(TEXT).toString('hex');
    assert.match(await typed(`SELECT HEX('${TEXT}');`, '--read'), new RegExp(` ${hex} `, 'i'));
  });

  test("non-ASCII text reaches the server intact through kubectl mysql connect, from a pipe or from the client's -e option", async () => {
    await exits(0, plugin(['connect', 'db'], insert(2)));
    await exits(0, plugin(['connect', 'db', '--', '-e', insert(3)]));
    assert.deepEqual([await stored(2), await stored(3)], [TEXT, TEXT]);
  });

  test('non-ASCII names and rows survive kubectl mysql import and export', {
    skip: noMysqldump,
  }, async () => {
    const dump = `CREATE TABLE заказы (name VARCHAR(50) PRIMARY KEY) CHARSET utf8mb4; INSERT INTO заказы VALUES ('${TEXT}');\n`;
    await exits(0, plugin(['import', 'db', '-', '--database', 'магазин'], dump));
    assert.equal((await site.sql('db', ['SELECT name FROM магазин.заказы']))[0]?.name, TEXT);
    await exits(0, plugin(['export', 'db', '-', '--database', 'магазин', '--table', 'заказы']), RegExp(TEXT));
  });
});

test('kubectl mysql connect warns if the image lacks the UTF-8 locale, and still starts the client', () => {
  const run = (locale?: string) => {
    const [program = '', ...args] = withUtf8Locale(['printf', '%s', `'$a b`], locale);
    return spawnSync(program, args, { env: { PATH: process.env.PATH }, encoding: 'utf8' });
  };
  assert.deepEqual([run().stdout, run().stderr], [`'$a b`, '']);
  assert.equal(run('none').stdout, `'$a b`);
  assert.match(run('none').stderr, /no locale none, so the client drops typed characters/);
});
