import select
import threading
import time


def run(seconds, wait):
    start = time.monotonic()
    wait(seconds)
    print(f"{seconds}:{time.monotonic() - start}", flush=True)


waits = {
    3: lambda seconds: select.select([], [], [], seconds),
    9: threading.Event().wait,
    15: time.sleep,
}
for pair in waits.items():
    threading.Thread(target=run, args=pair).start()
time.sleep(3600)
