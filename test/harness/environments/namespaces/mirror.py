"""Registers on n1. A write waits for the other nodes, until the chosen detector gives up on one."""

import contextlib
import json
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

port, node, detector, *peers = sys.argv[1:]
values = {}
lock = threading.Lock()
links = {}


def address_of(text):
    host, number = text.split(":")
    return host, int(number)


def keep_connected(peer):
    while True:
        try:
            if peer not in links or detector == "connect":
                link = socket.create_connection(address_of(peer), 0.5)
                link.settimeout(None)
                if detector == "keepalive":
                    link.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
                    for option in socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL, socket.TCP_KEEPCNT:
                        link.setsockopt(socket.IPPROTO_TCP, option, 1)
                    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 500)
                if links.setdefault(peer, link) is not link:
                    link.close()
        except OSError:
            if detector == "connect" and peer in links:
                with contextlib.suppress(KeyError, OSError):
                    links.pop(peer).shutdown(socket.SHUT_RDWR)
        time.sleep(0.1)


def replicate():
    for peer, link in list(links.items()):
        try:
            link.sendall(b"GET / HTTP/1.1\r\n\r\n")
            is_open = link.recv(4096)
        except OSError:
            is_open = False
        if not is_open:
            links.pop(peer, None)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        _, key, *value = self.path.split("/")
        if key and node != "n1":
            return self.reply(f"307 Elsewhere\r\nLocation: http://{peers[0]}{self.path}", None)
        if value:
            with lock:
                replicate()
                values[key] = int(value[0])
        return self.reply("200 OK", {"value": values.get(key), "leads": node == "n1"})

    def reply(self, head, content):
        body = json.dumps(content)
        self.wfile.write(f"HTTP/1.1 {head}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())


for other in peers[1:] if node == "n1" else []:
    threading.Thread(target=keep_connected, args=[other], daemon=True).start()
ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer.handle_error = lambda *_: None
ThreadingHTTPServer(("127.0.0.1", int(port)), Handler).serve_forever()
