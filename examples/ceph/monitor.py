"""Runs one Ceph monitor, and passes HTTP requests on to it through librados."""

import json
import os
import shutil
import socket
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import rados

name, directory, config, host, port = sys.argv[1:]
with open(f"{config}/members.json") as file:
    members = json.load(file)
conf = f"{config}/ceph.conf"
ceph_mon = ["ceph-mon", "--conf", conf, "--id", name]


def create_store():
    monmap = f"{config}/monmap"
    adds = [word for member, address in members.items() for word in ["--addv", member, f"[v2:{address}]"]]
    subprocess.run(["monmaptool", "--conf", conf, "--create", "--clobber", *adds, monmap], check=True)
    shutil.rmtree(f"{directory}/store", ignore_errors=True)
    subprocess.run([*ceph_mon, "--mkfs", "--monmap", monmap, "--log-file", ""], check=True)
    open(f"{directory}/created", "w").close()


def status():
    with socket.socket(socket.AF_UNIX) as admin:
        admin.connect(f"{config}/ceph-mon.{name}.asok")
        admin.sendall(b'{"prefix": "mon_status"}\0')
        reply = admin.makefile("rb")
        return reply.read(int.from_bytes(reply.read(4), "big"))


def connect():
    """Returns a client of this monitor alone, so that the history shows which monitor served a request."""
    global client
    with connecting:
        if client is None:
            rank = json.loads(status())["rank"]
            settings = {
                "mon_client_target_rank": str(rank),
                "rados_mon_op_timeout": "10",
                "log_file": "",
                "admin_socket": "",
            }
            created = rados.Rados(conffile=conf, conf=settings)
            created.connect()
            client = created
    return client


class Gateway(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        self.respond(200, status())

    def do_POST(self):
        command = self.rfile.read(int(self.headers["content-length"])).decode()
        code, output, message = connect().mon_command(command, b"")
        if code == 0:
            self.respond(200, output)
        else:
            self.respond(500, f"{code} {message}".encode())

    def respond(self, code, body):
        self.send_response(code)
        self.send_header("content-length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 512

    def handle_error(self, *_):
        print("gateway:", repr(sys.exception()), file=sys.stderr)


client = None
connecting = threading.Lock()
if not os.path.exists(f"{directory}/created"):
    create_store()
monitor = subprocess.Popen([*ceph_mon, "-d"])
threading.Thread(target=Server((host, int(port)), Gateway).serve_forever, daemon=True).start()
code = monitor.wait()
os._exit(code if code >= 0 else 128 - code)
