"""
What `main.c` starts. The module itself runs once, before the snapshot, and `run` runs for each job.

The other modules that adapt Python to the sandbox are those of Python 3.11's layer.
"""

import gc
import hashlib
import hmac
import io
import os
import random
import sys
import sysconfig
import time
from types import ModuleType

import _layer
import _standard_library


def adapt_dateutil(module: ModuleType) -> None:
    """Gives dateutil 3 and later the zones that `zoneinfo` has."""
    import _time_zones

    def load_zone(name: str) -> io.BytesIO:
        if data := _time_zones.read_zone(name, "tzdata"):
            return io.BytesIO(data)
        raise module.TZFileNotFound("Time zone not found: %s", zone_key=name)

    module._load_tzdata = load_zone
    module._load_tzdata_keys = lambda: _time_zones.list_zones("tzdata")


def pbkdf2_hmac(hash_name: str, password: bytes, salt: bytes, iterations: int, dklen: int | None = None) -> bytes:
    """RFC 8018, section 5.2. Python's own needs OpenSSL."""
    keyed = hmac.new(bytes(memoryview(password)), digestmod=hash_name)
    length = keyed.digest_size if dklen is None else dklen
    if iterations < 1 or length < 1:
        raise ValueError("The iterations and the key length must be greater than 0.")

    key = b""
    while len(key) < length:
        message = bytes(memoryview(salt)) + (len(key) // keyed.digest_size + 1).to_bytes(4)
        block = 0
        for _ in range(iterations):
            step = keyed.copy()
            step.update(message)
            message = step.digest()
            block ^= int.from_bytes(message)
        key += block.to_bytes(keyed.digest_size)
    return key[:length]


def set_location(module: ModuleType) -> None:
    path = f"{sys._stdlib_dir}/{module.__spec__.name.replace('.', '/')}"
    if hasattr(module, "__path__"):
        module.__path__[:] = [path]
        path += "/__init__"
    module.__file__ = f"{path}.py"


def apply_environment() -> None:
    # Files that a script writes to its home folder come back like any others.
    os.environ.setdefault("HOME", "/")
    if "TZ" in os.environ:
        time.tzset()


def run(arguments: list[str], variables: list[str]) -> int:
    """Runs the script that the first argument names, and returns its exit code."""
    os.environ.update(variable.split("=", 1) for variable in variables)
    random.seed()
    if _program.packages is not None:
        _program.packages.begin()

    return _runner.run(arguments[1:], hidden=())


# Modules ask where they are. Those that are imported from now on get the answer from Python.
sys._stdlib_dir = "<frozen library>"
for module in list(sys.modules.values()):
    if module.__spec__ is not None and module.__spec__.origin == "frozen":
        set_location(module)

# The build's settings would name its folder, and no script has a use for them.
settings = ModuleType(sysconfig._get_sysconfigdata_name())
settings.build_time_vars = {}
sys.modules[settings.__name__] = settings

hashlib.pbkdf2_hmac = pbkdf2_hmac
_standard_library.adapt_chdir()
_standard_library.adapt_locale()
_standard_library.adapt_time()
# That's all that is left for `_runner` to call.
_standard_library.adapt = apply_environment

_layer.ADAPTERS["dateutil._tzdata_impl"] = ("_entry", "adapt_dateutil")
del _layer.ADAPTERS["pandas"]
_layer.install({})

import _program
import _runner

del sys.modules["_sysconfigdata__wasi_wasm32-wasi"]
gc.collect()
