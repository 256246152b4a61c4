"""Usage: server.py HOST PORT DIRECTORY MODE

Each addition replaces the file `sets` with a temporary file that has a random name. The modes:

    random-names            correct
    unsynced-after-restart  syncs nothing if `sets` existed at the start
    interrupted-restart     a restart sends SIGINT to its parent and itself, as a Ctrl-C does right after the fork
"""
import json
import os
import signal
import socket
import sys
import tempfile

host, port, directory, mode = sys.argv[1:]
os.chdir(directory)
is_restart = os.path.exists("sets")
if is_restart and mode == "interrupted-restart":
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    os.kill(os.getppid(), signal.SIGINT)
    os.kill(os.getpid(), signal.SIGINT)
sets = json.load(open("sets")) if is_restart else {}


def sync(descriptor):
    if not (is_restart and mode == "unsynced-after-restart"):
        os.fsync(descriptor)
    os.close(descriptor)


def add(key, value):
    sets.setdefault(key, []).append(int(value))
    descriptor, name = tempfile.mkstemp(prefix="sets.", dir=".")
    os.write(descriptor, json.dumps(sets).encode())
    sync(descriptor)
    os.rename(name, "sets")
    sync(os.open(".", os.O_RDONLY))


server = socket.create_server((host, int(port)))
while True:
    with server.accept()[0] as connection:
        try:
            method, path = connection.recv(4096).decode().split()[:2]
            arguments = path.split("/")[1:]
            body = json.dumps(add(*arguments) if method == "POST" else sets.get(arguments[0], [])).encode()
            headers = b"Content-Type: application/json\r\nConnection: close\r\nContent-Length: %d" % len(body)
            connection.sendall(b"HTTP/1.1 200 OK\r\n%s\r\n\r\n%s" % (headers, body))
        except (ValueError, ConnectionError):
            pass  # a probe of the port, or a client that has given up
