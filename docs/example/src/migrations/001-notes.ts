import type { Knex } from 'knex';

export async function up(database: Knex): Promise<void> {
  await database.schema.createTable('notes', (table) => {
    // Group Replication needs a primary key
    table.bigIncrements('id');
    table.uuid('request_id').notNullable().unique();
    table.text('text').notNullable();
  });
}

export async function down(database: Knex): Promise<void> {
  await database.schema.dropTable('notes');
}
