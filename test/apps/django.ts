/** Runs Django's migrations and ORM, with the driver PyMySQL. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { atLeast } from '../mysqld/support/installation.ts';
import type { Application, Database } from './database.ts';
import { fetched, notFetched, run } from './programs.ts';

/** Django 6.1 refuses servers before MySQL 8.4, so for these Django 6.0 comes first in the path. */
const FOLDERS = atLeast('8.4.0') ? ['django'] : ['django-6.0', 'django'];
export const DJANGO_PATH: string = FOLDERS.map(fetched).join(':');

export const manage = (database: Database, ...args: readonly string[]): Promise<Buffer> =>
  run('python3', ['-B', '-m', 'django', ...args, '--settings=settings', '--verbosity=0'], {
    PYTHONPATH: `${DJANGO_PATH}:${join(import.meta.dirname, 'django')}`,
    DATABASE: JSON.stringify(database),
  });

/**
 * Adds a user who joined on 1 July in UTC, and lists the users who joined on 2 July in Lisbon. That list
 * would be empty if the server had no time zone tables.
 */
async function signUp(database: Database, name: string): Promise<string> {
  const script = `
user = User.objects.create(username="${name}", date_joined="2024-07-01T23:30:00Z")
user.groups.add(Group.objects.get_or_create(name="readers")[0])
print(*User.objects.filter(groups__name="readers", date_joined__date="2024-07-02").order_by("id"))`;
  return (await manage(database, 'shell', '--command', script)).toString().trim();
}

export const django: Application = {
  name: 'django',
  skip: notFetched(...FOLDERS),
  async install(database) {
    await manage(database, 'migrate', 'auth');
    assert.equal(await signUp(database, 'ana'), 'ana');
  },
  async resume(database) {
    await manage(database, 'migrate');
    assert.equal(await signUp(database, 'rui'), 'ana rui');
  },
};
