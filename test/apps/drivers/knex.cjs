const { knex } = require('knex');
const { steps } = require('./steps.cjs');

const { DB_URI, ENDLESS } = process.env;
const client = knex({ client: 'mysql2', connection: DB_URI });

async function cancel() {
  await client
    .raw(ENDLESS)
    .timeout(1_000, { cancel: true })
    .catch((error) => console.log(`error=${error.message}`));
  console.log(`next=${(await client.first(client.raw("'served' AS word"))).word}`);
}

const allSteps = () =>
  steps({
    client,
    insert: async (inside, name) => (await inside('item').insert({ name }))[0],
    read: async (id) => (await client('item').where({ id }).first()).name,
    transaction: (outside, work) => outside.transaction(work),
  });

(ENDLESS ? cancel() : allSteps()).finally(() => client.destroy());
