"""Lets a script's own `statistics.py` or `queue.py` take the place of the standard library's, as it does elsewhere."""

import os
import sys
from importlib.machinery import ModuleSpec, PathFinder

# Python imports these before any script runs, so nothing can replace them.
AT_STARTUP = {"abc", "codecs", "encodings", "genericpath", "io", "os", "posixpath", "site", "stat", "zipimport"}


class OwnFinder:
    def __init__(self, names: set[str]) -> None:
        self.names = names

    def find_spec(self, name: str, path: list[str] | None = None, target: object = None) -> ModuleSpec | None:
        return PathFinder.find_spec(name, path, target) if name.partition(".")[0] in self.names else None


def prefer(script: str) -> None:
    names = {
        entry.name.removesuffix(".py")
        for entry in os.scandir(os.path.dirname(script))
        if entry.name.removesuffix(".py") in sys.stdlib_module_names
        and entry.path != script
        and (entry.name.endswith(".py") or os.path.isfile(f"{entry.path}/__init__.py"))
    }
    if names := names.difference(AT_STARTUP, sys.builtin_module_names):
        for name in [name for name in sys.modules if name.partition(".")[0] in names]:
            del sys.modules[name]
        sys.meta_path.insert(0, OwnFinder(names))
