/** Correct handlers: five routes for each of the tables in its arguments. */
import { openPool } from '../../harness/extensions/web-apps/race/suite/database.mjs';
import { check, serve } from '../../harness/extensions/web-apps/race/suite/serve.mjs';

const { query, transaction } = openPool(10);
const handlers = {};
for (const table of process.argv.slice(2)) {
  await query(`create table if not exists ${table} (id serial primary key, title text, stock int)`);
  const found = async (q, id, lock = '') => {
    const [row] = await q(`select * from ${table} where id = ? ${lock}`, id);
    check(row, 404);
    return row;
  };
  Object.assign(handlers, {
    [`create/${table}`]: async () => (await query(`insert into ${table} (stock) values (2) returning id`))[0],
    [`read/${table}`]: ({ id }) => found(query, id),
    [`rename/${table}`]: async ({ id, title }) =>
      check((await query(`update ${table} set title = ? where id = ?`, title, id)).changed, 404),
    [`take/${table}`]: ({ id }) =>
      transaction(async (q) => {
        const { stock } = await found(q, id, 'for update');
        check(stock > 0);
        await q(`update ${table} set stock = ? where id = ?`, stock - 1, id);
      }),
    [`delete/${table}`]: async ({ id }) => check((await query(`delete from ${table} where id = ?`, id)).changed, 404),
  });
}
serve(handlers);
