"""Compiles modules into one file, in the form that `main.c` reads: library.py TZDATA_WHEEL FOLDERS... TARGET"""

import ast
import marshal
import pathlib
import re
import struct
import sys
import zipfile

# What needs a screen, a terminal, other processes or a compiler has no use in the sandbox.
LEFT_OUT = {
    "__phello__", "_examples", "_pydecimal", "_pyinstaller", "_pyio", "antigravity", "conftest", "curses", "ensurepip",
    "idlelib", "pydoc_data", "site-packages", "test", "tests", "tkinter", "turtle", "turtledemo", "venv",
}


def compile_module(source: bytes | str, path: str) -> bytes:
    """Leaves out the docstrings, but keeps the assertions, which `-OO` wouldn't."""
    tree = ast.parse(source)
    # numpy.ma asserts what these ones say.
    for node in () if path.startswith("numpy/_core/") else ast.walk(tree):
        can_have_one = isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef, ast.AsyncFunctionDef))
        if can_have_one and ast.get_docstring(node, clean=False) is not None:
            node.body = node.body[1:] or [ast.copy_location(ast.Pass(), node.body[0])]
    return marshal.dumps(compile(tree, f"<frozen library>/{path}", "exec", dont_inherit=True))


def read_zones(wheel: zipfile.ZipFile) -> str:
    """Returns the source of a module that holds the time zone database."""
    names = [*wheel.read("tzdata/zones").decode().split(), "iso3166.tab", "zone.tab"]
    version = re.search(r'IANA_VERSION = "(\w+)"', wheel.read("tzdata/__init__.py").decode())[1]
    files = {name: wheel.read(f"tzdata/zoneinfo/{name}") for name in sorted(names)}
    return f"VERSION = {version!r}\nFILES = {files}"


wheel, *folders, target = map(pathlib.Path, sys.argv[1:])
sources = {"_zone_files.py": read_zones(zipfile.ZipFile(wheel))}
for folder in folders:
    for file in sorted(folder.rglob("*.py")):
        path = file.relative_to(folder)
        if LEFT_OUT.isdisjoint(path.with_suffix("").parts):
            # numpy records where it was built.
            sources[path.as_posix()] = file.read_bytes().replace(bytes(pathlib.Path.cwd()), b".")

with open(target, "wb") as out:
    out.write(struct.pack("<I", len(sources)))
    for path, source in sorted(sources.items()):
        name = path.removesuffix(".py").removesuffix("/__init__").replace("/", ".").encode()
        code = compile_module(source, path)
        out.write(struct.pack("<I", len(name)) + name)
        out.write(struct.pack("<II", path.endswith("/__init__.py"), len(code)) + code)
