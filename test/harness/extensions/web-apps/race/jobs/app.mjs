// Each route has a bug that involves a job or a webhook, unless it is called with `fixed`.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { check, serve } from '../suite/serve.mjs';
import { query, queues, redis, transaction } from './queues.mjs';

const { QUEUE, PORT, WORKS, API_URL } = process.env;
const queue = await queues[QUEUE]();

const call = async (path, key) =>
  (await fetch(API_URL + path, { method: 'POST', headers: key ? { 'Idempotency-Key': key } : {} })).json();
const newInvoice = async () => (await query('insert into invoices default values returning id'))[0];
const product = async () => (await query('select * from products'))[0];

async function addTag() {
  if ((await query('select id from tags')).length === 0) await query("insert into tags (name) values ('new')");
}

async function fiveStatements() {
  for (let count = 0; count < 5; count++) await query('update products set stock = stock - 1');
}

const jobs = {
  async mail({ id }) {
    check((await query('update invoices set is_mailed = true where id = $1 returning id', id)).length === 1);
  },
  tag: ({ fixed }) => (fixed ? transaction(() => query('select pg_advisory_xact_lock(1)').then(addTag)) : addTag()),
  async slowTag() {
    const { length } = await query('select id from tags');
    await sleep(400);
    if (length === 0) await query("insert into tags (name) values ('new')");
  },
  reprice: ({ price, fixed }) =>
    query('update products set stock = 0, price = coalesce($1, price)', fixed ? null : price),
  entitle: ({ id, fixed }) =>
    query(`update invoices set title = 'draft' where id = $1 ${fixed ? 'and title is null' : ''}`, id),
  restock: ({ fixed }) => query(`update products set stock = stock + 5 ${fixed ? 'where stock = 100' : ''}`),
  notify: ({ key }) => call('/notices', key === 'random' ? randomUUID() : key),
  async lookUp({ id }) {
    check((await query('select id from invoices where id = $1', id)).length === 1);
  },
  copy: () => query('update products set price = stock'),
  five: fiveStatements,
  silent: async () => undefined,
  broken: () => query('select missing from tags'),
  endless: () => new Promise(() => undefined),
};

const routes = {
  async enqueue({ job, attempts = 1, ...data }) {
    await queue.add(job, data, { attempts: Number(attempts) });
  },
  async invoice({ fixed, job = 'mail', attempts = 1 }) {
    const enqueue = (invoice) => queue.add(job, invoice, { attempts: Number(attempts) });
    await (fixed ? transaction(newInvoice).then(enqueue) : transaction(() => newInvoice().then(enqueue)));
  },
  tag: jobs.tag,
  async twoTags(parameters) {
    await queue.add('tag', parameters);
    await queue.add('tag', parameters);
  },
  async sell() {
    await query('update products set stock = stock - 1');
    await queue.add('copy', {}, { jobId: 'only', removeOnComplete: true });
  },
  async price(data) {
    await query('update products set price = $1', data.price);
    return { job: (await queue.add('reprice', data)).id };
  },
  async draft({ fixed }) {
    const { id } = await newInvoice();
    await queue.add('entitle', { id, fixed });
    return { id };
  },
  rename: ({ draftId }) => query("update invoices set title = 'mine' where id = $1", draftId),
  /** Only the number of its jobs shows the race. */
  async sellOut({ job, delay = 0, fixed }) {
    if ((await product()).stock === 0) return;
    const { length } = await query('update products set stock = 0 where stock > 0 returning id');
    if (length > 0 || !fixed) await queue.add(job, {}, { delay: Number(delay) });
  },
  async pay({ fixed }) {
    const { id } = await newInvoice();
    const charge = await call(`/charges?fixed=${fixed ?? ''}`);
    await query('update invoices set charge = $2 where id = $1', id, charge.id);
  },
  async paid({ charge, fixed }) {
    const { length } = await query('update invoices set is_paid = true where charge = $1 returning id', charge);
    check(length > 0 || !fixed, 404);
  },
  async quote({ price }) {
    await query('update products set price = $1', price);
    void sleep(20).then(async () => query('insert into tags (name) values ($1)', (await product()).price));
  },
  async locked() {
    check(await redis.set('lock:1', 'mine', 'EX', 30, 'NX'));
    await call('/notices');
    await redis.del('lock:1');
  },
  async awaited(data) {
    await queue.wait(await queue.add('tag', data));
  },
  fiveAlone: fiveStatements,
  async five() {
    await queue.add('five', {});
    await fiveStatements();
  },
};

if (WORKS) await queue.work((name, data) => jobs[name](data), Object.keys(jobs));
if (PORT) serve(routes);
