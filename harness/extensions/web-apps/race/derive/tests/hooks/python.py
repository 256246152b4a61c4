"""Reports the requests that this process serves. docs/reference/test-recording.md describes the protocol."""

import base64
import io
import json
import os
import sys
import threading
from socket import AF_UNIX, socket
from urllib.parse import quote

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable
    from types import ModuleType
    from typing import Any

    # sitecustomize.py passes it as a global variable.
    from harness.environments.processes.preload.python.sitecustomize import after_import
    from race.hooks.python.patching import Function

RECORDER = os.environ["FAULTLINE_RECORDER"]


def encoded(content: bytes) -> str:
    return base64.b64encode(content).decode()


def current_test() -> "str | None":
    name = os.environ.get("PYTEST_CURRENT_TEST", "").rsplit(" (", 1)[0]
    frame = sys._current_frames().get(threading.main_thread().ident or 0)
    while frame is not None and not name:
        if frame.f_globals.get("__name__") == "unittest.case" and frame.f_code.co_name == "run":
            name = frame.f_locals["self"].id()
        frame = frame.f_back
    return name or None


def current_context() -> object:
    """The application's hook is loaded after this one, so it wraps it, and has opened the request's context."""
    contexts = sys.modules.get("faultline_hook.contexts")
    context = contexts and contexts.current()
    return context and context.id


class Exchange:
    """Its block starts when the request may run. The block fills in the bodies, the status and the headers."""

    def __init__(
        self, method: str, path: "str | bytes", query: "str | None", headers: "Iterable[tuple[str, str]]"
    ) -> None:
        target = quote(path, safe="/:@!$&'()*+,;=") + ("?" + query if query else "")
        self.request = {"method": method, "path": target, "headers": list(headers)}
        self.body = self.content = b""
        self.status: "int | None" = None
        self.headers: "list[tuple[str, str]]" = []

    def __enter__(self) -> "Exchange":
        self.socket = socket(AF_UNIX)
        self.socket.settimeout(None)
        self.socket.connect(RECORDER)
        sender = {"test": current_test(), "worker": str(os.getpid()), "context": current_context()}
        self.send(**self.request, **sender, environment=dict(os.environ))
        return self

    def __exit__(self, *_: object) -> None:
        response = self.status and {"status": self.status, "headers": self.headers, "body": encoded(self.content)}
        with self.socket:
            self.send(body=encoded(self.body), response=response)

    def send(self, **message: object) -> None:
        self.socket.sendall(json.dumps(message, default=str).encode() + b"\n")
        self.socket.recv(1)


def wsgi_exchange(environ: "dict[str, Any]", **added: str) -> "Exchange":
    headers = {
        name.replace("HTTP_", "", 1).replace("_", "-"): value.decode("latin1") if type(value) is bytes else str(value)
        for name, value in {**environ, **added}.items()
        if name.startswith(("HTTP_", "CONTENT_"))
    }
    path = environ["PATH_INFO"].encode("latin1", "replace")
    exchange = Exchange(environ["REQUEST_METHOD"], path, environ.get("QUERY_STRING"), headers.items())
    stream, length = environ["wsgi.input"], str(environ.get("CONTENT_LENGTH"))
    if length.isdigit():
        # Django's stream refuses to read more than it has.
        exchange.body = stream.read() if hasattr(stream, "__len__") else stream.read(int(length))
        environ["wsgi.input"] = io.BytesIO(exchange.body)
    return exchange


def csrf_headers(environ: "dict[str, Any]") -> "dict[str, str]":
    """Django's client skips the check against request forgery. An equal cookie and header pass it."""
    from django.conf import settings

    name, token = settings.CSRF_COOKIE_NAME, "a" * 64
    others = [one for one in environ.get("HTTP_COOKIE", "").split("; ") if one and not one.startswith(name + "=")]
    return {"HTTP_COOKIE": "; ".join([*others, f"{name}={token}"]), settings.CSRF_HEADER_NAME: token}


def observe_django(module: "ModuleType") -> None:
    serve = module.ClientHandler.__call__

    def observed(self: "Any", environ: "dict[str, Any]") -> "Any":
        with wsgi_exchange(environ, **({} if self.enforce_csrf_checks else csrf_headers(environ))) as exchange:
            response = serve(self, environ)
            cookies = [("set-cookie", cookie.OutputString()) for cookie in response.cookies.values()]
            exchange.status, exchange.headers = response.status_code, [*response.items(), *cookies]
            exchange.content = b"" if response.streaming else response.content
            return response

    module.ClientHandler.__call__ = observed


def observe_flask(module: "ModuleType") -> None:
    serve = module.Flask.wsgi_app

    def observed(self: "Any", environ: "dict[str, Any]", start_response: "Function") -> "Any":
        def start(status: str, headers: "Iterable[tuple[str, str]]", *rest: "Any") -> "Any":
            exchange.status, exchange.headers = int(status[:3]), list(headers)
            return start_response(status, headers, *rest)

        with wsgi_exchange(environ) as exchange:
            chunks = serve(self, environ, start)
            if "Content-Length" not in dict(exchange.headers):
                return chunks  # A stream may never end.
            exchange.content = b"".join(chunks)
            getattr(chunks, "close", lambda: None)()
            return [exchange.content]

    module.Flask.wsgi_app = observed


def observe_starlette(module: "ModuleType") -> None:
    serve = module.Starlette.__call__

    def decoded(headers: "Iterable[tuple[bytes, bytes]]") -> "list[tuple[str, str]]":
        return [(name.decode("latin1"), value.decode("latin1")) for name, value in headers]

    async def observed(self: "Any", scope: "dict[str, Any]", receive: "Function", send: "Function") -> "Any":
        # A mounted application gets a request that has been reported.
        if scope["type"] != "http" or "app" in scope:
            return await serve(self, scope, receive, send)

        async def observed_receive() -> "Any":
            message = await receive()
            exchange.body += message.get("body", b"")
            return message

        async def observed_send(message: "dict[str, Any]") -> None:
            if message["type"] == "http.response.start":
                exchange.status, exchange.headers = message["status"], decoded(message.get("headers", []))
            exchange.content += message.get("body", b"")
            await send(message)

        query = scope["query_string"].decode("latin1")
        with Exchange(scope["method"], scope["path"], query, decoded(scope["headers"])) as exchange:
            await serve(self, scope, observed_receive, observed_send)

    module.Starlette.__call__ = observed


after_import(
    {"django.test.client": observe_django, "flask.app": observe_flask, "starlette.applications": observe_starlette}
)
