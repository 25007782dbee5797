"""Runs a script as the `python` command does, from its first line to closing the files that it left open."""

import _io
import atexit
import contextlib
import gc
import io
import itertools
import os
import sys
import types
import zipfile
from collections.abc import Callable, Iterator

import _own_modules
import _program
import _standard_library
import _wheels

# They stay referenced, so that Python doesn't finalize them again.
finalized: list[object] = []


def run(arguments: list[str], hidden: tuple[str, ...]) -> int:
    """Returns the exit code. The script doesn't find the `hidden` files among its data."""
    for path in hidden:
        # Early engines can't change files.
        with contextlib.suppress(OSError):
            os.remove(path)
    sys.argv = arguments
    sys.path[:] = [os.path.dirname(f"/{arguments[0]}"), *_wheels.install()]
    sys.path_importer_cache.clear()
    # What was there before the script isn't searched for open files.
    gc.freeze()
    status = execute(arguments[0])
    atexit._run_exitfuncs()
    finalize(gc.get_objects())
    flush_output()
    close_files(gc.get_objects())
    return status


def execute(path: str) -> int:
    main = sys.modules["__main__"] = types.ModuleType("__main__")
    vars(main).update(__file__=f"/{path}", __builtins__=sys.modules["builtins"], __cached__=None, __annotations__={})
    try:
        _standard_library.adapt()
        _own_modules.prefer(f"/{path}")
        with open(path, "rb") as file:
            code = compile(file.read(), path, "exec", dont_inherit=True)
        exec(code, vars(main))
    except SystemExit as end:
        return _program.exit_code(end.code)
    except BaseException as error:
        _program.trim(error)
        if isinstance(error, ModuleNotFoundError):
            error.add_note(explain_missing((error.name or "").partition(".")[0]))
        sys.excepthook(type(error), error, error.__traceback__)
        return 1
    return 0


def explain_missing(name: str) -> str:
    if name in sys.stdlib_module_names:
        return "This part of the standard library isn't available in the sandbox, and no wheel can add it."
    if name in ("numpy", "pandas") and _program.packages is None:
        return f"{name} is only loaded for scripts that name it. Add `import {name}` to your script."
    return _program.MISSING_MODULE


def flush_output() -> None:
    for name in ("__stdout__", "__stderr__", "stdout", "stderr"):
        with contextlib.suppress(AttributeError, ValueError):
            getattr(sys, name).flush()
    # A script may have put anything with a `write` in their place.
    for name in ("stdout", "stderr"):
        if not hasattr(getattr(sys, name), "closed"):
            setattr(sys, name, io.StringIO())


def select(objects: list[object], is_wanted: Callable[[type], bool]) -> Iterator[object]:
    kinds = set(filter(is_wanted, set(map(type, objects))))
    return itertools.compress(objects, map(kinds.__contains__, map(type, objects))) if kinds else iter(())


def finalize(objects: list[object]) -> None:
    """Calls the `__del__` methods of the script and its modules."""

    def has_own_finalizer(kind: type) -> bool:
        method = next((vars(base)["__del__"] for base in kind.__mro__ if "__del__" in vars(base)), None)
        return isinstance(method, types.FunctionType) and not method.__code__.co_filename.startswith("<frozen ")

    finalized.extend(select(objects, has_own_finalizer))
    for each in finalized:
        try:
            each.__del__()
        except Exception as error:
            print(f"Exception ignored in {type(each).__name__}.__del__: {error!r}", file=sys.__stderr__)


def close_files(objects: list[object]) -> None:
    optional = (("shelve", "Shelf"), ("dbm.dumb", "_Database"))
    stores = [kind for module, name in optional if (kind := getattr(sys.modules.get(module), name, None))]
    # In the order in which they pass on what they hold.
    order = (*stores, _io._TextIOBase, zipfile.ZipFile, _io._BufferedIOBase)

    def rank(file: object) -> tuple[list[bool], bool]:
        return [not isinstance(file, kind) for kind in order], type(file).__module__ == "_io"

    for file in sorted(select(objects, lambda kind: any(map(kind.__mro__.__contains__, order))), key=rank):
        with contextlib.suppress(AttributeError, BufferError, ValueError):
            file.close()
