"""See system.yaml."""
import os
import re
import sys
import threading
import time
import zlib
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

host, port, directory, bug = sys.argv[1:]
path = os.path.join(directory, "records")
record_pattern = re.compile(rb"(\S+) (0|[1-9]\d*)( \w{8})?")
lock = threading.Lock()
written_at = {}


def stop(reason):
    print(reason, file=sys.stderr, flush=True)
    os._exit(1)


def encode(key, value):
    text = key + b" " + value
    return text + b"\n" if bug == "no-checksum" else b"%s %08x\n" % (text, zlib.crc32(text))


def decode(line):
    match = record_pattern.fullmatch(line)
    return match.group(1, 2) if match and encode(*match.group(1, 2)) == line + b"\n" else None


def read_records():
    with open(path, "rb") as file:
        *lines, tail = file.read().split(b"\n")
    records = [decode(line) for line in lines]
    # A whole record and one more byte is not a torn tail: its newline is damaged.
    if bug != "no-checksum" and (None in records or decode(tail[:-1])):
        stop("bad checksum")
    return [record for record in records if record]


def recover():
    try:
        records = read_records()
    except FileNotFoundError:
        records = []
    file = open(path + ".new", "wb")
    file.writelines(encode(*record) for record in records)
    file.flush()
    os.fsync(file)
    os.rename(path + ".new", path)
    os.fsync(os.open(directory, os.O_RDONLY))
    return file


def sync():
    try:
        os.fsync(log)
    except OSError:
        if bug != "ignored-sync-error":
            raise


def append(key, value):
    now = time.time_ns()
    if bug == "wall-clock" and now < written_at.get(key, 0):
        return
    written_at[key] = now
    log.write(encode(key, value))
    log.flush()
    # With this bug, the record waits for the kernel's write-back.
    if bug != "ack-before-sync":
        sync()


def execute(key, value=None):
    if value is None:
        return [found for name, found in read_records() if name == key]
    append(key, value)
    return []


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        with lock:
            try:
                body = b"[%s]" % b",".join(execute(*self.path[1:].encode().split(b"/")))
            except OSError as error:
                stop(error)
        self.send_response_only(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET


log = recover()
ThreadingHTTPServer((host, int(port)), Handler).serve_forever()
