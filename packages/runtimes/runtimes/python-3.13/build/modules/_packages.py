"""Imports numpy and pandas before the snapshot, so that scripts find them in memory."""

import sys
import types
import warnings

import _time_zones

# numpy does without ctypes, but would take the stand-in for the real one.
sys.modules["ctypes"] = None
import numpy
import numpy.ctypeslib
import numpy.random

del sys.modules["ctypes"]
import ctypes


def convert_ctype(kind: type) -> numpy.dtype:
    """Without this, numpy would read any of the stand-in's types as `object`."""
    if not issubclass(kind, ctypes._SimpleCData):
        raise NotImplementedError(ctypes._UNAVAILABLE)
    return numpy.dtype(kind._type_)


ctypes._Type.__numpy_dtype__ = property(convert_ctype)


class mmap:
    """pandas asks whether a file is one."""

    def __init__(self, *arguments: object, **options: object) -> None:
        raise OSError("The sandbox can't map a file into memory.")


sys.modules["mmap"] = types.ModuleType("mmap")
vars(sys.modules["mmap"]).update(mmap=mmap, ACCESS_READ=1)
import pandas
import pandas.io.excel._openpyxl

del sys.modules["mmap"]

# A script can bring newer rules as a wheel.
_time_zones.find_database.cache_clear()
_time_zones.list_zones.cache_clear()

make_error_state = numpy._core._ufunc_config._make_extobj


def make_error_state_and_warn(**settings: object) -> object:
    """WebAssembly's arithmetic sets no status flags, so a script that relies on them is told."""
    is_strict = "raise" in settings.values() or "call" in settings.values()
    if is_strict and not sys._getframe(2).f_code.co_filename.startswith("<frozen "):
        message = "In the sandbox, float arithmetic gives inf or nan without raising. Check results with numpy.isfinite."
        warnings.warn(message, RuntimeWarning, stacklevel=3)
    return make_error_state(**settings)


numpy._core._ufunc_config._make_extobj = make_error_state_and_warn


def begin() -> None:
    """Sets what belongs to one run."""
    numpy.random.seed()
