"""A multi-node key-value store that implements faultline's HTTP contract using only Python's standard library.

The first node keeps the data, in memory; the others forward every request to it. With `cached` they serve reads from
responses of the last 300 ms. That allows stale reads, which faultline must catch.
"""
import json
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Lock
from urllib.request import Request, urlopen

host, port, primary, role, reads = sys.argv[1:]
data, seen, lock = {}, {}, Lock()


def execute(operation, args):
    """Applies the operation atomically and returns its result."""
    with lock:
        current = data.get(args["key"])
        if operation == "read":
            return current
        if operation == "cas":
            if current != args["from"]:
                return False
            data[args["key"]] = args["to"]
            return True
        data[args["key"]] = args["value"]
        return None


def forward(path, body):
    """Returns the first node's response. Without one the outcome is unknown: 504 with an indefinite error."""
    known, at = seen.get(body, (None, 0))
    if reads == "cached" and path == "/v1/read" and time.monotonic() - at < 0.3:
        return 200, known
    try:
        with urlopen(Request(f"http://{primary}{path}", body), timeout=1) as reply:
            response = reply.read()
        seen[body] = response, time.monotonic()
        return 200, response
    except OSError as error:
        return 504, json.dumps({"ok": False, "error": {"definite": False, "text": str(error)}}).encode()


class Node(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):  # Readiness check
        self.respond(200, b"{}")

    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"]))
        if role != "keeper":
            self.respond(*forward(self.path, body))
        else:
            value = execute(self.path.removeprefix("/v1/"), json.loads(body))
            self.respond(200, json.dumps({"ok": True, "value": value}).encode())

    def respond(self, status, body):
        self.send_response(status)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


ThreadingHTTPServer((host, int(port)), Node).serve_forever()
