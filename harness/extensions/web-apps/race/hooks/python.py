"""Loads the package in ./python, without adding a directory to the application's import path."""

import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    # sitecustomize.py passes it as a global variable.
    from harness.environments.processes.preload.python.sitecustomize import after_import


def load():
    # type: () -> None
    import importlib.util

    path = os.path.join(os.path.dirname(__file__), "python", "__init__.py")
    spec = importlib.util.spec_from_file_location("faultline_hook", path)
    assert spec is not None and spec.loader is not None, "a .py file has a loader"
    package = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
    # The installation of faultline is no place for caches.
    setting = sys.dont_write_bytecode
    sys.dont_write_bytecode = True
    try:
        spec.loader.exec_module(package)
        package.install(after_import)
    finally:
        sys.dont_write_bytecode = setting


if sys.version_info >= (3, 6) and sys.implementation.name == "cpython":
    if os.path.exists(os.environ["FAULTLINE_CALL_LOG"]):
        load()
