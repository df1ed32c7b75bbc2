/** The tests that one member and a group have in common. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Application } from './database.ts';
import { django } from './django.ts';
import { knex } from './knex.ts';
import { liquibase } from './liquibase.ts';
import { mysqldump } from './mysqldump.ts';
import type { Sample } from './sample.ts';

/** knex first: a login without TLS must work right after the primary has changed. */
const APPLICATIONS: readonly Application[] = [knex, liquibase, django, mysqldump];

export const DATABASES: readonly string[] = APPLICATIONS.map(({ name }) => name);

export function testApplications(sample: Sample, across: 'restart' | 'failover'): void {
  for (const { name, skip, install } of APPLICATIONS)
    test(`${name} works on an empty database`, { skip }, () => install(sample.database(name)));

  test(`killing the primary leads to a ${across}`, async () => {
    assert.equal(await sample.killPrimary(), across);
  });

  for (const { name, skip, resume } of APPLICATIONS)
    test(`${name} goes on after the ${across}`, { skip }, () => resume(sample.database(name)));
}
