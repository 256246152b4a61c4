# Waits for `calls.py`. Each takes seconds, and returns the result of its call or the name of the error.
import select, signal, socket, struct, time

longs = lambda *values: (ctypes.c_long * 32)(*values)
libc.syscall.restype = ctypes.c_long
timespec = lambda seconds: longs(*divmod(round(seconds * 10**9), 10**9))
timeval = lambda seconds: longs(*divmod(round(seconds * 10**6), 10**6))
once = lambda time: longs(0, 0, time[0], time[1])
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
alarms = longs(1 << signal.SIGALRM - 1)
loop = select.epoll()


def call(number, *arguments):
    result = libc.syscall(number, *(ctypes.c_long(one) if type(one) is int else one for one in arguments))
    return errno.errorcode[ctypes.get_errno()] if result < 0 else result


def on_semaphore(seconds):
    semaphore = libc.semget(0, 1, 0o600)
    result = call(SYS.semtimedop, semaphore, struct.pack('Hhh', 0, -1, 0), 1, timespec(seconds))
    libc.semctl(semaphore, 0, 0)
    return result


def on_socket(option, seconds, act):
    near, far = socket.socketpair()
    near.setsockopt(socket.SOL_SOCKET, option, bytes(timeval(seconds))[:16])
    return act(near.fileno())


def send_until_full(fd):
    while (result := call(SYS.write, fd, longs(), 256)) == 256:
        pass
    return result


def on_timerfd(seconds):
    timer = libc.timerfd_create(1, 0)
    call(SYS.timerfd_settime, timer, 0, once(timespec(seconds)), 0)
    return call(SYS.read, timer, longs(), 8)


def on_posix_timer(seconds):
    timer = ctypes.c_int()
    call(SYS.timer_create, 1, 0, ctypes.byref(timer))
    call(SYS.timer_settime, timer.value, 0, once(timespec(seconds)), 0)
    return call(SYS.rt_sigtimedwait, alarms, 0, 0, 8)


waits = {
    'nanosleep': lambda s: call(SYS.nanosleep, timespec(s), 0),
    'clock_nanosleep': lambda s: call(SYS.clock_nanosleep, 0, 0, timespec(s), 0),
    'futex': lambda s: call(SYS.futex, longs(), 128, 0, timespec(s)),
    'poll': lambda s: call(SYS.poll, 0, 0, round(s * 1000)),
    'ppoll': lambda s: call(SYS.ppoll, 0, 0, timespec(s), 0, 8),
    'select': lambda s: call(SYS.select, 0, 0, 0, 0, timeval(s)),
    'pselect': lambda s: call(SYS.pselect6, 0, 0, 0, 0, timespec(s), 0),
    'epoll_wait': lambda s: call(SYS.epoll_wait, loop.fileno(), longs(), 1, round(s * 1000)),
    'epoll_pwait': lambda s: call(SYS.epoll_pwait, loop.fileno(), longs(), 1, round(s * 1000), alarms, 8),
    'sigtimedwait': lambda s: call(SYS.rt_sigtimedwait, alarms, 0, timespec(s), 8),
    'semtimedop': on_semaphore,
    'read': lambda s: on_socket(socket.SO_RCVTIMEO, s, lambda fd: call(SYS.read, fd, longs(), 1)),
    'write': lambda s: on_socket(socket.SO_SNDTIMEO, s, send_until_full),
    'timerfd': on_timerfd,
    'timer_settime': on_posix_timer,
    'setitimer': lambda s: call(SYS.setitimer, 0, once(timeval(s)), 0) or call(SYS.rt_sigtimedwait, alarms, 0, 0, 8),
}


def timed(name, seconds):
    start = time.monotonic()
    result = waits[name](seconds)
    # The timeout of a socket counts in ticks of the kernel.
    slack = 0.02 if name in ('read', 'write') else 0
    return f'{result} early' if time.monotonic() - start < seconds - slack else result


def start_without_signals(target):
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
    thread = threading.Thread(target=target, daemon=True)
    thread.start()
    signal.pthread_sigmask(signal.SIG_SETMASK, mask)
    return thread


def in_pieces(send, receive):
    """Whether 2 MB arrive unchanged, while the other end of the transfer is slow."""
    data, received = os.urandom(2_000_000), bytearray()

    def drain():
        while len(received) < len(data) and (piece := receive(100_000)):
            received.extend(piece)
            time.sleep(0.001)

    reader = start_without_signals(drain)
    if send(data) != len(data):
        return 'short'
    reader.join()
    return received == data


def receive_all(near, far):
    def trickle():
        for byte in range(20):
            far.send(bytes([byte]))
            time.sleep(0.002)

    start_without_signals(trickle)
    return near.recv(20, socket.MSG_WAITALL) == bytes(range(20))


def all_transfers():
    source, sink = os.pipe()
    near, far = socket.socketpair()
    parts = lambda data: [data[:700_000], b'', data[700_000:]]
    return {
        in_pieces(lambda data: os.write(sink, data), lambda size: os.read(source, size)),
        in_pieces(lambda data: os.writev(sink, parts(data)), lambda size: os.read(source, size)),
        in_pieces(near.send, far.recv),
        in_pieces(lambda data: near.sendmsg(parts(data)), far.recv),
        receive_all(near, far),
    }


def waits_beside_children():
    """The results of waits, while the children of a thread that often stops for the tracer exit."""
    sink, results = os.open('/dev/null', os.O_WRONLY), set()

    def work():
        for _ in range(30):
            if ctypes.PyDLL(None).fork() == 0:
                os._exit(0)
            for _ in range(20):
                os.write(sink, b'x')

    worker = threading.Thread(target=work)
    worker.start()
    while worker.is_alive():
        results.add(waits['epoll_pwait'](0.01))
    return results


def missing_page():
    """The address of a page that nobody supplies, or None if userfaultfd(2) is not allowed."""
    global faults
    faults = call(SYS.userfaultfd, 0)
    if type(faults) is not int:
        return None
    address = call(SYS.mmap, 0, 4096, mmap.PROT_READ, mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS, -1, 0)
    call(SYS.ioctl, faults, 0xC018AA3F, longs(0xAA))  # UFFDIO_API
    call(SYS.ioctl, faults, 0xC020AA00, longs(address, 4096, 1))  # UFFDIO_REGISTER
    return address
