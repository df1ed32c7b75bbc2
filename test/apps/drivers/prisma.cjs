const { PrismaMariaDb } = require('@prisma/adapter-mariadb');
const { PrismaClient } = require('@prisma/client');
const { steps } = require('./steps.cjs');

const client = new PrismaClient({ adapter: new PrismaMariaDb(process.env.DB_URI) });

steps({
  client,
  insert: async (inside, name) => (await inside.item.create({ data: { name } })).id,
  read: async (id) => (await client.item.findUnique({ where: { id } })).name,
  transaction: (outside, work) => outside.$transaction(work),
}).finally(() => client.$disconnect());
