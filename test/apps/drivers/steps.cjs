/** What the clients for Node have in common. */
const { text } = require('node:stream/consumers');

const UNDO = new Error('undo');

exports.steps = async ({ client, insert, read, transaction }) => {
  const rollBack = (outside) =>
    transaction(outside, async (inside) => {
      await insert(inside, 'undone');
      throw UNDO;
    }).catch((error) => {
      if (error !== UNDO) throw error;
    });
  const id = await insert(client, 'first');
  console.log(`id=${id}`);
  await rollBack(client);
  await transaction(client, async (outer) => {
    await insert(outer, 'outer');
    await rollBack(outer);
  });
  await transaction(client, rollBack);
  console.log(`before=${await read(id)}`);
  await text(process.stdin);
  console.log(`after=${await read(id)}`);
};
