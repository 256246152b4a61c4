"""Tells the application's code from that of libraries."""

import functools
import os
import sys
from types import CoroutineType, FunctionType, MethodType

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator
    from types import CodeType, FrameType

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


def stack_from(frame: "FrameType | None") -> "Iterator[FrameType]":
    while frame is not None:
        # SQLAlchemy's asyncio layer keeps the frames of the ORM in a suspended greenlet.
        if frame.f_code.co_name == "greenlet_spawn":
            yield from stack_from(getattr(frame.f_locals.get("context"), "gr_frame", None))
        yield frame
        frame = frame.f_back


def is_library(path: str, module: str) -> bool:
    # `pip install --target` puts packages among the user's files.
    if (module + ".").startswith(DATA_LIBRARIES + ("django.",)):
        return True
    return path.startswith(("<", STANDARD_LIBRARY)) or "/site-packages/" in path or "/dist-packages/" in path


def origin() -> "dict[str, object]":
    frames = []
    for frame in stack_from(sys._getframe()):
        path, function = frame.f_code.co_filename, frame.f_code.co_name
        module = module_of(frame)
        if not is_library(path, module):
            frames.append({"file": os.path.abspath(path), "line": frame.f_lineno, "function": function})
        elif frames:
            break
        elif function == "_autoflush":
            return {"why": "autoflush"}
        elif path != "<string>" and not (module + ".").startswith(DATA_LIBRARIES):
            return {"why": "library", "subject": module.split(".")[0]}
    return {"frames": frames[:MAX_FRAMES]} if frames else {"why": "detached"}


def module_of(frame: "FrameType") -> str:
    return frame.f_globals.get("__name__") or "?"


def definition_of(function: object) -> "tuple[CodeType, str] | None":
    """The code and the module of a function or a coroutine, or None if it is not written in Python."""
    while isinstance(function, (functools.partial, MethodType)):
        function = function.func if isinstance(function, functools.partial) else function.__func__
    if isinstance(function, FunctionType):
        return function.__code__, function.__globals__.get("__name__") or "?"
    if isinstance(function, CoroutineType) and function.cr_frame is not None:
        return function.cr_code, module_of(function.cr_frame)
    return None


class Start:
    """
    Describes the call that is starting `function` in the background. It is the application's own if the application
    has made the call or has written the function. Anything else may be the maintenance of a library, which never ends.
    """

    def __init__(self, function: object, helpers: "tuple[str, ...]" = ()) -> None:
        caller = sys._getframe()
        while caller.f_back is not None and (module_of(caller) in helpers or module_of(caller).startswith(__package__)):
            caller = caller.f_back
        lines = [(caller.f_code.co_filename, module_of(caller), caller.f_lineno)]
        definition = definition_of(function)
        if definition is not None:
            code, module = definition
            lines.append((code.co_filename, module, code.co_firstlineno))
        own = [f"at {os.path.basename(path)}:{line}" for path, module, line in lines if not is_library(path, module)]
        self.is_own = bool(own)
        name = type(function).__name__ if definition is None else definition[0].co_name
        self.name = " ".join([name, *own[:1]])
