import { PrismaPg } from '@prisma/adapter-pg';
import { PrismaClient } from './generated/client.ts';
import { serve } from './serve.mjs';

const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: process.env.POSTGRES_URL, max: 1 }) });

await serve(async () => {
  await prisma.notes.findUnique({ where: { id: '@same' } });
  await prisma.notes.findUnique({ where: { id: '@same' } });
  const waiting = prisma.notes.findMany({ where: { id: '@here' } }).then(String);
  await prisma.notes.findMany({ where: { id: '@here' } });
  await waiting;
  const batched = prisma.notes.findUnique({ where: { id: '@none' } }).then(String);
  await prisma.notes.findUnique({ where: { id: '@none' } });
  await batched;
  await prisma.$transaction(async (transaction) => {
    await transaction.notes.findFirst({ where: { id: '@here' } });
    const parallel = transaction.notes.count({ where: { id: '@maybe' } }).then(String);
    await transaction.notes.findMany({ where: { id: '@maybe' } });
    await parallel;
    return transaction.notes.updateMany({ where: { id: '@here' }, data: { body: '' } });
  });
  await prisma.$transaction([prisma.notes.count({ where: { id: '@here' } }), prisma.notes.count()]);
  await prisma.$queryRaw`select * from notes where id = ${'@here'}`;
});
