name: wallets
summary: prepaid wallets in Django
options:
  bug: { summary: the bug to enable, default: none, values: [none, lost-update] }
roles:
  db: { service: mysql }
  migrate:
    once: true
    dependsOn: [db]
    command: [django-admin, migrate, --run-syncdb, --pythonpath, .]
    environment: { DJANGO_SETTINGS_MODULE: wallets.settings, DATABASE_URL: '{{urls.db}}' }
  app:
    count: 2
    dependsOn: [db, migrate]
    command: [gunicorn, wallets.wsgi, --threads, '4', --bind, '{{host}}:{{clientPort}}']
    environment: { DJANGO_SETTINGS_MODULE: wallets.settings, DATABASE_URL: '{{urls.db}}', BUG: '{{options.bug}}' }
clientsUse: app
requests:
  open: { method: POST, path: /wallets, body: { deposit: 100 } }
  pay: { method: POST, path: '/wallets/{{open.body.id}}/payments', body: { amount: '{{$randomInt(1, 10)}}' }, weight: 20 }
invariants:
  a balance is the deposit minus the payments:
    sql: >-
      select w.id, deposit, balance, sum(amount) as paid from wallets_wallet w join wallets_payment on wallet_id = w.id
      group by w.id, deposit, balance having balance <> deposit - paid
