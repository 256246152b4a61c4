"""Runs faultline's hooks, and then the sitecustomize module that this one hides. Python 2 must be able to run it."""
import os
import sys


def run_hook(path):
    try:
        with open(path, "rb") as source:
            code = compile(source.read(), path, "exec")
        eval(code, {"__name__": "faultline_hook", "__file__": path})
    except Exception:
        pass  # The program must also start on a version that the hook does not support.


def import_hidden_module():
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
