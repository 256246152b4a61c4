"""Follows a context into threads, timers, thread pools and processes."""

from .code import Start
from .contexts import Callback, Context, Work, current, inside, open_work, running
from .patching import around

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import ModuleType
    from typing import Any

    from .patching import Function


def function_of(runner: "Any") -> object:
    """What a thread or a process runs."""
    return getattr(runner, "_target", None) or type(runner).run


def patch_threading(module: "ModuleType") -> None:
    def open_thread(context: "Context", thread: "Any") -> "Work | None":
        if isinstance(thread, module.Timer):
            start = Start(getattr(thread, "function", None))
            return open_work(context, "timer " + start.name, thread.interval) if start.is_own else None
        start = Start(function_of(thread))
        return open_work(context, "thread " + start.name) if start.is_own else None

    @around(module.Thread, "start")
    def _(start: "Function", self: "Any") -> "Any":
        context = current()
        if context is None or not hasattr(self, "_started") or self.ident is not None:
            return start(self)
        work = open_thread(context, self)
        # Sentry and OpenTelemetry also replace it.
        own_run = vars(self).get("run")

        def restore() -> None:
            del self.run
            if own_run is not None:
                self.run = own_run

        @around(self, "run")
        def _(run: "Function") -> "Any":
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


def patch_thread_pool(module: "ModuleType") -> None:
    """An item also runs the callbacks of its future, unlike the submitted function."""

    @around(module._WorkItem, "__init__")
    def _(initialize: "Function", self: "Any", *args: "Any", **kwargs: "Any") -> "Any":
        initialize(self, *args, **kwargs)
        context = current()
        if context is not None:
            # Python 3.14 keeps the function and its arguments in one tuple.
            function = self.task[0] if hasattr(self, "task") else getattr(self, "fn", None)
            name = Start(function, (module.__name__, "asyncio.base_events", "asyncio.threads")).name
            self.faultline = Callback(open_work(context, "pool task " + name), lambda run, *args: run(*args))

    @around(module._WorkItem, "run")
    def _(run: "Function", self: "Any", *args: "Any") -> "Any":
        with inside(None):
            return self.faultline(run, self, *args) if hasattr(self, "faultline") else run(self, *args)

    @around(module.ThreadPoolExecutor, "_adjust_thread_count")
    def _(start_thread: "Function", self: "Any") -> "Any":
        with inside(None):
            return start_thread(self)


def patch_multiprocessing(module: "ModuleType") -> None:
    """The child closes its work. The attribute holds only strings, because the process may be pickled."""

    def adopt(process: object) -> "Work | None":
        ids = vars(process).get("_faultline")
        return Work(Context(ids[0]), ids[1]) if ids else None

    def close(process: object) -> None:
        with running(adopt(process)):
            vars(process).pop("_faultline", None)

    @around(module.BaseProcess, "start")
    def _(start_process: "Function", self: "Any") -> "Any":
        context = current()
        start = context and Start(function_of(self))
        if not context or not start or not start.is_own or "_faultline" in vars(self):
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
    def _(bootstrap: "Function", self: "Any", *args: "Any", **kwargs: "Any") -> "Any":
        with inside(None), running(adopt(self)):
            return bootstrap(self, *args, **kwargs)

    def stop(send_signal: "Function", self: "Any") -> None:
        send_signal(self)
        close(self)

    around(module.BaseProcess, "terminate")(stop)
    around(module.BaseProcess, "kill")(stop)


PATCHES = {
    "threading": patch_threading,
    "concurrent.futures.thread": patch_thread_pool,
    "multiprocessing.process": patch_multiprocessing,
}
