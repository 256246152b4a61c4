export async function up(knex) {
  await knex.schema.createTable('shows', (table) => {
    table.increments('id');
    table.integer('seats').notNullable();
  });
  await knex.schema.createTable('bookings', (table) => {
    table.increments('id');
    table.integer('show').notNullable().references('shows.id').index();
    table.integer('seat').notNullable();
    table.integer('charge'); // null until the booking is billed
  });
}

export async function down(knex) {
  await knex.schema.dropTable('bookings').dropTable('shows');
}
