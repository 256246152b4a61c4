"""
Gives each HTTP request a context. A server's hook covers any framework and middleware, and a framework's hook covers
any server. The outermost one opens the context.
"""

import functools

from .contexts import Context, active, current, has_green_threads, inside, open_work, running
from .loops import close_soon
from .patching import around

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from types import ModuleType
    from typing import Any

    from .contexts import Work
    from .patching import Function

HEADER = "x-faultline-context"


def open_request(id: "str | None") -> "Work | None":
    if has_green_threads():
        return None
    context = Context(id)
    context.request = open_work(context, "request")
    return context.request


def open_unless_nested(id: "str | None") -> "Work | None":
    outer = current()
    is_nested = outer is not None and (outer.request is None or outer.request.is_open)
    return None if id is None and is_nested else open_request(id)


def take_from_environ(environ: "dict[str, str]") -> "str | None":
    return environ.pop("HTTP_X_FAULTLINE_CONTEXT", None)


def take_from_scope(scope: "dict[str, Any]") -> "str | None":
    name = HEADER.encode()
    headers = scope.get("headers", ())
    id = next((value.decode("latin1") for key, value in headers if key == name), None)
    if id is not None:
        scope["headers"] = [header for header in headers if header[0] != name]
    return id


def patch_socketserver(module: "ModuleType") -> None:
    """Subclasses such as those of wsgiref and Django replace the methods of http.server that serve one request."""

    @around(module.BaseRequestHandler, "__init__")
    def _(serve_connection: "Function", self: "Any", *args: "Any", **kwargs: "Any") -> "Any":
        if not hasattr(self, "handle_one_request") or not hasattr(self, "parse_request"):
            return serve_connection(self, *args, **kwargs)
        opened: "list[Work]" = []

        def close() -> None:
            while opened:
                opened.pop().close()
            active.set(None)

        @around(self, "parse_request")
        def _(parse: "Function") -> "Any":
            close()
            is_valid = parse()
            if is_valid:
                work = open_request(self.headers.get(HEADER))
                del self.headers[HEADER]
                if work is not None:
                    opened.append(work)
                    active.set(work.context)
            return is_valid

        @around(self, "handle_one_request")
        def _(handle: "Function") -> "Any":
            try:
                return handle()
            finally:
                close()

        outer = active.get()
        try:
            return serve_connection(self, *args, **kwargs)
        finally:
            close()
            active.set(outer)
            del self.parse_request, self.handle_one_request


def patch_gunicorn(worker: type) -> None:
    @around(worker, "handle_request")
    def _(handle: "Function", *args: "Any", **kwargs: "Any") -> "Any":
        request = next((arg for arg in args if isinstance(getattr(arg, "headers", None), list)), None)
        if request is None:
            return handle(*args, **kwargs)
        id = dict(request.headers).get(HEADER.upper())
        request.headers = [header for header in request.headers if header[0] != HEADER.upper()]
        with running(open_request(id)):
            return handle(*args, **kwargs)


class ClosableBody:
    """Stands for a body whose `close` cannot be replaced, such as a generator."""

    def __init__(self, body: "Any") -> None:
        self.body = body

    def __iter__(self) -> "Iterator[bytes]":
        return iter(self.body)

    def close(self) -> None:
        if hasattr(self.body, "close"):
            self.body.close()


def close_with_body(body: "Any", finish: "Callable[[], None]") -> "Any":
    """Servers and middleware inspect the body's type and length, so it stays the same object if possible."""
    if not hasattr(body, "__dict__") or not hasattr(body, "close"):
        if hasattr(body, "__len__"):
            finish()
            return body
        body = ClosableBody(body)

    @around(body, "close")
    def _(close: "Function") -> "Any":
        body.close = close
        try:
            return close()
        finally:
            finish()

    return body


def patch_wsgi(application: type) -> None:
    @around(application, "__call__")
    def _(call: "Function", self: "Any", environ: "dict[str, Any]", start_response: "Function") -> "Any":
        work = open_unless_nested(take_from_environ(environ))
        if work is None:
            return call(self, environ, start_response)
        outer = active.get()

        def finish() -> None:
            active.set(outer)
            work.close()

        # It stays set while the server reads the body.
        active.set(work.context)
        try:
            body = call(self, environ, start_response)
        except BaseException:
            finish()
            raise
        # A server sends a file by its own means, and may not call `close` on this object.
        wrapper = environ.get("wsgi.file_wrapper")
        if hasattr(body, "fileno") or type(body) is wrapper:
            finish()
            return body
        return close_with_body(body, finish)


def patch_test_client(owner: object, name: str) -> None:
    """A test need not close its response."""

    @around(owner, name)
    def _(call: "Function", *args: "Any", **kwargs: "Any") -> "Any":
        environ = next((arg for arg in args if isinstance(arg, dict)), {})
        with running(open_unless_nested(take_from_environ(environ))):
            return call(*args, **kwargs)


def patch_coroutine(owner: object, name: str, open_for: "Callable[..., Work | None]") -> None:
    original = getattr(owner, name)

    # Servers recognize an ASGI application by its coroutine function.
    @functools.wraps(original)
    async def replacement(*args: "Any", **kwargs: "Any") -> "Any":
        work = open_for(*args, **kwargs)
        if work is None:
            return await original(*args, **kwargs)
        try:
            with inside(work.context):
                return await original(*args, **kwargs)
        finally:
            close_soon(work)

    setattr(owner, name, replacement)


def patch_asgi(application: type) -> None:
    def open_for(self: "Any", scope: "dict[str, Any]", *_: "Any", **__: "Any") -> "Work | None":
        return open_unless_nested(take_from_scope(scope)) if scope.get("type") == "http" else None

    patch_coroutine(application, "__call__", open_for)


def patch_uvicorn(module: "ModuleType") -> None:
    # Never nested: a request may inherit the variables of the previous one on its connection.
    def open_for(self: "Any", *_: "Any", **__: "Any") -> "Work | None":
        return open_request(take_from_scope(self.scope))

    patch_coroutine(module.RequestResponseCycle, "run_asgi", open_for)


def patch_django_clients(module: "ModuleType") -> None:
    patch_test_client(module.ClientHandler, "__call__")
    if hasattr(module, "AsyncClientHandler"):
        patch_asgi(module.AsyncClientHandler)


PATCHES = {
    "socketserver": patch_socketserver,
    "gunicorn.workers.sync": lambda module: patch_gunicorn(module.SyncWorker),
    "gunicorn.workers.gthread": lambda module: patch_gunicorn(module.ThreadWorker),
    "uvicorn.protocols.http.h11_impl": patch_uvicorn,
    "uvicorn.protocols.http.httptools_impl": patch_uvicorn,
    "django.core.handlers.wsgi": lambda module: patch_wsgi(module.WSGIHandler),
    "django.core.handlers.asgi": lambda module: patch_asgi(module.ASGIHandler),
    "django.test.client": patch_django_clients,
    "flask.app": lambda module: patch_wsgi(module.Flask),
    "werkzeug.test": lambda module: patch_test_client(module, "run_wsgi_app"),
    "starlette.applications": lambda module: patch_asgi(module.Starlette),
}
