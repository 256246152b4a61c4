"""Runs faultline's hooks, and then the sitecustomize module that this one hides. Python 2 must be able to run it."""

import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from importlib.machinery import ModuleSpec
    from types import ModuleType
    from typing import Any

    Patch = Callable[[ModuleType], None]


class PatchingLoader:
    def __init__(self, loader, patch):
        # type: (Any, Patch) -> None
        self._loader = loader
        self._patch = patch

    def __getattr__(self, name):
        # type: (str) -> Any
        return getattr(self._loader, name)

    def exec_module(self, module):
        # type: (Any) -> None
        module.__loader__ = module.__spec__.loader = self._loader
        self._loader.exec_module(module)
        try:
            self._patch(module)
        except Exception:
            pass  # This version of the module has other names.


class PatchingFinder:
    def __init__(self, patches):
        # type: (dict[str, Patch]) -> None
        self._patches = patches
        self._searching = set()  # type: set[str]

    def find_spec(self, name, path=None, target=None):
        # type: (str, object, object) -> ModuleSpec | None
        if name not in self._patches or name in self._searching:
            return None
        import importlib.util

        self._searching.add(name)
        try:
            spec = None if name in sys.modules else importlib.util.find_spec(name)
        finally:
            self._searching.discard(name)
        if spec is not None and hasattr(spec.loader, "exec_module"):
            spec.loader = PatchingLoader(spec.loader, self._patches[name])  # type: ignore[assignment]
        return spec


def after_import(patches):
    # type: (dict[str, Patch]) -> None
    """Available to hooks. Calls each function with the module of its name, once that has been imported."""
    sys.meta_path.insert(0, PatchingFinder(patches))


def run_hook(path):
    # type: (str) -> None
    try:
        with open(path, "rb") as source:
            code = compile(source.read(), path, "exec")
        eval(code, {"__name__": "faultline_hook", "__file__": path, "after_import": after_import})
    except Exception:
        pass  # The program must also start on a version that the hook does not support.


def import_hidden_module():
    # type: () -> None
    here = os.path.dirname(os.path.abspath(__file__))
    sys.path[:] = [path for path in sys.path if os.path.abspath(path) != here]
    own = sys.modules.pop(__name__)
    try:
        __import__("sitecustomize")
    except ImportError as error:
        if "sitecustomize" not in str(error):
            raise
    finally:
        sys.modules.setdefault(__name__, own)


for hook in filter(None, os.environ.get("FAULTLINE_PYTHON_HOOKS", "").split(os.pathsep)):
    run_hook(hook)
import_hidden_module()
