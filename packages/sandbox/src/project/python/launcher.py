"""
Runs a project as `python` would in its folder. The call at the end of this file has all of the project's code.

The requester checks each path that is missed or listed against their own disk, so the launcher's own lookups start
with QUIET. Published rules hashes cover this text.
"""

import base64
import builtins
import functools
import importlib
import io
import json
import os
import posix
import sys
import types
import zlib
from importlib.machinery import FileFinder, ModuleSpec, PathFinder

import _own_modules
import _program
import _runner

ROOT = "/project"
SITE = "/.venv/site-packages"
HOME = "/home/user"
SCRATCH = "/.quorate"
QUIET = f"{SCRATCH}/.."
ENCODED = "quorate-encoded"
# Python has these before it looks at any folder. This interpreter has many more built in.
BUILT_IN = ("atexit", "builtins", "errno", "faulthandler", "gc", "itertools", "marshal", "posix", "pwd", "sys", "time")

# The size and checksum of each file that was written or moved here. The sandbox counts both as a change.
originals: dict[str, tuple[int, int]] = {}
# The dependencies' files that aren't unpacked yet, by their top-level name.
packed: dict[str, list[dict]] = {}


def make_folder(path: str) -> None:
    if not os.path.isdir(QUIET + path):
        make_folder(os.path.dirname(path))
        os.mkdir(QUIET + path)


def list_quietly(path: str) -> list[str]:
    return os.listdir(QUIET + path) if os.path.isdir(QUIET + path) else []


def get_checksum(path: str) -> tuple[int, int]:
    checksum = 0
    with open(QUIET + path, "rb", buffering=0) as file:
        while chunk := file.read(1 << 20):
            checksum = zlib.crc32(chunk, checksum)
        return file.tell(), checksum


def unpack(file: dict) -> None:
    path, source = file["path"], file["source"]
    if isinstance(source, dict):
        content = base64.b64decode(source["base64"], validate=True)
    else:
        content = (source if isinstance(source, str) else "\n".join(source)).encode()

    make_folder(os.path.dirname(path))
    with open(QUIET + path, "wb", buffering=0) as out:
        out.write(content)
    if not file.get("isDependency"):
        originals[path] = len(content), zlib.crc32(content)


def move_in(source: str, target: str) -> None:
    """Moves a folder as a whole where it can, which leaves its files unchanged."""
    is_folder = os.path.isdir(source)
    if is_folder and os.path.isdir(QUIET + target):
        for name in os.listdir(source):
            move_in(f"{source}/{name}", f"{target}/{name}")
        return

    make_folder(os.path.dirname(target))
    os.rename(source, QUIET + target)
    if not is_folder:
        originals[target] = get_checksum(target)


def decode_name(name: str) -> str:
    stem, dot, extension = name.replace("/_", "").partition(".")
    return base64.urlsafe_b64decode(f"{stem}==").decode() + dot + extension


def mount(project: dict) -> None:
    """Moves the package's files to their places in the project, and adds its code."""
    os.remove(sys.modules["__main__"].__file__)
    sent = f"{SCRATCH}/sent"
    names = [name for name in os.listdir(QUIET) if name != SCRATCH[1:] and not name.startswith("quorate-stdin")]
    os.mkdir(sent)
    for name in names:
        os.rename(f"{QUIET}/{name}", f"{sent}/{name}")
    for folder in ("/tmp", "/dev", HOME, SITE, project["cwd"]):
        make_folder(folder)

    for name in names:
        if name != ENCODED:
            move_in(f"{sent}/{name}", f"{project['cwd']}/{name}")
    for folder, _, files in os.walk(f"{sent}/{ENCODED}"):
        for path in (f"{folder}/{name}" for name in files):
            decoded = decode_name(path.removeprefix(f"{sent}/{ENCODED}"))
            move_in(path, os.path.normpath(f"{project['cwd']}/{decoded}"))

    for folder in project["folders"]:
        make_folder(folder)
    for file in project["files"]:
        top = file["path"].removeprefix(f"{SITE}/").partition("/")[0].removesuffix(".py")
        if file.get("isDependency") and not top.endswith(".dist-info"):
            packed.setdefault(top, []).append(file)
        else:
            unpack(file)


def merge(source: str, target: str) -> None:
    """Moves what was written above the project to its namesake inside."""
    if not os.path.exists(target):
        os.rename(source, target)
    elif os.path.isdir(source) and os.path.isdir(target):
        for name in os.listdir(source):
            merge(f"{source}/{name}", f"{target}/{name}")
        os.rmdir(source)
    else:
        name = source.removeprefix(f"{QUIET}/")
        os.write(2, f"{name} is in the project, and written above it too. Run this in the folder above.\n".encode())
        posix._exit(1)


def return_files() -> None:
    """Leaves what the program wrote where the sandbox collects it."""
    for path, checksum in list(originals.items()):
        if os.path.isfile(QUIET + path) and get_checksum(path) == checksum:
            os.remove(QUIET + path)

    os.rename(QUIET + ROOT, f"{SCRATCH}/done")
    for name in os.listdir(f"{SCRATCH}/done"):
        above, inside = f"{QUIET}/{name}", f"{SCRATCH}/done/{name}"
        if os.path.exists(above):
            merge(above, f"{SCRATCH}/{name}" if name in ("dev", "tmp") else inside)
        os.rename(inside, above)


class FolderFinder(FileFinder):
    """Asks for each file by name. Python's own finder lists the folder, which wouldn't show what it misses."""

    def __init__(self, path: str) -> None:
        # An archive with a data file's name could be changed under the same rules hash.
        if path.endswith((".egg", ".pyz", ".whl", ".zip")) and os.path.isfile(path):
            raise ImportError(path)
        super().__init__(path)

    def find_spec(self, name: str, target: object = None) -> ModuleSpec | None:
        last = name.rpartition(".")[2]
        for file in packed.pop(last, ()) if self.path == SITE else ():
            unpack(file)

        base = os.path.join(self.path, last)
        for path in (f"{base}/__init__.py", f"{base}.py", f"{base}.pyc"):
            if os.path.isfile(path):
                return importlib._bootstrap_external.spec_from_file_location(name, path)
        if not os.path.isdir(QUIET + base):
            return None

        namespace = ModuleSpec(name, None)
        namespace.submodule_search_locations = [base]
        return namespace


def find_own(name: str, path: list[str] | None = None) -> ModuleSpec | None:
    """Finds a module in the project's folders that come before the standard library."""
    folders = sys.path[: sys.path.index(SITE) if SITE in sys.path else None] if path is None else path
    spec = PathFinder.find_spec(name, [folder for folder in folders if not folder.startswith(SITE)])
    return spec if spec and spec.has_location else None


class FirstFinder:
    @staticmethod
    def find_spec(name: str, path: list[str] | None = None, target: object = None) -> ModuleSpec | None:
        return (find_own(name, path) or ModuleSpec(name, KeccakLoader())) if name in KECCAK_MODULES else None

    @staticmethod
    def find_distributions(context: object) -> object:
        """Python is about to list each folder of `sys.path`, which says nothing about the program's data."""
        from importlib.metadata import FastPath

        os.path.exists(f"{SITE}/{context.name or '*'}.dist-info")
        FastPath.children = lambda path: list_quietly(os.path.abspath(path.root))
        return ()


class LastFinder:
    @staticmethod
    def find_spec(name: str, path: list[str] | None = None, target: object = None) -> ModuleSpec | None:
        if any(module.startswith(f"{name}.") for module in KECCAK_MODULES):
            return ModuleSpec(name, None, is_package=True)

        # It may be a namespace package that wasn't sent.
        for folder in sys.path if path is None else path:
            os.path.isdir(os.path.join(folder, name.rpartition(".")[2]))
        return None


def hide(function: types.FunctionType) -> functools.partial:
    """Keeps a wrapper out of tracebacks and warnings. Like a built-in function, it doesn't become a method."""
    function.__code__ = function.__code__.replace(co_filename="<frozen importlib._bootstrap launcher>")
    return functools.partial(function)


def adapt_import() -> None:
    """Much of the standard library is loaded already, so no finder would see that the project has its own module."""
    unchecked = set(sys.stdlib_module_names).difference(_own_modules.AT_STARTUP, BUILT_IN)
    own = _own_modules.OwnFinder(set())
    sys.meta_path.insert(0, own)
    import_module = builtins.__import__

    def import_own_first(name: str, globals: dict | None = None, locals: object = None, fromlist: object = (), level: int = 0) -> object:
        top = name.partition(".")[0]
        if top in unchecked and level == 0 and str((globals or {}).get("__file__")).startswith(f"{ROOT}/"):
            unchecked.remove(top)
            spec = find_own(top)
            if spec and getattr(sys.modules.get(top), "__file__", None) != spec.origin:
                own.names.add(top)
                for loaded in [each for each in sys.modules if each.partition(".")[0] == top]:
                    del sys.modules[loaded]
        return import_module(name, globals, locals, fromlist, level)

    builtins.__import__ = hide(import_own_first)


def adapt_files() -> None:
    open_file, make_directory, find_real_path = io.open, os.mkdir, os.path.realpath

    def open(file: object, mode: str = "r", *arguments: object, **options: object) -> object:
        # A file that is written again is part of the result, even if it ends up as it was.
        if "w" in mode and isinstance(file, (str, os.PathLike)):
            originals.pop(os.path.abspath(file), None)
        return open_file(file, mode, *arguments, **options)

    def mkdir(path: object, *arguments: object, **options: object) -> None:
        # Without `exist_ok`, it would fail if the project has that folder.
        caller = sys._getframe(1)
        if not options.get("dir_fd") and not caller.f_locals.get("exist_ok"):
            os.path.exists(path)
        make_directory(path, *arguments, **options)

    def realpath(path: object, *, strict: bool = False) -> object:
        # There are no links, and the original would look for every part of a path that is only written.
        return find_real_path(path, strict=True) if strict else os.path.abspath(path)

    builtins.open = io.open = hide(open)
    os.mkdir, os.path.realpath = hide(mkdir), hide(realpath)


def adapt(project: dict) -> None:
    sys.path[:] = project["searchPath"]
    sys.pycache_prefix = SCRATCH
    sys.path_hooks.insert(0, FolderFinder)
    sys.path_importer_cache.clear()
    sys.meta_path[:] = [FirstFinder, *sys.meta_path, LastFinder]
    _own_modules.prefer(f"{QUIET}{sys.path[0]}/")
    adapt_import()
    adapt_files()
    add_keccak()
    if os.environ["HOME"] == "/":
        os.environ["HOME"] = HOME

    close_files, exit_now = _runner.close_files, os._exit
    _runner.close_files = lambda objects: (close_files(objects), return_files())
    os._exit = lambda status: (return_files(), exit_now(status))


def run_entry(project: dict) -> None:
    entry = project["entry"]
    main = sys.modules["__main__"] = types.ModuleType("__main__")
    vars(main).update(__builtins__=sys.modules["builtins"], __annotations__={})
    if "module" in project:
        importlib.import_module("runpy")._run_module_as_main(project["module"])
        return

    sys.argv[0] = os.path.relpath(entry)
    vars(main).update(__file__=entry, __cached__=None)
    with open(entry, "rb") as file:
        code = compile(file.read(), entry, "exec", dont_inherit=True)
    exec(code, vars(main))


def launch(text: str) -> None:
    project = json.loads(text)
    os.mkdir(SCRATCH)
    mount(project)
    os.chdir(project["cwd"])
    adapt(project)

    try:
        run_entry(project)
    except SystemExit:
        raise
    except BaseException as error:
        while error.__traceback__ and error.__traceback__.tb_frame.f_globals is globals():
            error.__traceback__ = error.__traceback__.tb_next
        _program.trim(error)
        sys.excepthook(type(error), error, error.__traceback__)
        sys.exit(1)
