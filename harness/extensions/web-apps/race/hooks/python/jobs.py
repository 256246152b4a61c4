"""Gives each attempt of a job a context."""

from .contexts import Context, current, has_green_threads, open_work, running
from .patching import around

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import ModuleType
    from typing import Any

    from .contexts import Work
    from .patching import Function


def open_job(id: object) -> "Work | None":
    outer = current()
    if has_green_threads() or (outer is not None and outer.job == str(id)):
        return None
    return open_work(Context(job=str(id)), "job")


def patch_celery(module: "ModuleType") -> None:
    """Every pool runs a task through its tracer, which also stores the result, and sends retries and chained tasks."""

    @around(module, "build_tracer")
    def _(build: "Function", *args: "Any", **kwargs: "Any") -> "Any":
        trace = build(*args, **kwargs)

        def trace_task(uuid: str, *args: "Any", **kwargs: "Any") -> "Any":
            with running(open_job(uuid)):
                return trace(uuid, *args, **kwargs)

        return trace if kwargs.get("eager") else trace_task


def patch_rq(module: "ModuleType") -> None:
    """
    `execute_job` forks the work horse and outlives it, so the job is closed even if the horse is killed.
    `perform_job` covers the workers that replace that method.
    """

    def run(original: "Function", self: "Any", job: "Any", *args: "Any", **kwargs: "Any") -> "Any":
        with running(open_job(job.id)):
            return original(self, job, *args, **kwargs)

    for worker in {*module.Worker.__mro__, module.SimpleWorker}:
        for name in vars(worker).keys() & {"execute_job", "perform_job"}:
            around(worker, name)(run)


PATCHES = {"celery.app.trace": patch_celery, "rq.worker": patch_rq}
