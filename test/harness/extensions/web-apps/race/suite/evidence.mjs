/** Handlers whose races look harmless, and harmless ones that look alike. They use PostgreSQL and Redis. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { Redis } from 'ioredis';
import { openPool } from './database.mjs';
import { check, serve } from './serve.mjs';

const { query } = openPool(10);
const redis = new Redis(process.env.CACHE_URL);
const one = async (...statement) => (await query(...statement))[0];
const key = Buffer.alloc(32);

function encrypt(number) {
  const iv = randomBytes(16);
  return Buffer.concat([iv, createCipheriv('aes-256-ctr', key, iv).update(String(number))]).toString('hex');
}

function decrypt(text) {
  const bytes = Buffer.from(text, 'hex');
  return Number(createDecipheriv('aes-256-ctr', key, bytes.subarray(0, 16)).update(bytes.subarray(16)));
}

await query(`select pg_advisory_xact_lock(1);
  create table if not exists coupons as select 'gift' as name, 5 as worth, false as spent;
  create table if not exists wallets as select '${encrypt(0)}' as amount, '' as token;
  create table if not exists baskets as select 1 as size, 0 as price, 0 as priced_size, 0 as views;
  create table if not exists credit_history (id serial, worth int);
  create table if not exists drafts (author text);
  alter table drafts enable row level security, force row level security;
  drop policy if exists write_only on drafts;
  create policy write_only on drafts using (false) with check (true);
  create sequence if not exists serials;
  create table if not exists receipts (label text default lpad(nextval('serials')::text, 4, '0'));
  create table if not exists stubs (label varchar(4) default nextval('serials'))`);

const amount = async () => decrypt((await one('select amount from wallets')).amount);
const logins = new Set();
let hasReported = false;

async function takeCoupon() {
  const coupon = await one('select worth from coupons');
  check(coupon, 404);
  await query('delete from coupons');
  return coupon;
}

serve({
  async spend({ refusal, logged, silent }) {
    if ((await one('select spent from coupons')).spent) {
      check(!refusal, Number(refusal));
      return silent ? {} : { state: 'spent' };
    }
    await query('update coupons set spent = true');
    if (logged) await query('-- name: Log :exec\ninsert into credit_history (worth) values (5)');
    return silent ? {} : { state: 'granted' };
  },
  credit: () => one('select sum(worth) from credit_history'),
  async payOut() {
    const coupon = await one('select worth from coupons');
    await query('update coupons set worth = 0');
    return coupon;
  },
  async raise() {
    await query('update coupons set worth = worth + 1');
    return one('select worth from coupons');
  },
  use: async () => void (await takeCoupon()),
  remove: async () => void (await takeCoupon()),
  removeNext: takeCoupon,

  async topUp({ checked }) {
    for (;;) {
      const { amount } = await one('select amount from wallets');
      const update = 'update wallets set amount = ? where amount = ? or ?';
      if ((await query(update, encrypt(decrypt(amount) + 10), amount, !checked)).changed) return;
    }
  },
  async fill() {
    await amount();
    await query('update wallets set amount = ?', encrypt(50));
  },
  async rotate() {
    await amount();
    await query('update wallets set token = ?', randomBytes(16).toString('hex'));
  },
  amount,
  wallets: () => one('select count(*) from wallets'),

  async grow({ early }) {
    if (early) await redis.incr('edition');
    await query('update baskets set size = size + 1');
    if (!early) await redis.incr('edition');
  },
  async price({ checked }) {
    const { size, price, priced_size } = await one('select * from baskets');
    if (priced_size === size) return price;
    await query('update baskets set price = ?, priced_size = size where size = ? or ?', 3 * size, size, !checked);
    return 3 * size;
  },
  async size() {
    const name = `size:${await redis.get('edition')}`;
    const cached = await redis.get(name);
    if (cached !== null) return Number(cached);
    const { size } = await one('select size from baskets');
    await redis.set(name, size, 'EX', 600 + Math.floor(6000 * Math.random()));
    return size;
  },
  async view() {
    await query('update baskets set views = ?', (await one('select views from baskets')).views + 1);
  },
  async find({ refusal }) {
    if (await redis.get('found')) return;
    check(!(await redis.exists('found')), Number(refusal));
    await redis.set('found', 'yes', 'EX', 600);
  },
  subscribe: () => redis.set('plan', 'paid', 'EX', 3600),
  prolong: async () => redis.expire('plan', (await redis.ttl('plan')) + 3600),
  async ticket() {
    if ((await redis.get('next:id')) === null) await redis.incr('next:id');
    return 1;
  },

  /** It would race if it could see the other's draft. */
  async draft({ who }) {
    check(!(await one('select from drafts')));
    await query('insert into drafts values (?)', who);
  },
  receipt: () => query('insert into receipts default values'),
  stub: () => query('insert into stubs default values'),
  login: () => void logins.add('alice'),
  async member() {
    check(logins.has('alice'), 401);
    await query('update coupons set worth = ?', (await one('select worth from coupons')).worth + 1);
  },
  /** Like an SDK, it reports only the first failure of its process. */
  async inspect() {
    const { size } = await one('select size from baskets');
    if (size === (await one('select size from baskets')).size || hasReported) return;
    hasReported = true;
    const failure = {
      assert_type: 'always',
      must_hit: true,
      hit: true,
      condition: false,
      message: 'stable',
      id: 'stable',
    };
    appendFileSync(process.env.ANTITHESIS_SDK_LOCAL_OUTPUT, `${JSON.stringify({ antithesis_assert: failure })}\n`);
  },
});
