"""Logs each call of a database driver before it is sent."""

import functools
import gc
import re

from . import contexts, log
from .code import origin

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from types import ModuleType
    from typing import Any

    Call = dict[str, object]
    Describe = Callable[..., list[Call]]


def log_calls(calls: "list[Call]") -> None:
    shared: "dict[str, object]" = {}
    context = contexts.current()
    if context is not None:
        shared["context"] = context.id
    elif not contexts.Context.has_been_used:
        # The server or worker may be one that is not followed, so this may be a request's call after all.
        shared["context"] = None
    if log.wants_origins():
        shared["origin"] = origin()
    log.write(*(dict(call, **shared) for call in calls))


def observe(cls: type, name: str, describe: "Describe") -> None:
    owner = next(base for base in cls.__mro__ if name in vars(base))
    original = vars(owner)[name]

    @functools.wraps(original)
    def observed(*args: "Any", **kwargs: "Any") -> "Any":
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


def text_of(value: "str | bytes") -> str:
    return value if isinstance(value, str) else str(value, "utf-8", "replace")


def sql(text: "str | bytes") -> "list[Call]":
    return [{"parts": [text_of(text)]}]


def template(cursor: "Any", query: "Any", vars: object = None) -> "list[Call]":
    """Leaves gaps for the values, because formatting them would run the application's adapters twice."""
    text = text_of(query.as_string(cursor) if hasattr(query, "as_string") else query)
    return [{"parts": [text] if vars is None else re.split(r"%%|%(?:\([^)]*\))?s", text)}]


def templates(cursor: "Any", query: "Any", vars_list: object) -> "list[Call]":
    return template(cursor, query, ()) * (len(vars_list) if isinstance(vars_list, (list, tuple)) else 1)


def command(*args: "Any", **_: "Any") -> "list[Call]":
    words = text_of(args[1]).split() + list(args[2:])
    values = [str(word) if type(word) in (str, int) else None for word in words[1:]]
    return [{"parts": [words[0].upper()], "values": values}]


def first_argument(self: "Any", query: "Any", *_: "Any", **__: "Any") -> "list[Call]":
    return sql(query)


# By module: the class, its method, and the statements of a call.
DRIVERS: "dict[str, list[tuple[str, str, Describe]]]" = {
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


def observe_driver(module: "ModuleType") -> None:
    for cls, method, describe in DRIVERS[module.__name__]:
        try:
            observe(getattr(module, cls), method, describe)
        except Exception:
            pass  # This version of the driver has other methods.


PATCHES = dict.fromkeys(DRIVERS, observe_driver)
