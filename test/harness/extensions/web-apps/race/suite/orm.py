"""Handlers on Django's ORM, with a new connection and a thread for each request."""
import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlparse

import django
from django.conf import settings
from django.db import connection, models, transaction

url = urlparse(os.environ["DATABASE_URL"])
login = {"NAME": url.path[1:], "USER": url.username, "PASSWORD": url.password, "HOST": url.hostname, "PORT": url.port}
settings.configure(DATABASES={"default": {"ENGINE": f"django.db.backends.{url.scheme}", **login}})
django.setup()


class Account(models.Model):
    balance = models.IntegerField()

    class Meta:
        app_label = "suite"
        db_table = "accounts"


class Order(models.Model):
    who = models.CharField(max_length=40)
    token = models.CharField(max_length=80, null=True)

    class Meta:
        app_label = "suite"
        db_table = "orders"


@transaction.atomic
def deposit(accounts):
    account = accounts.get(id=1)
    account.balance += 10
    account.save()


handlers = {
    "/save": lambda: deposit(Account.objects),
    "/locked": lambda: deposit(Account.objects.select_for_update()),
    "/create": lambda: Order.objects.get_or_create(who="alice")[0].id,
    "/unique": lambda: Order.objects.get_or_create(token="alice")[0].id,
}


class Handler(BaseHTTPRequestHandler):
    disable_nagle_algorithm = True

    def do_POST(self):
        body = json.dumps({"id": handlers[urlparse(self.path).path]()}).encode()
        connection.close()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
