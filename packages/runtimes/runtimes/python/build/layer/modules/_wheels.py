"""Imports from a script's wheels. Each is unpacked when it's first used, so that its code finds its data files."""

import os
import re
import sys
import zipfile
from importlib.machinery import ModuleSpec, PathFinder

# Nothing in this folder becomes part of the result.
UNPACKED = "/tmp/.wheels"


class WheelFinder:
    def __init__(self, path: str) -> None:
        # Without a place to unpack it, Python imports from the archive.
        if not (path.endswith(".whl") and os.path.isdir("/tmp") and zipfile.is_zipfile(path)):
            raise ImportError(path)
        self.archive = zipfile.ZipFile(path)
        self.folder = UNPACKED + os.path.abspath(path).removesuffix(".whl")
        self.members = [member for member in self.archive.infolist() if not member.is_dir()]
        for member in self.members:
            if ".data/" in member.filename:
                member.filename = re.sub(r"^[^/]+\.data/(pure|plat)lib/", "", member.filename)
        self.modules = {member.filename.partition("/")[0].removesuffix(".py") for member in self.members}

    def find_spec(self, name: str, target: object = None) -> ModuleSpec | None:
        if name not in self.modules:
            return None
        if not os.path.isdir(self.folder):
            self.archive.extractall(self.folder, self.members)
        return PathFinder._path_importer_cache(self.folder).find_spec(name, target)

    def iter_modules(self, prefix: str = "") -> list[tuple[str, bool]]:
        files = {member.filename for member in self.members}
        names = sorted(name for name in self.modules if {f"{name}.py", f"{name}/__init__.py"} & files)
        return [(prefix + name, f"{name}.py" not in files) for name in names]


def install() -> list[str]:
    """Returns the entries for `sys.path`: the wheels next to the script, and those in a folder next to it."""
    sys.path_hooks.insert(0, WheelFinder)
    folders = ["/", *(entry.path for entry in os.scandir("/") if entry.is_dir())]
    # pip downloads these along with what depends on them, but only the built-in ones can run.
    skipped = ("numpy-", "pandas-")
    return [
        os.path.join(folder, name)
        for folder in folders
        for name in sorted(os.listdir(folder))
        if name.endswith(".whl") and not name.startswith(skipped)
    ]
