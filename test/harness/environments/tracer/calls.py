import ctypes, errno, mmap, os, sys, threading, types

libc = ctypes.CDLL(None, use_errno=True)
# The arguments are NAME=NUMBER for each system call.
SYS = types.SimpleNamespace(**{name: int(number) for name, number in (word.split('=') for word in sys.argv[1:])})


def file(path, flags=0):
    return os.open(path, os.O_RDWR | os.O_CREAT | flags, 0o644)


def sync(path):
    os.fsync(os.open(path, os.O_RDONLY))


def append_forever(letter, acknowledged):
    log = file('log', os.O_APPEND)
    while True:
        os.write(log, letter * 7)
        os.fdatasync(log)
        os.write(acknowledged, letter)


for line in sys.stdin:
    result = 'ok'
    try:
        exec(line)
    except OSError as error:
        result = errno.errorcode[error.errno]
    except ValueError:  # as when it maps an empty file
        result = 'ValueError'
    print(result)
