"""Logs each call of a database driver before it is sent."""

import functools
import gc
import re

from . import contexts, log
from .code import origin


def log_calls(calls):
    shared = {}
    context = contexts.current()
    if context is not None:
        shared["context"] = context.id
    elif not contexts.Context.has_been_used:
        # The server or worker may be one that is not followed, so this may be a request's call after all.
        shared["context"] = None
    if log.wants_origins():
        shared["origin"] = origin()
    log.write(*(dict(call, **shared) for call in calls))


def observe(cls, name, describe):
    owner = next(base for base in cls.__mro__ if name in vars(base))
    original = vars(owner)[name]

    @functools.wraps(original)
    def observed(*args, **kwargs):
        try:
            log_calls(describe(*args, **kwargs))
        except Exception:
            pass  # The harness treats the statement like one of a driver without a hook.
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


PATCHES = dict.fromkeys(DRIVERS, observe_driver)
