"""Follows a context into threads, timers, thread pools and processes."""

from .code import Start
from .contexts import Callback, Context, Work, current, inside, open_work, running
from .patching import around


def function_of(runner):
    """What a thread or a process runs."""
    return getattr(runner, "_target", None) or type(runner).run


def patch_threading(module):
    def open_thread(context, thread):
        if isinstance(thread, module.Timer):
            start = Start(getattr(thread, "function", None))
            return open_work(context, "timer " + start.name, thread.interval) if start.is_own else None
        start = Start(function_of(thread))
        return open_work(context, "thread " + start.name) if start.is_own else None

    @around(module.Thread, "start")
    def _(start, self):
        context = current()
        if context is None or not hasattr(self, "_started") or self.ident is not None:
            return start(self)
        work = open_thread(context, self)
        # Sentry and OpenTelemetry also replace it.
        own_run = vars(self).get("run")

        def restore():
            del self.run
            if own_run is not None:
                self.run = own_run

        @around(self, "run")
        def _(run):
            restore()
            with inside(context), running(work):
                return run()

        try:
            return start(self)
        except RuntimeError:
            restore()
            if work is not None:
                work.close()
            raise


def patch_thread_pool(module):
    """An item also runs the callbacks of its future, unlike the submitted function."""

    @around(module._WorkItem, "__init__")
    def _(initialize, self, *args, **kwargs):
        initialize(self, *args, **kwargs)
        context = current()
        if context is not None:
            # Python 3.14 keeps the function and its arguments in one tuple.
            function = self.task[0] if hasattr(self, "task") else getattr(self, "fn", None)
            name = Start(function, (module.__name__, "asyncio.base_events", "asyncio.threads")).name
            self.faultline = Callback(open_work(context, "pool task " + name), lambda run, *args: run(*args))

    @around(module._WorkItem, "run")
    def _(run, self, *args):
        with inside(None):
            return self.faultline(run, self, *args) if hasattr(self, "faultline") else run(self, *args)

    @around(module.ThreadPoolExecutor, "_adjust_thread_count")
    def _(start_thread, self):
        with inside(None):
            return start_thread(self)


def patch_multiprocessing(module):
    """The child closes its work. The attribute holds only strings, because the process may be pickled."""

    def adopt(process):
        ids = vars(process).get("_faultline")
        return ids and Work(Context(ids[0]), ids[1])

    def close(process):
        with running(adopt(process)):
            vars(process).pop("_faultline", None)

    @around(module.BaseProcess, "start")
    def _(start_process, self):
        context = current()
        start = context and Start(function_of(self))
        if not start or not start.is_own or "_faultline" in vars(self):
            return start_process(self)
        work = open_work(context, "process " + start.name)
        work.forget()
        self._faultline = (context.id, work.token)
        try:
            return start_process(self)
        except Exception:
            close(self)
            raise

    @around(module.BaseProcess, "_bootstrap")
    def _(bootstrap, self, *args, **kwargs):
        with inside(None), running(adopt(self)):
            return bootstrap(self, *args, **kwargs)

    def stop(send_signal, self):
        send_signal(self)
        close(self)

    around(module.BaseProcess, "terminate")(stop)
    around(module.BaseProcess, "kill")(stop)


PATCHES = {
    "threading": patch_threading,
    "concurrent.futures.thread": patch_thread_pool,
    "multiprocessing.process": patch_multiprocessing,
}
