"""Logs the calls of database drivers, the request or job of each, and what these have started."""

import sys

from . import contexts, drivers, log


def install(after_import):
    patches = dict(drivers.PATCHES)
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
