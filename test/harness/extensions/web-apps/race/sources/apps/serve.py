import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg


def connect():
    return psycopg.connect(os.environ["POSTGRES_URL"], autocommit=True)


def serve(statements):
    """Each POST runs `statements`, and then loses an update."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(204)
            self.end_headers()

        def do_POST(self):
            statements()
            with connect() as connection:
                (n,) = connection.execute("select n from counter").fetchone()
                connection.execute("update counter set n = %s", [n + 1])
            self.do_GET()

    with connect() as connection:
        connection.execute("create table if not exists notes (id text primary key, body text)")
        connection.execute("create table if not exists counter as select 1 as id, 0 as n")
    ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
