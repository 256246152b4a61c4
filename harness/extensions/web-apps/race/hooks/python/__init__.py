"""
Logs the calls of database drivers, the request or job of each, and what these have started.

Annotations are quoted, and their names are imported only for mypy: Python 3.6 could not evaluate them, and the
application must not get further modules.
"""

import sys

from . import contexts, drivers, log

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from types import ModuleType


def install(after_import: "Callable[[dict[str, Callable[[ModuleType], None]]], None]") -> None:
    patches: "dict[str, Callable[[ModuleType], None]]" = dict(drivers.PATCHES)
    if contexts.IS_SUPPORTED:
        from . import jobs, loops, requests, threads

        contexts.close_at_exit()
        for part in (requests, jobs, threads, loops):
            patches.update(part.PATCHES)
    after_import(patches)
    # A .pth file or another hook may have imported a module already.
    for name in patches.keys() & sys.modules.keys():
        patches[name](sys.modules[name])
    log.write({"hook": "python"})
