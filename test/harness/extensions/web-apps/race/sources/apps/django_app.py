import os
from urllib.parse import urlparse

import django
import redis
from django.conf import settings
from django.db import connections, models, transaction
from django.http import HttpRequest
from django.views.generic import ListView
from serve import connect, serve


def database(engine, variable):
    url = urlparse(os.environ[variable])
    login = {"USER": url.username, "PASSWORD": url.password, "HOST": url.hostname, "PORT": url.port}
    return {"ENGINE": "django.db.backends." + engine, "NAME": url.path[1:], **login}


settings.configure(DATABASES={"default": database("postgresql", "POSTGRES_URL")})
django.setup()
cache = redis.from_url(os.environ["REDIS_URL"])


class Note(models.Model):
    id = models.TextField(primary_key=True)
    body = models.TextField()

    class Meta:
        app_label = "app"
        db_table = "notes"


def statements():
    Note.objects.filter(id="@same").first()
    Note.objects.filter(id="@same").first()
    lazy = Note.objects.filter(id="@next")
    list(lazy)
    with transaction.atomic():
        Note.objects.filter(id="@here").update(body="100%")
    request = HttpRequest()
    request.method = "GET"
    ListView.as_view(queryset=Note.objects.filter(id="@none"), paginate_by=1)(request)
    connections.close_all()
    with connect() as connection:
        connection.execute("select * from notes where id = %s", ["@here"], prepare=True)
    cache.get("@here")
    pipeline = cache.pipeline().get("@here")
    pipeline.execute()


serve(statements)
