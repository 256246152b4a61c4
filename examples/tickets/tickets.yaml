name: tickets
summary: seat booking
options:
  bug: { summary: the bug to enable, default: none, values: [none, check-then-act] }
roles:
  db: { service: postgres }
  migrate:
    once: true
    dependsOn: [db]
    command: [npx, knex, 'migrate:latest']
    environment: { DATABASE_URL: '{{urls.db}}' }
  app:
    count: 2
    dependsOn: [db, migrate]
    command: [npm, start]
    environment: { PORT: '{{clientPort}}', DATABASE_URL: '{{urls.db}}', BUG: '{{options.bug}}' }
clientsUse: app
requests:
  show: { method: POST, path: /shows, body: { seats: 4 } }
  book: { method: POST, path: '/shows/{{show.body.id}}/seats/{{$randomInt(1, 4)}}', weight: 8 }
invariants:
  no seat is sold twice: { sql: 'select show, seat from bookings group by show, seat having count(*) > 1' }
  every booking is charged: { sql: 'select id from bookings where charge is null', within: 10s }
races:
  same-seat:
    setup:
      - { name: show, method: POST, path: /shows, body: { seats: 4 } }
    concurrent:
      - { client: alice, method: POST, path: '/shows/{{show.body.id}}/seats/1' }
      - { client: bob, method: POST, path: '/shows/{{show.body.id}}/seats/1' }
  retried-show:
    concurrent:
      - { method: POST, path: /shows, body: { seats: 4 }, retries: 1 }
      - { method: POST, path: /shows, body: { seats: 8 } }
