"""Logs each call of a database driver with its origin, while the log exists. See ../calls.ts for the format."""
import os
import sys

LOG = os.environ["FAULTLINE_CALL_LOG"]
STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep
MAX_FRAMES = 4

# These send statements on behalf of their caller. Above any other library, the user's frame may be a mere middleware.
DATA_LIBRARIES = tuple(
    name + "."
    for name in """
    faultline_hook contextlib functools _collections_abc collections opentelemetry sentry_sdk ddtrace wrapt
    psycopg psycopg2 psycopg_pool asyncpg pymysql MySQLdb redis
    sqlalchemy sqlmodel flask_sqlalchemy peewee playhouse
    django.db django.shortcuts django.forms django.dispatch django.core.cache django.core.paginator django_redis
    django.utils.asyncio django.utils.functional django.contrib.auth.models django.contrib.auth.base_user
    django.contrib.contenttypes django.contrib.postgres
    rest_framework.serializers rest_framework.fields rest_framework.relations rest_framework.validators
    """.split()
)


def stack_from(frame):
    while frame is not None:
        # SQLAlchemy's asyncio layer keeps the frames of the ORM in a suspended greenlet.
        if frame.f_code.co_name == "greenlet_spawn":
            yield from stack_from(getattr(frame.f_locals.get("context"), "gr_frame", None))
        yield frame
        frame = frame.f_back


def is_library(path, module):
    # `pip install --target` puts packages among the user's files.
    if (module + ".").startswith(DATA_LIBRARIES + ("django.",)):
        return True
    return path.startswith(("<", STANDARD_LIBRARY)) or "/site-packages/" in path or "/dist-packages/" in path


def origin():
    frames = []
    for frame in stack_from(sys._getframe()):
        path, function = frame.f_code.co_filename, frame.f_code.co_name
        module = frame.f_globals.get("__name__") or "?"
        if not is_library(path, module):
            frames.append({"file": os.path.abspath(path), "line": frame.f_lineno, "function": function})
        elif frames:
            break
        elif function == "_autoflush":
            return {"why": "autoflush"}
        elif path != "<string>" and not (module + ".").startswith(DATA_LIBRARIES):
            return {"why": "library", "subject": module.split(".")[0]}
    return {"frames": frames[:MAX_FRAMES]} if frames else {"why": "detached"}


def log(calls):
    import json

    where = origin()
    lines = "".join(json.dumps(dict(call, origin=where)) + "\n" for call in calls)
    descriptor = os.open(LOG, os.O_WRONLY | os.O_APPEND)
    try:
        os.write(descriptor, lines.encode())
    finally:
        os.close(descriptor)


def observe(cls, name, describe):
    import functools
    import gc

    owner = next(base for base in cls.__mro__ if name in vars(base))
    original = vars(owner)[name]

    @functools.wraps(original)
    def observed(*args, **kwargs):
        if os.access(LOG, os.F_OK):
            try:
                log(describe(*args, **kwargs))
            except Exception:
                pass  # The statement only lacks its line.
        return original(*args, **kwargs)

    try:
        setattr(owner, name, observed)
    except TypeError:
        # psycopg2's cursor is a C type. A subclass would be visible to the application, and miss its own factories.
        # The type has just been imported, so no cache has the old method.
        gc.get_referents(vars(owner))[0][name] = observed


def text_of(value):
    return value if isinstance(value, str) else str(value, "utf-8", "replace")


def sql(text):
    return [{"parts": [text_of(text)]}]


def template(cursor, query, vars=None):
    """Leaves gaps for the values, because formatting them would run the application's adapters twice."""
    import re

    text = text_of(query.as_string(cursor) if hasattr(query, "as_string") else query)
    return [{"parts": [text] if vars is None else re.split(r"%%|%(?:\([^)]*\))?s", text)}]


def templates(cursor, query, vars_list):
    return template(cursor, query, ()) * (len(vars_list) if isinstance(vars_list, (list, tuple)) else 1)


def command(*args, **_):
    words = text_of(args[1]).split() + list(args[2:])
    values = [str(word) if type(word) in (str, int) else None for word in words[1:]]
    return [{"parts": [words[0].upper()], "values": values}]


def first_argument(self, query, *_, **__):
    return sql(query)


# By module: the class, its method, and the statements of a call.
DRIVERS = {
    "psycopg2.extensions": [("cursor", "execute", template), ("cursor", "executemany", templates)],
    "psycopg": [
        ("Cursor", "_execute_send", lambda self, query, **_: sql(query.query)),
        ("Cursor", "_send_query_prepared", lambda self, name, query, **_: sql(query.query)),
    ],
    "asyncpg.connection": [("Connection", "_execute", first_argument)],
    "asyncpg.prepared_stmt": [
        ("PreparedStatement", "_PreparedStatement__bind_execute", lambda self, *_: sql(self._query)),
    ],
    "pymysql.connections": [("Connection", "query", first_argument)],
    "MySQLdb.connections": [("Connection", "query", first_argument)],
    "redis.client": [("Redis", "execute_command", command), ("Pipeline", "execute_command", command)],
}


def observe_driver(module):
    for cls, method, describe in DRIVERS[module.__name__]:
        try:
            observe(getattr(module, cls), method, describe)
        except Exception:
            pass  # This version of the driver has other methods.


if sys.version_info >= (3, 6) and sys.implementation.name == "cpython":
    after_import(dict.fromkeys(DRIVERS, observe_driver))
