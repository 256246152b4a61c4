"""Runs the case that its argument names. A statement is a Redis command in a pipeline, which needs no server."""

import asyncio
import http.client
import multiprocessing
import os
import socket
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from wsgiref.util import setup_testing_defaults

import redis

HEADER = "x-faultline-context"
responded = threading.Event()
sent = threading.Semaphore(0)


def send(name):
    redis.Redis().pipeline().get(name)
    sent.release()


def late(name):
    responded.wait()
    send(name)


def get(port, *ids):
    """The requests share a connection if the server keeps it."""
    connection = http.client.HTTPConnection("127.0.0.1", port)
    for id in ids:
        connection.request("GET", "/", headers={HEADER: id} if id else {})
        response = connection.getresponse()
        assert response.status == 200, response.read()
        response.read()
    connection.close()


def serve(server, *ids):
    threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
    get(server.server_port, *ids)
    responded.set()
    server.shutdown()


def serve_function(function, *ids):
    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self):
            assert HEADER not in self.headers
            function()
            self.send_response(200)
            self.send_header("content-length", "0")
            self.end_headers()

    serve(ThreadingHTTPServer(("127.0.0.1", 0), Handler), *ids)


def call_wsgi(application):
    environ = {"HTTP_X_FAULTLINE_CONTEXT": "a"}
    setup_testing_defaults(environ)
    body = application(environ, lambda status, headers: None)
    list(body)
    body.close()


async def call_asgi(application):
    messages = asyncio.Queue()
    messages.put_nowait({"type": "http.request"})
    scope = {"type": "http", "method": "GET", "path": "/", "query_string": b"", "headers": [(HEADER.encode(), b"a")]}
    await application(scope, messages.get, asyncio.Queue().put)


def http_server():
    serve_function(lambda: send("view"), "a", "b", None)


def unknown_server():
    send("view")


def threads():
    def view():
        threading.Thread(target=late, args=["thread"]).start()
        threading.Timer(0.01, late, ["timer"]).start()
        cancelled = threading.Timer(3600, late, ["cancelled"])
        cancelled.start()
        cancelled.cancel()

    serve_function(view, "a")


def pool():
    executor = ThreadPoolExecutor(1, initializer=send, initargs=["initializer"])

    def view():
        executor.submit(late, "item").add_done_callback(lambda _: send("callback"))
        executor.submit(late, "cancelled").cancel()

    serve_function(view, "a", "b")
    executor.submit(send, "outside").result()


def processes():
    gate = multiprocessing.get_context("fork").Event()

    def child():
        gate.wait()
        threading.Timer(3600, send, ["never"]).start()
        send("child")
        os._exit(0)

    process = multiprocessing.get_context("fork").Process(target=child)
    serve_function(process.start, "a")
    gate.set()
    process.join()


def library_threads():
    from multiprocessing.pool import ThreadPool

    pools = []

    def view():
        pools.append(ThreadPool(1))
        pools[0].apply(send, ["during"])

    serve_function(view, "a")
    wait_until_closed()
    pools[0].apply(send, ["after"])


def flask_application():
    from flask import Flask, Response, request

    application = Flask(__name__)

    @application.route("/")
    def view():
        assert HEADER not in request.headers
        send("view")
        response = Response(send(name) or b"" for name in ["stream"])
        response.call_on_close(lambda: send("close"))
        return response

    return application


def flask():
    call_wsgi(flask_application())


def werkzeug():
    from werkzeug.serving import make_server

    serve(make_server("127.0.0.1", 0, flask_application(), threaded=True), "a")


urlpatterns = []


def configure_django(view):
    import django
    from django.conf import settings
    from django.urls import path

    settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["*"], SECRET_KEY="test")
    django.setup()
    urlpatterns.append(path("", view))


def django_view(request):
    from django.http import HttpResponse

    assert HEADER not in request.headers
    send("view")
    return HttpResponse()


def django_wsgi():
    from django.core.signals import request_finished
    from django.core.wsgi import get_wsgi_application

    configure_django(django_view)
    request_finished.connect(lambda **_: send("finished"), weak=False)
    call_wsgi(get_wsgi_application())


def django_server():
    from django.core.servers.basehttp import ThreadedWSGIServer, WSGIRequestHandler
    from django.core.wsgi import get_wsgi_application

    configure_django(django_view)
    server = ThreadedWSGIServer(("127.0.0.1", 0), WSGIRequestHandler)
    server.set_app(get_wsgi_application())
    serve(server, "a", "b")


def django_asgi():
    from django.core.asgi import get_asgi_application

    configure_django(django_view)
    asyncio.run(call_asgi(get_asgi_application()))


def django_client():
    from django.test import Client

    configure_django(django_view)
    Client().get("/", HTTP_X_FAULTLINE_CONTEXT="a")


def fastapi():
    import uvicorn
    from fastapi import BackgroundTasks, FastAPI, Request

    inner = FastAPI()
    tasks = []

    async def later():
        while not responded.is_set():
            await asyncio.sleep(0.001)
        send("task")

    @inner.get("/")
    async def view(request: Request, background: BackgroundTasks):
        assert HEADER not in request.headers
        loop = asyncio.get_running_loop()
        background.add_task(late, "background")
        tasks.append(asyncio.create_task(later()))
        tasks[-1].add_done_callback(lambda _: loop.call_later(0.01, send, "timer"))
        loop.call_later(3600, send, "cancelled").cancel()

    outer = FastAPI()
    outer.mount("/", inner)
    listener = socket.create_server(("127.0.0.1", 0))
    server = uvicorn.Server(uvicorn.Config(outer, log_level="error"))
    threading.Thread(target=server.run, args=[[listener]], daemon=True).start()
    get(listener.getsockname()[1], "a")
    responded.set()


def shared_loop():
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    loop.call_soon_threadsafe(responded.wait)

    async def later():
        send("task")

    serve_function(lambda: asyncio.run_coroutine_threadsafe(later(), loop), "a")


def celery():
    from celery import Celery
    from celery.contrib.testing.worker import start_worker

    application = Celery(broker="memory://", broker_transport_options={"polling_interval": 0.01})
    job = application.task(send)
    serve_function(lambda: job.apply(["eager"]), "a")
    sent.acquire()
    job.apply_async(["job"], task_id="7")
    with start_worker(application, perform_ping_check=False):
        sent.acquire()


def wait_until_closed():
    while True:
        with open(os.environ["FAULTLINE_CALL_LOG"]) as log:
            text = log.read()
        if text.count('"open"') == text.count('"close":'):
            return
        time.sleep(0.005)


if __name__ == "__main__":
    globals()[sys.argv[1]]()
    # The hook closes everything at exit, which would hide what stays open.
    wait_until_closed()
    send("end")
