"""Appends to the log that harness/extensions/web-apps/race/attribution reads."""

import os
from json import dumps

# Imported by name, because the application's tests, gevent and eventlet may replace them later.
from os import access, close
from os import open as open_file
from os import write as write_bytes

PATH = os.environ["FAULTLINE_CALL_LOG"]


def write(*entries: "dict[str, object]") -> None:
    """Takes no lock and keeps no descriptor, so it is safe in a finalizer, after a fork, and in a daemon."""
    lines = "".join(dumps(entry) + "\n" for entry in entries)
    try:
        descriptor = open_file(PATH, os.O_WRONLY | os.O_APPEND)
        try:
            write_bytes(descriptor, lines.encode())
        finally:
            close(descriptor)
    except OSError:
        pass  # The session has ended.


def wants_origins() -> bool:
    return access(PATH + ".lines", os.F_OK)
