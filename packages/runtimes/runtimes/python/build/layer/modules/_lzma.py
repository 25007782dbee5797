"""What the standard library's `lzma` expects of its C module, in Python: the interpreters can't load C code."""

import operator
from collections.abc import Mapping, Sequence

import _lzma_formats as formats
from _lzma_checks import CHECK_CRC32, CHECK_CRC64, CHECK_NONE, CHECK_SHA256, Check
from _lzma_coder import LZMAError
from _lzma_formats import FILTER_DELTA, FILTER_LZMA1, FILTER_LZMA2

FORMAT_AUTO, FORMAT_XZ, FORMAT_ALONE, FORMAT_RAW = range(4)
FILTER_X86, FILTER_POWERPC, FILTER_IA64, FILTER_ARM, FILTER_ARMTHUMB, FILTER_SPARC = range(4, 10)
CHECK_ID_MAX, CHECK_UNKNOWN = 15, 16
MF_HC3, MF_HC4, MF_BT2, MF_BT3, MF_BT4 = 3, 4, 18, 19, 20
MODE_FAST, MODE_NORMAL = 1, 2
PRESET_DEFAULT, PRESET_EXTREME = 6, 1 << 31

__all__ = [name for name in dir() if name.isupper()]
__all__ += ["LZMACompressor", "LZMADecompressor", "LZMAError", "is_check_supported"]

PRESET_WINDOW_BITS = (18, 20, 21, 22, 22, 23, 23, 24, 25, 26)
LZMA_OPTIONS = {"id", "preset", "dict_size", "lc", "lp", "pb", "mode", "nice_len", "mf", "depth"}


def is_check_supported(check_id: int, /) -> bool:
    return check_id in Check.SIZES


def parse_filter(spec: Mapping) -> formats.Filter:
    if not isinstance(spec, Mapping):
        raise TypeError("Filter specifier must be a dict or dict-like object")
    if "id" not in spec:
        raise ValueError('Filter specifier must have an "id" entry')
    kind = spec["id"]
    if kind == FILTER_DELTA and spec.keys() <= {"id", "dist"}:
        formats.require_options(1 <= spec.get("dist", 1) <= 256)
        return {"dist": 1, **spec}
    if kind in (FILTER_LZMA1, FILTER_LZMA2) and spec.keys() <= LZMA_OPTIONS:
        level = operator.index(spec.get("preset", PRESET_DEFAULT)) & ~PRESET_EXTREME
        if level < 0:
            raise OverflowError("can't convert negative int to unsigned")
        formats.require_options(level <= 9)
        spec = {"dict_size": 1 << PRESET_WINDOW_BITS[level], "lc": 3, "lp": 0, "pb": 2, **spec}
        lc, lp, pb, window = (operator.index(spec[name]) for name in ("lc", "lp", "pb", "dict_size"))
        formats.require_options(min(lc, lp, pb) >= 0 and lc + lp <= 4 and pb <= 4 and 4096 <= window < 2**32)
        return spec
    if FILTER_X86 <= kind <= FILTER_SPARC and spec.keys() <= {"id", "start_offset"}:
        formats.require_filter(kind)
    raise ValueError(f"Invalid filter specifier: {spec}")


def parse_filters(specs: Sequence[Mapping]) -> list[formats.Filter]:
    if isinstance(specs, Mapping):
        raise TypeError("Filters must be a sequence")
    if len(specs) > 4:
        raise ValueError("Too many filters - liblzma supports a maximum of 4")
    filters = [parse_filter(spec) for spec in specs]
    formats.require_chain(filters)
    return filters


def _encode_filter_properties(spec: Mapping, /) -> bytes:
    return formats.encode_properties(parse_filter(spec))


def _decode_filter_properties(filter_id: int, encoded: bytes, /) -> formats.Filter:
    return formats.decode_properties(filter_id, bytes(memoryview(encoded)))


class Unpicklable:
    def __reduce__(self) -> None:
        raise TypeError(f"cannot pickle '_lzma.{type(self).__name__}' object")


class LZMACompressor(Unpicklable):
    """Keeps all data until `flush`."""

    def __init__(
        self, format: int = FORMAT_XZ, check: int = -1, preset: int | None = None, filters: Sequence | None = None
    ) -> None:
        format, check = operator.index(format), operator.index(check)
        if format != FORMAT_XZ and check not in (-1, CHECK_NONE):
            raise ValueError("Integrity checks are only supported by FORMAT_XZ")
        if preset is not None and filters is not None:
            raise ValueError("Cannot specify both preset and filter chain")
        if format not in (FORMAT_XZ, FORMAT_ALONE, FORMAT_RAW):
            raise ValueError(f"Invalid container format: {format}")
        if filters is None:
            if format == FORMAT_RAW:
                raise ValueError("Must specify filters for FORMAT_RAW")
            kind = FILTER_LZMA2 if format == FORMAT_XZ else FILTER_LZMA1
            filters = [{"id": kind, "preset": PRESET_DEFAULT if preset is None else preset}]
        self._filters = parse_filters(filters)
        if format == FORMAT_ALONE and [each["id"] for each in self._filters] != [FILTER_LZMA1]:
            raise ValueError("Invalid filter chain for FORMAT_ALONE - must be a single LZMA1 filter")
        formats.require_options(format != FORMAT_XZ or self._filters[-1]["id"] == FILTER_LZMA2)
        self._check = CHECK_CRC64 if check == -1 else check
        if not is_check_supported(self._check):
            raise LZMAError("Unsupported integrity check")
        self._format = format
        self._data: bytearray | None = bytearray()

    def compress(self, data: bytes, /) -> bytes:
        if self._data is None:
            raise ValueError("Compressor has been flushed")
        self._data += memoryview(data)
        return b""

    def flush(self) -> bytes:
        if self._data is None:
            raise ValueError("Repeated call to flush()")
        data, self._data = bytes(self._data), None
        if self._format == FORMAT_XZ:
            return formats.write_xz(data, self._filters, self._check)
        if self._format == FORMAT_ALONE:
            return formats.write_alone(data, self._filters[0])
        return bytes(formats.write_raw(data, self._filters))


class LZMADecompressor(Unpicklable):
    def __init__(self, format: int = FORMAT_AUTO, memlimit: int | None = None, filters: Sequence | None = None) -> None:
        format = operator.index(format)
        if memlimit is not None and format == FORMAT_RAW:
            raise ValueError("Cannot specify memory limit with FORMAT_RAW")
        if (format == FORMAT_RAW) != (filters is not None):
            raise ValueError("Must specify filters for FORMAT_RAW, and for no other format")
        reader = self._reader = formats.Reader(None if memlimit is None else operator.index(memlimit))
        if format in (FORMAT_ALONE, FORMAT_RAW):
            reader.check = CHECK_NONE
        readers = {FORMAT_AUTO: reader.read_any, FORMAT_XZ: reader.read_xz, FORMAT_ALONE: reader.read_alone}
        if format != FORMAT_RAW and format not in readers:
            raise ValueError(f"Invalid container format: {format}")
        self._pieces = reader.read_raw(parse_filters(filters)) if format == FORMAT_RAW else readers[format]()
        self._output = bytearray()
        self._is_complete = False
        self.eof = False
        self.needs_input = True
        self.unused_data = b""

    @property
    def check(self) -> int:
        return CHECK_UNKNOWN if self._reader.check is None else self._reader.check

    def decompress(self, data: bytes, max_length: int = -1) -> bytes:
        max_length = operator.index(max_length)
        if self.eof:
            raise EOFError("Already at end of stream")
        # A generator that has raised would now seem to have ended well.
        if self._pieces.gi_frame is None and not self._is_complete:
            raise LZMAError("Corrupt input data")
        self._reader.input += memoryview(data)
        output = self._output
        for piece in self._pieces if not 0 <= max_length < len(output) else [b""]:
            output += piece or b""
            if piece is None or 0 <= max_length < len(output):
                break
        else:
            self._is_complete = True
        result = bytes(output if max_length < 0 else output[:max_length])
        del output[: len(result)]
        self.eof = self._is_complete and not output
        self.needs_input = not self.eof and not output
        if self.eof:
            self.unused_data = bytes(self._reader.input)
        return result
