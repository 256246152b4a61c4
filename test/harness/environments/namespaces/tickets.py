"""A counter in a file that all nodes share. Its lock is an abstract Unix socket, which belongs to one network."""

import contextlib
import os
import socket
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

port, directory, locking = sys.argv[1:]
shared = Path(directory).parent


@contextlib.contextmanager
def locked():
    with socket.socket(socket.AF_UNIX) as lock:
        while locking == "socket" and not lock.getsockname():
            try:
                lock.bind(f"\0{shared}")
            except OSError:
                time.sleep(0.001)
        yield


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        _, key, *deltas = self.path.split("/")
        path = shared / f"counter-{key}"
        with locked():
            total = int(path.read_text()) if path.exists() else 0
            for delta in deltas:
                time.sleep(0.01)
                total += int(delta)
                draft = shared / f"draft-{os.urandom(8).hex()}"
                draft.write_text(str(total))
                draft.replace(path)
        self.wfile.write(f"HTTP/1.0 200 OK\r\nContent-Length: {len(str(total))}\r\n\r\n{total}".encode())


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer.handle_error = lambda *_: None
ThreadingHTTPServer(("127.0.0.1", int(port)), Handler).serve_forever()
