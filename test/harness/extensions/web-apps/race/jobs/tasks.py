"""The routes `invoice` and `twoTags` of app.mjs, with Celery or RQ."""
import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlparse

import psycopg

DATABASE_URL, REDIS_URL = os.environ["DATABASE_URL"], os.environ["REDIS_URL"]


def mail(invoice):
    with psycopg.connect(DATABASE_URL, autocommit=True) as db:
        assert db.execute("update invoices set is_mailed = true where id = %s", [invoice]).rowcount == 1


def tag(fixed):
    with psycopg.connect(DATABASE_URL) as db:
        if fixed:
            db.execute("select pg_advisory_xact_lock(1)")
        if db.execute("select id from tags").rowcount == 0:
            db.execute("insert into tags (name) values ('new')")


if os.environ["QUEUE"] == "celery":
    from celery import Celery

    app = Celery("tasks", broker=REDIS_URL)
    app.conf.broker_transport_options = json.loads(os.environ.get("TRANSPORT", "{}"))
    tasks = {job.__name__: app.task(job, name=job.__name__) for job in [mail, tag]}

    def enqueue(name, argument):
        tasks[name].delay(argument)

    def work():
        app.worker_main(["worker", "--concurrency", os.environ["SLOTS"]])

else:
    from redis import Redis
    from rq import Queue, Worker

    queue = Queue(connection=Redis.from_url(REDIS_URL))

    def enqueue(name, argument):
        queue.enqueue(f"tasks.{name}", argument)

    def work():
        Worker([queue], connection=queue.connection).work()


def invoice(fixed):
    with psycopg.connect(DATABASE_URL) as db:
        [created] = db.execute("insert into invoices default values returning id").fetchone()
        if not fixed:
            enqueue("mail", created)
    if fixed:
        enqueue("mail", created)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(204)
        self.end_headers()

    def do_POST(self):
        url = urlparse(self.path)
        fixed = "fixed" in parse_qs(url.query)
        if url.path == "/invoice":
            invoice(fixed)
        else:
            enqueue("tag", fixed)
            enqueue("tag", fixed)
        self.do_GET()


if __name__ == "__main__":
    if "PORT" in os.environ:
        ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
    else:
        work()
