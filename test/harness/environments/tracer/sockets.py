"""Helpers for calls.py. Each sender takes pairs of a payload and a port, and returns the lengths that the calls report."""
import ctypes, socket, struct

libc = ctypes.CDLL(None)
udp = socket.socket(type=socket.SOCK_DGRAM)
host = '127.0.0.1'


def sendto(datagrams):
    return [udp.sendto(text.encode(), (host, port)) for text, port in datagrams]


def sendmsg(datagrams):
    return [udp.sendmsg([bytes([byte]) for byte in text.encode()], [], 0, (host, port)) for text, port in datagrams]


def sendmmsg(datagrams):
    buffers = []

    def pointer(data):
        buffers.append(ctypes.create_string_buffer(data))
        return ctypes.addressof(buffers[-1])

    def entry(text, port):
        name = struct.pack('H', socket.AF_INET) + struct.pack('!H4s8x', port, socket.inet_aton(host))
        part = struct.pack('PN', pointer(text.encode()), len(text))
        return struct.pack('PIPN32x', pointer(name), len(name), pointer(part), 1)

    batch = ctypes.create_string_buffer(b''.join(entry(*one) for one in datagrams))
    sent = 0
    while sent < len(datagrams):
        count = libc.sendmmsg(udp.fileno(), ctypes.byref(batch, 64 * sent), len(datagrams) - sent, 0)
        assert count > 0
        sent += count
    return [struct.unpack_from('I', batch, 64 * at + 56)[0] for at in range(sent)]


def greeting(host, port):
    with socket.socket(socket.AF_INET6 if ':' in host else socket.AF_INET) as tcp:
        tcp.connect((host, port))
        return tcp.recv(100).decode()


def peer_port(host, port):
    with socket.create_connection((host, port)) as tcp:
        # Closing a socket with unread data would reset the server's end.
        tcp.recv(100)
        return tcp.getpeername()[1]
