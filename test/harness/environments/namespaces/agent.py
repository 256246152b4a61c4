"""A node that executes the Python code of each connection, and replies with `result`, or with the name of an error."""

import errno
import hashlib
import json
import random
import socket
import socketserver
import sys
import threading

host, port = sys.argv[1], int(sys.argv[2])


def outcome(action):
    try:
        return action()
    except OSError as error:
        return errno.errorcode.get(error.errno, "timeout")


def listen(at=0):
    return socket.create_server((host, at))


def echo_server(at=0):
    def echo(connection):
        while data := outcome(lambda: connection.recv(65536)):
            if isinstance(data, str):
                return
            connection.sendall(data)

    def serve():
        while True:
            threading.Thread(target=echo, args=[server.accept()[0]], daemon=True).start()

    server = listen(at)
    threading.Thread(target=serve, daemon=True).start()
    return server.getsockname()[1]


def dial(to, seconds=30, address=host):
    return socket.create_connection((address, to), seconds)


def echoes(connection, size):
    """Whether seeded random bytes come back intact."""
    data = random.Random(size).randbytes(size)
    threading.Thread(target=connection.sendall, args=[data], daemon=True).start()
    with connection.makefile("rb") as reader:
        return hashlib.sha256(reader.read(size)).digest() == hashlib.sha256(data).digest()


def udp(at=0, group=None):
    own = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    own.bind(("" if group else host, at))
    if group:
        own.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton(group) + bytes(4))
    return own


def receive_until(own, last):
    """The datagrams before `last`."""
    own.settimeout(30)
    return list(iter(lambda: own.recv(65536).decode(), last))


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        code = self.rfile.read().decode()
        error = outcome(lambda: exec(code, globals()))
        self.wfile.write(json.dumps(error or globals().pop("result", None)).encode())


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.handle_error = lambda *_: None
socketserver.ThreadingTCPServer((host, port), Handler).serve_forever()
