"""Logs the tasks and timers of an event loop. They inherit the context through asyncio itself."""

import sys

from .code import Start
from .contexts import Callback, current, open_work
from .patching import around

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    from .contexts import Work
    from .patching import Function

# Their functions start a task or a callback on behalf of their caller.
HELPERS = ("asyncio.base_events", "asyncio.tasks", "asyncio.taskgroups")


def close_soon(work: "Work") -> None:
    """The callbacks that are already scheduled still belong to the context."""
    events = sys.modules.get("asyncio.events")
    loop = events and events._get_running_loop()
    if loop is None:
        work.close()
    else:
        loop.call_soon(Callback(work, lambda: None))


def patch_loop(loop: type, timer_method: str, delay_of: "Callable[[Any, float], float]") -> None:
    @around(loop, "create_task")
    def _(create: "Function", self: "Any", coro: "Any", **kwargs: "Any") -> "Any":
        context = current()
        # The caller of `run_until_complete` waits for its task, and the loop may never run again.
        start = context and self.is_running() and Start(coro, HELPERS)
        if not context or not start or not start.is_own:
            return create(self, coro, **kwargs)
        end = Callback(open_work(context, "task " + start.name), lambda: None)
        task = create(self, coro, **kwargs)
        # The application's own callbacks follow this one.
        task.add_done_callback(lambda _: self.call_soon(end))
        return task

    @around(loop, timer_method)
    def _(schedule: "Function", self: "Any", *args: "Any", **kwargs: "Any") -> "Any":
        context = current()
        # The timers of `sleep` and `wait_for` belong to a task that is open anyway.
        start = context and len(args) > 1 and Start(args[1], ("asyncio.base_events",))
        if not context or not start or not start.is_own:
            return schedule(self, *args, **kwargs)
        work = open_work(context, "timer " + start.name, delay_of(self, args[0]))
        return schedule(self, args[0], Callback(work, args[1]), *args[2:], **kwargs)

    @around(loop, "call_soon_threadsafe")
    def _(schedule: "Function", self: "Any", callback: "Function", *args: "Any", **kwargs: "Any") -> "Any":
        context = current()
        start = context and Start(callback, HELPERS)
        if context and start and start.is_own:
            callback = Callback(open_work(context, "callback " + start.name), callback)
        return schedule(self, callback, *args, **kwargs)


# In asyncio, `call_later` calls `call_at`. In uvloop, it is the reverse.
PATCHES = {
    "asyncio.base_events": lambda module: patch_loop(
        module.BaseEventLoop, "call_at", lambda loop, when: when - loop.time()
    ),
    "uvloop": lambda module: patch_loop(module.Loop, "call_later", lambda loop, delay: delay),
}
