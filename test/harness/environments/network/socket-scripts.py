"""Plays scripts of socket calls between a client and a server, and prints what each call saw.

Prints the server's port. Each line of the input is the port to dial and a script, as JSON.
"""

import json
import select
import socket
import struct
import sys

MAX_BUFFERED = 2**27


def receive(end: socket.socket, limit: int) -> str:
    count = 0
    while count < limit:
        try:
            chunk = end.recv(min(limit - count, 2**20))
        except ConnectionResetError:
            return f'{count} bytes, then a reset'
        if not chunk:
            return f'{count} bytes, then the end'
        count += len(chunk)
    return f'{count} bytes'


def fill(end: socket.socket, other: socket.socket) -> str:
    sent = 0
    while sent < MAX_BUFFERED and select.select([], [end], [], 0.1)[1]:
        sent += end.send(bytes(2**16))
    return f'blocked: {sent < MAX_BUFFERED}, complete: {receive(other, sent) == f"{sent} bytes"}'


def perform(call: str, size: int, end: socket.socket, other: socket.socket) -> str | None:
    if call == 'receive':
        return receive(end, size)
    if call == 'fill':
        return fill(end, other)
    if call == 'send':
        end.sendall(bytes(size))
    elif call == 'peek':
        end.recv(1, socket.MSG_PEEK)
    elif call == 'shutdown':
        end.shutdown(socket.SHUT_WR)
    else:
        end.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', call == 'abort', 0))
        end.close()
    return None


def play(port: int, script: list[tuple[int, str, int]]) -> list[str | None]:
    try:
        client = socket.create_connection(('127.0.0.1', port))
    except ConnectionRefusedError:
        return ['refused']
    with client, listener.accept()[0] as server:
        ends = [client, server]
        for end in ends:
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return [perform(call, size, ends[side], ends[1 - side]) for side, call, size in script]


socket.setdefaulttimeout(30)
listener = socket.create_server(('127.0.0.1', 0))
print(listener.getsockname()[1], flush=True)
for line in sys.stdin:
    print(json.dumps(play(*json.loads(line))), flush=True)
