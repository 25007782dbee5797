"""Compiles the layer into the file that `start.py` reads: pack.py CPYTHON_LIB TZDATA_WHEEL TARGET"""

import marshal
import pathlib
import re
import sys
import zipfile

# Parts of the standard library that the interpreters were built without.
ADDED = ("dbm/__init__.py", "dbm/dumb.py")


def compile_module(source: bytes | str, path: str) -> tuple[str, tuple[bool, bytes]]:
    name = path.removesuffix(".py").removesuffix("/__init__").replace("/", ".")
    code = compile(source, f"<frozen library>/{path}", "exec", dont_inherit=True, optimize=2)
    return name, (path.endswith("/__init__.py"), marshal.dumps(code))


def read_zones(wheel: zipfile.ZipFile) -> str:
    """Returns the source of a module that holds the time zone database."""
    names = [*wheel.read("tzdata/zones").decode().split(), "iso3166.tab", "zone.tab"]
    version = re.search(r'IANA_VERSION = "(\w+)"', wheel.read("tzdata/__init__.py").decode())[1]
    files = {name: wheel.read(f"tzdata/zoneinfo/{name}") for name in sorted(names)}
    return f"VERSION = {version!r}\nFILES = {files}"


library, wheel, target = map(pathlib.Path, sys.argv[1:])
own = pathlib.Path(__file__).parent / "modules"
sources = {file.relative_to(own).as_posix(): file.read_bytes() for file in own.rglob("*.py")}
sources |= {path: (library / path).read_bytes() for path in ADDED}
sources["_zone_files.py"] = read_zones(zipfile.ZipFile(wheel))
target.write_bytes(marshal.dumps(dict(compile_module(sources[path], path) for path in sorted(sources))))
