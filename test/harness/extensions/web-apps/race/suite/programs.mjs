/** Runs the SQL program in a request's query. See `random-programs.ts`. */
import { isPostgres, openPool } from './database.mjs';
import { check, serve } from './serve.mjs';

const { query, transaction } = openPool(4);
const serial = isPostgres ? 'serial' : 'int auto_increment';
const schema = [
  'create table teams (id int primary key, name varchar(20) unique, score int, size int)',
  `create table members (id ${serial} primary key, team int, name varchar(20), points int, unique (team, name),
    foreign key (team) references teams (id) on delete cascade on update cascade)`,
  `create table notes (id ${serial} primary key, team int, amount int)`,
  'create table badges (id int primary key, team int, foreign key (team) references teams (id))',
  "insert into teams values (1, 'bee', 10, 1), (2, 'dog', 20, 1)",
  "insert into members (team, name, points) values (1, 'bee', 1), (2, 'cat', 2)",
];
await query('select 1 from teams').catch(async () => {
  for (const statement of schema) await query(statement);
});

/** `seen` sums up the replies so far, so that later writes depend on them. */
async function run(steps, query) {
  const replies = [];
  let seen = 0;
  for (const { text, values, stops } of steps) {
    const rows = await query(text.replace('SEEN', seen % 1000), ...values);
    const reply = /^select/.test(text) ? rows.map(({ id: _, ...row }) => row) : rows.changed;
    replies.push(reply);
    for (const digits of JSON.stringify(reply).match(/\d+/g) ?? []) seen = 3 * seen + Number(digits) + 1;
    check(!stops || seen % 2 === 0);
  }
  return replies;
}

function handle({ program }) {
  const { steps, level } = JSON.parse(program);
  return transaction((query) => run(steps, query), level);
}

serve({ first: handle, second: handle });
