"""Adapts the modules that the interpreter imported when it was built."""

import _locale
import functools
import inspect
import locale
import logging
import os
import re
import shutil
import sys
import time
import types
import zipfile
from collections.abc import Callable
from importlib import import_module

LOCALES = ("C", "POSIX", "C.UTF-8", "C.utf8")
CATEGORIES = ("LC_CTYPE", "LC_NUMERIC", "LC_TIME", "LC_COLLATE", "LC_MONETARY", "LC_MESSAGES")


class LazyModule:
    def __init__(self, name: str) -> None:
        self.__name = name

    def __getattr__(self, name: str) -> object:
        return getattr(import_module(self.__name), name)


def adapt() -> None:
    # Files that a script writes to its home folder come back like any others.
    os.environ.setdefault("HOME", "/")
    # The interpreter has a stand-in there that isn't a module.
    settings = sys.modules["_sysconfigdata__wasi_wasm32-wasi"] = types.ModuleType("_sysconfigdata__wasi_wasm32-wasi")
    settings.build_time_vars = {}
    # `logging` looks there when it reports a bad format, and would raise instead.
    logging.__path__ = ["<frozen library>/logging"]
    adapt_chdir()
    adapt_inspect()
    adapt_locale()
    adapt_re()
    adapt_time()
    zipfile.lzma = LazyModule("lzma")
    shutil.register_archive_format("xztar", shutil._make_tarball, [("compress", "xz")], "xz'ed tar-file")
    shutil.register_unpack_format("xztar", [".tar.xz", ".txz"], shutil._unpack_tarfile, [], "xz'ed tar-file")
    shutil._LZMA_SUPPORTED = True


def adapt_chdir() -> None:
    """The C library keeps `..` in the working folder's name."""
    change = os.chdir

    def chdir(path: str | bytes | os.PathLike) -> None:
        change(path)
        change(os.path.normpath(os.getcwd()))

    os.chdir = chdir


def adapt_filecmp(filecmp: types.ModuleType) -> None:
    """All files have the same time, so any two of one size would count as equal. This makes it compare their contents."""
    get_signature = filecmp._sig
    filecmp._sig = lambda status: (*get_signature(status)[:2], object())


def adapt_inspect() -> None:
    """Signatures of built-ins were left out with their docstrings. Classes without `__init__` need that of `object`."""
    find_signature = inspect._signature_from_callable
    inspect._signature_from_callable = lambda target, **options: (
        options["sigcls"]() if target is object else find_signature(target, **options)
    )


def adapt_locale() -> None:
    """The C library accepts every locale's name, but has the rules of none."""
    set_unchecked = _locale.setlocale

    def setlocale(category: int, name: str | None = None, /) -> str:
        if name == "":
            own = [each for each in CATEGORIES if category in (locale.LC_ALL, getattr(locale, each, None))]
            names = [os.getenv("LC_ALL") or os.getenv(each) or os.getenv("LANG") or "C" for each in own]
        else:
            names = name.split(";") if isinstance(name, str) else []
        for each in names:
            if each not in LOCALES:
                raise locale.Error(f"unsupported locale setting: the sandbox has only C and C.UTF-8, not {each}")
        return set_unchecked(category, "C.UTF-8" if name == "C.utf8" else name)

    _locale.setlocale = locale._setlocale = setlocale


def adapt_re() -> None:
    """Python 3.11.2 gets possessive repeats such as `(?:ab?c)*+` wrong (gh-106052). An atomic group means the same."""
    compiler = re._compiler
    compile_parts = compiler._compile

    def compile_atomic(code: list, pattern: list, flags: int) -> None:
        parts = list(pattern)
        for index, (kind, value) in enumerate(parts):
            if kind is compiler.POSSESSIVE_REPEAT and not compiler._simple(value[2]):
                parts[index] = compiler.ATOMIC_GROUP, [(compiler.MAX_REPEAT, value)]
        compile_parts(code, parts, flags)

    compiler._compile = compile_atomic


def adapt_time() -> None:
    """The C library has no time zones, and its `strftime` returns nothing for a directive that it doesn't know."""

    def forward(module: str, name: str) -> Callable:
        # Like a built-in function, a partial doesn't become a method in a class.
        return functools.partial(
            lambda *arguments: getattr(sys.modules.get(module) or import_module(module), name)(*arguments)
        )

    for name in ("asctime", "ctime", "localtime", "mktime", "strftime", "tzset"):
        UTC_FUNCTIONS[name] = getattr(time, name, None)
        setattr(time, name, forward("_strftime" if name == "strftime" else "_local_time", name))
    logging.Formatter.converter = time.localtime
    if "TZ" in os.environ:
        time.tzset()


# The functions of `time` as the C library has them.
UTC_FUNCTIONS: dict[str, Callable] = {}
