"""A small storage engine that survives a crash or a disk error at any system call.

Usage: store.py HOST PORT DIRECTORY BUG

Each key has fields with values. Every file consists of checksummed records:

    meta      the format version, written at the first start
    log-N     a segment of the log: a header, then one [key, field, value] for each write
    snapshot  the result of all segments below some number
"""
import json
import os
import socketserver
import struct
import sys
import threading
import zlib

FORMAT = {"version": 1}
WRITES_PER_SEGMENT = 40
SEGMENTS_PER_SNAPSHOT = 2
FRAME = struct.Struct(">II")  # the length and checksum of a record's payload


class Corrupt(Exception):
    pass


def encode(*records):
    payloads = [json.dumps(record).encode() for record in records]
    return b"".join(FRAME.pack(len(payload), zlib.crc32(payload)) + payload for payload in payloads)


def read_records(name):
    """Returns the intact records at the start of a file, and whether anything follows them."""
    with open(name, "rb") as file:
        rest = file.read()
    records = []
    while len(rest) >= FRAME.size:
        length, checksum = FRAME.unpack_from(rest)
        payload = rest[FRAME.size : FRAME.size + length]
        # A power loss can leave zeros, which look like an empty payload with a correct checksum.
        if length == 0 or len(payload) < length or zlib.crc32(payload) != checksum:
            break
        records.append(json.loads(payload))
        rest = rest[FRAME.size + length :]
    return records, len(rest) > 0


def read_intact(name):
    records, torn = read_records(name)
    if torn or not records:
        raise Corrupt(f"{name} is empty or damaged")
    return records


def sync(name):
    descriptor = os.open(name, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


def write_synced(name, content):
    with open(name, "wb") as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())


def rename_synced(source, target):
    os.rename(source, target)
    sync(".")


def replace(name, content):
    """After a crash, the file has either its old or its new content."""
    write_synced(f"{name}.tmp", content)
    rename_synced(f"{name}.tmp", name)


def segments():
    return sorted(int(name[4:]) for name in os.listdir() if name.startswith("log-") and name[4:].isdigit())


def apply(data, writes):
    for key, field, value in writes:
        data.setdefault(key, {})[field] = value


class Store:
    """Keeps its files in the working directory. The caller must serialize calls, and exit after an exception."""

    def __init__(self):
        if "meta" not in os.listdir():
            self.initialize()
        if read_intact("meta") != [FORMAT]:
            raise Corrupt(f"expected {FORMAT} in meta")
        self.data = {}
        if segments():
            self.recover()
        else:
            self.start_segment(0)

    @property
    def log_name(self):
        return f"log-{self.segment}"

    def initialize(self):
        replace("meta", encode(FORMAT))

    def recover(self):
        self.segment = segments()[-1]
        self.tail = self.read_tail()
        self.repair(encode(FORMAT, *self.tail))
        self.log = open(self.log_name, "ab")
        self.data = self.replay_closed_segments()
        apply(self.data, self.tail)

    def read_tail(self):
        """Only the last segment can lack its header or end in a torn record, which was never acknowledged."""
        records, _ = read_records(self.log_name)
        return records[1:]

    def repair(self, content):
        """Also rewrites an intact segment: after a failed sync, its end may exist only in the page cache."""
        replace(self.log_name, content)

    def replay_closed_segments(self):
        first, data = read_intact("snapshot")[0] if "snapshot" in os.listdir() else (0, {})
        for number in segments():
            if first <= number < self.segment:
                apply(data, read_intact(f"log-{number}")[1:])
        return data

    def start_segment(self, number):
        self.segment = number
        self.tail = []
        write_synced(self.log_name, encode(FORMAT))
        sync(".")
        self.log = open(self.log_name, "ab")

    def rotate(self):
        self.log.close()
        self.start_segment(self.segment + 1)
        if self.segment % SEGMENTS_PER_SNAPSHOT == 0:
            self.checkpoint(encode([self.segment, self.replay_closed_segments()]))

    def checkpoint(self, content):
        self.save_snapshot(content)
        self.delete_closed_segments()

    def save_snapshot(self, content):
        replace("snapshot", content)

    def delete_closed_segments(self):
        for number in segments()[:-1]:
            os.unlink(f"log-{number}")

    def append(self, record):
        for part in record[: FRAME.size], record[FRAME.size :]:
            self.log.write(part)
            self.log.flush()

    def commit(self):
        os.fsync(self.log.fileno())

    def get(self, key):
        return self.data.get(key, {})

    def put(self, key, field, value):
        if len(self.tail) >= WRITES_PER_SEGMENT:
            self.rotate()
        write = [key, field, value]
        self.append(encode(write))
        self.commit()
        self.tail.append(write)
        apply(self.data, [write])

    def cas(self, key, field, expected, value):
        matches = self.get(key).get(field) == expected
        if matches:
            self.put(key, field, value)
        return matches

    def compact(self):
        """Removes overwritten values from the last segment."""
        latest = {(key, field): value for key, field, value in self.tail}
        self.tail = [[key, field, value] for (key, field), value in latest.items()]
        self.log.close()
        self.save_compacted(encode(FORMAT, *self.tail))
        self.log = open(self.log_name, "ab")

    def save_compacted(self, content):
        replace(self.log_name, content)


def or_exit(function, **arguments):
    """After a disk error, the state of the files is unknown until recovery has read them."""
    try:
        return function(**arguments)
    except (OSError, Corrupt) as error:
        print(f"fatal: {error}", file=sys.stderr, flush=True)
        os._exit(1)


class Handler(socketserver.StreamRequestHandler):
    """Just enough HTTP for store.yaml, because http.server is slow to import."""

    def handle(self):
        while request_line := self.rfile.readline():
            method = self.server.routes[request_line.split()[1]]
            arguments = self.read_body()
            with self.server.lock:
                body = json.dumps({"result": or_exit(method, **arguments)}).encode()
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))

    def read_body(self):
        length = 0
        while header := self.rfile.readline().strip():
            name, _, value = header.partition(b":")
            if name.lower() == b"content-length":
                length = int(value)
        return json.loads(self.rfile.read(length) or "{}")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 128

    def __init__(self, address, store):
        super().__init__(address, Handler)
        self.lock = threading.Lock()
        self.routes = {b"/get": store.get, b"/put": store.put, b"/cas": store.cas, b"/compact": store.compact}


if __name__ == "__main__":
    # Otherwise bugs.py would load this file again, with a second class Corrupt.
    sys.modules["store"] = sys.modules[__name__]
    from bugs import BUGS

    host, port, directory, bug = sys.argv[1:]
    os.chdir(directory)
    Server((host, int(port)), or_exit(Store if bug == "none" else BUGS[bug])).serve_forever()
