"""A context is one request or one attempt of a job, with all that it starts."""

import atexit
import os
import sys
from contextlib import contextmanager
from os import getpid, urandom
from time import time

from . import log
from .patching import around

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator
    from typing import Any

    from .patching import Function

IS_SUPPORTED = sys.version_info >= (3, 7)

if IS_SUPPORTED:
    from contextvars import ContextVar

    active: "ContextVar[Context | None]" = ContextVar("faultline", default=None)

# By token: the work that has not been closed. A forked process also has that of its parent.
unfinished: "dict[str, Work]" = {}


def unique_id() -> str:
    return urandom(8).hex()


class Context:
    has_been_used = False

    def __init__(self, id: "str | None" = None, job: "str | None" = None) -> None:
        Context.has_been_used = True
        self.id = id or unique_id()
        self.job = job
        self.tokens: "set[str]" = set()
        self.request: "Work | None" = None


class Work:
    """Something after which its context may send statements."""

    def __init__(self, context: "Context", token: "str | None" = None) -> None:
        self.context = context
        self.token = token or unique_id()
        self.pid = getpid()
        context.tokens.add(self.token)
        unfinished[self.token] = self

    @property
    def is_open(self) -> bool:
        return self.token in unfinished

    def close(self) -> None:
        if self.forget() and self.pid == getpid():
            log.write({"context": self.context.id, "close": self.token})

    def forget(self) -> bool:
        """Leaves the closing to another process. Returns whether it was open."""
        self.context.tokens.discard(self.token)
        return unfinished.pop(self.token, None) is not None


def open_work(context: "Context", what: str, delay: object = None) -> "Work":
    work = Work(context)
    entry: "dict[str, object]" = {"context": context.id, "open": work.token, "what": what}
    if isinstance(delay, (int, float)) and abs(delay) < float("inf"):
        entry["dueMs"] = round((time() + delay) * 1000)
    if what == "job":
        entry["job"] = context.job
    log.write(entry)
    return work


def current() -> "Context | None":
    """
    A library's thread or task inherits the variable, but is not logged as open: it may serve this context, or run
    indefinitely. So it belongs to the context only for as long as something else keeps that open.
    """
    context = active.get() if IS_SUPPORTED else None
    return context if context is not None and context.tokens else None


@contextmanager
def inside(context: "Context | None") -> "Iterator[None]":
    outer = active.get()
    active.set(context)
    try:
        yield
    finally:
        # `reset` would fail in a coroutine that the garbage collector closes.
        if active.get() is context:
            active.set(outer)


@contextmanager
def running(work: "Work | None") -> "Iterator[None]":
    """Changes nothing if `work` is None."""
    if work is None:
        yield
        return
    try:
        with inside(work.context):
            yield
    finally:
        work.close()


class Callback:
    """Closes its work when it has run, or when it is dropped, which is how event loops and pools cancel it."""

    def __init__(self, work: "Work", function: "Function") -> None:
        self.work = work
        self.__wrapped__ = function

    def __call__(self, *args: "Any") -> "Any":
        with running(self.work):
            return self.__wrapped__(*args)

    def __repr__(self) -> str:
        return repr(self.__wrapped__)

    def __del__(self) -> None:
        self.work.close()


def has_green_threads() -> bool:
    """What gevent and eventlet spawn is not followed, so a context would seem to end too early."""
    socket = getattr(sys.modules.get("socket"), "socket", None)
    return getattr(socket, "__module__", "").startswith(("gevent.", "eventlet."))


def close_at_exit() -> None:
    def close_all() -> None:
        for work in list(unfinished.values()):
            work.close()

    atexit.register(close_all)

    # Forked workers end in this way, and take their threads with them.
    @around(os, "_exit")
    def _(exit: "Function", *args: "Any", **kwargs: "Any") -> None:
        close_all()
        exit(*args, **kwargs)
