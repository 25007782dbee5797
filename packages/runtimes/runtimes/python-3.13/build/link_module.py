"""
Takes the command line that would link an extension module, and writes one object file instead.

Modules expect their names to be their own, and several define the same ones. So all but `PyInit_…` become local.
"""

import io
import pathlib
import subprocess
import sys

# From WebAssembly's tool conventions for linking.
SYMBOL_TABLE = 8
DATA, SECTION = 1, 3
WEAK, LOCAL, UNDEFINED, EXPORTED, EXPLICIT_NAME = 0x1, 0x2, 0x10, 0x20, 0x40


def read_number(file: io.BytesIO) -> int:
    [byte] = file.read(1)
    return byte if byte < 0x80 else byte - 0x80 + (read_number(file) << 7)


def read_name(file: io.BytesIO) -> bytes:
    return file.read(read_number(file))


def seek_section(file: io.BytesIO, wanted: int, name: bytes | None = None) -> None:
    while True:
        kind, size = read_number(file), read_number(file)
        end = file.tell() + size
        if kind == wanted and (name is None or read_name(file) == name):
            return
        file.seek(end)


def read_symbol_name(file: io.BytesIO, kind: int, flags: int) -> bytes:
    if kind == DATA:
        name = read_name(file)
        for _ in () if flags & UNDEFINED else ("segment", "offset", "size"):
            read_number(file)
        return name

    read_number(file)
    has_name = kind != SECTION and (flags & EXPLICIT_NAME or not flags & UNDEFINED)
    return read_name(file) if has_name else b""


def localize_symbols(content: bytes) -> bytes:
    file = io.BytesIO(content)
    file.seek(8)
    seek_section(file, 0, b"linking")
    assert read_number(file) == 2, "unknown version of the linking section"
    seek_section(file, SYMBOL_TABLE)

    changed = bytearray(content)
    for _ in range(read_number(file)):
        kind = read_number(file)
        position = file.tell()
        flags = read_number(file)
        name = read_symbol_name(file, kind, flags)
        if not flags & (WEAK | UNDEFINED) and not name.startswith(b"PyInit_"):
            changed[position] = changed[position] & ~EXPORTED | LOCAL
    return changed


target = pathlib.Path(sys.argv[sys.argv.index("-o") + 1])
inputs = [name for name in sys.argv if name.endswith((".o", ".a"))]
subprocess.run(["wasm-ld-19", "-mwasm64", "--relocatable", "--fatal-warnings", *inputs, "-o", target], check=True)
target.write_bytes(localize_symbols(target.read_bytes()))
