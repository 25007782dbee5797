"""Reads and writes .xz, .lzma and raw LZMA streams."""

import itertools
import math
import struct
import zlib
from collections.abc import Generator

from _lzma_checks import CHECK_NONE, Check
from _lzma_coder import Decoder, Encoder, LZMAError, Model, require

FILTER_LZMA1, FILTER_LZMA2, FILTER_DELTA = 0x4000000000000001, 0x21, 3
XZ_MAGIC = b"\xfd7zXZ\0"
UNKNOWN_SIZE = 2**64 - 1
PIECE_BYTES = 2**16
# The dictionary sizes that LZMA2 can name.
WINDOWS = [*((2 | code & 1) << code // 2 + 11 for code in range(40)), 2**32 - 1]

Filter = dict[str, int]
# Yields what it has decompressed, or None when it needs more input.
Reading = Generator[bytes | None, None, object]


def require_options(are_valid: object) -> None:
    if not are_valid:
        raise LZMAError("Invalid or unsupported options")


def require_format(is_known: object) -> None:
    if not is_known:
        raise LZMAError("Input format not supported by decoder")


def require_chain(filters: list[Filter]) -> None:
    *first, last = [each["id"] for each in filters] or [None]
    require_options(last in (FILTER_LZMA1, FILTER_LZMA2) and not {FILTER_LZMA1, FILTER_LZMA2} & {*first})


def encode_properties(spec: Filter) -> bytes:
    if spec["id"] == FILTER_DELTA:
        return bytes([spec["dist"] - 1])
    if spec["id"] == FILTER_LZMA2:
        return bytes([next(code for code, size in enumerate(WINDOWS) if size >= spec["dict_size"])])
    return struct.pack("<BI", (spec["pb"] * 5 + spec["lp"]) * 9 + spec["lc"], spec["dict_size"])


def decode_properties(kind: int, data: bytes) -> Filter:
    require_filter(kind)
    require_options(len(data) == (5 if kind == FILTER_LZMA1 else 1))
    if kind == FILTER_DELTA:
        return {"id": kind, "dist": data[0] + 1}
    if kind == FILTER_LZMA2:
        require_options(data[0] < len(WINDOWS))
        return {"id": kind, "dict_size": WINDOWS[data[0]]}
    lc, lp, pb = split_properties(data[0])
    require_options(pb <= 4 and lc + lp <= 4)
    return {"id": kind, "lc": lc, "lp": lp, "pb": pb, "dict_size": int.from_bytes(data[1:], "little")}


def split_properties(byte: int) -> tuple[int, int, int]:
    return byte % 9, byte // 9 % 5, byte // 45


def require_filter(kind: int) -> None:
    # Not an LZMAError, which `lzma` takes for the end of the data after a first stream.
    if 4 <= kind <= 11:
        raise NotImplementedError("lzma's filters for machine code (BCJ) aren't available in the sandbox.")
    require_options(kind in (FILTER_LZMA1, FILTER_LZMA2, FILTER_DELTA))


def encode_number(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + encode_number(number >> 7)


def decode_number(data: Generator[int, None, None]) -> int:
    number = 0
    for shift, byte in zip(range(0, 63, 7), data):
        number |= (byte & 127) << shift
        if byte < 128:
            return number
    require(False)


def crc32(data: bytes) -> bytes:
    return struct.pack("<I", zlib.crc32(data))


def encode_ending(blocks: list[tuple[int, int]], flags: bytes) -> bytes:
    """Returns the index and footer of an .xz stream, given the compressed and uncompressed size of each block."""
    index = b"\0" + b"".join(map(encode_number, [len(blocks), *itertools.chain(*blocks)]))
    index += bytes(-len(index) % 4)
    footer = struct.pack("<I", len(index) // 4) + flags
    return index + crc32(index) + crc32(footer) + footer + b"YZ"


class Reader:
    def __init__(self, memory_limit: int | None) -> None:
        self.memory_limit = memory_limit
        self.input = bytearray()
        self.used = 0
        self.check: int | None = None

    def take(self, size: int) -> Reading:
        while len(self.input) < size:
            yield None
        data = bytes(self.input[:size])
        del self.input[:size]
        self.used += size
        return data

    def read_any(self) -> Reading:
        while not self.input:
            yield None
        yield from self.read_xz() if self.input[0] == XZ_MAGIC[0] else self.read_alone(is_guess=True)

    def read_xz(self) -> Reading:
        header = yield from self.take(12)
        require_format(header[:6] == XZ_MAGIC)
        flags = header[6:8]
        require(header[8:] == crc32(flags))
        require_options(flags[0] == 0 and flags[1] in Check.SIZES)
        self.check = flags[1]
        blocks = []
        while (first := (yield from self.take(1))) != b"\0":
            blocks.append((yield from self.read_block(first + (yield from self.take(4 * first[0] + 3)))))
        ending = encode_ending(blocks, flags)[1:]
        require((yield from self.take(len(ending))) == ending)

    def read_block(self, header: bytes) -> Reading:
        require(header[-4:] == crc32(header[:-4]))
        flags, fields = header[1], iter(header[2:-4])
        stated = [decode_number(fields) if flags & bit else None for bit in (0x40, 0x80)]
        filters = []
        for _ in range(1 + (flags & 3)):
            kind, size = decode_number(fields), decode_number(fields)
            filters.append(decode_properties(kind, bytes(itertools.islice(fields, min(size, len(header))))))
        require_options(not flags & 0x3C and not any(fields) and filters[-1]["id"] == FILTER_LZMA2)
        check, start, size = Check(self.check), self.used, 0
        for piece in self.read_raw(filters):
            if piece:
                check.update(piece)
                size += len(piece)
            yield piece
        packed = self.used - start
        require(stated[0] in (None, packed) and stated[1] in (None, size))
        ending = bytes(-packed % 4) + check.digest()
        require((yield from self.take(len(ending))) == ending)
        return len(header) + packed + check.size, size

    def read_alone(self, is_guess: bool = False) -> Reading:
        self.check = CHECK_NONE
        first = yield from self.take(1)
        lc, lp, pb = split_properties(first[0])
        require_format(pb <= 4 and lc + lp <= 4)
        spec = decode_properties(FILTER_LZMA1, first + (yield from self.take(4)))
        # The format has no magic number, so only the usual values count as a sign of it.
        require_format(not is_guess or f"{spec['dict_size']:b}".rstrip("0") in ("", "1", "11", "1" * 32))
        size = int.from_bytes((yield from self.take(8)), "little")
        require_format(not is_guess or size < 2**38 or size == UNKNOWN_SIZE)
        yield from self.read_raw([spec], size)

    def read_raw(self, filters: list[Filter], size: int = UNKNOWN_SIZE) -> Reading:
        require_chain(filters)
        *deltas, last = filters
        if self.memory_limit is not None and last["dict_size"] > self.memory_limit:
            raise LZMAError("Memory usage limit exceeded")
        histories = [bytearray(each["dist"]) for each in deltas]
        for piece in self.read_lzma2(last) if last["id"] == FILTER_LZMA2 else self.read_lzma1(last, size):
            for history in histories if piece else ():
                distance = len(history)
                for byte in piece:
                    history.append(byte + history[-distance] & 255)
                piece = history[distance:]
                del history[:-distance]
            yield piece

    def read_lzma1(self, spec: Filter, size: int) -> Reading:
        decoder = Decoder(Model(spec["lc"], spec["lp"], spec["pb"]), (yield from self.take(5)))
        out, left = bytearray(), size
        # An end marker may follow data of a known size.
        while not decoder.is_at_end and (left or decoder.code):
            start = len(out)
            used = decoder.decode(self.input, out, start + max(1, min(left, PIECE_BYTES)))
            yield from self.take(used)
            left -= len(out) - start
            require(left >= 0)
            if not decoder.is_at_end or len(out) > start:
                yield out[start:] or None
            forget(out, spec)
        require(decoder.code == 0 and (left == 0 or size == UNKNOWN_SIZE))

    def read_lzma2(self, spec: Filter) -> Reading:
        out = model = None
        while control := (yield from self.take(1))[0]:
            if control == 1 or control >= 0xE0:
                out, model = bytearray(), None
            require(out is not None and not 2 < control < 0x80)
            size = int.from_bytes((yield from self.take(2))) + 1
            if control < 0x80:
                out += yield from self.take(size)
                yield out[-size:]
            else:
                packed = int.from_bytes((yield from self.take(2))) + 1
                if control >= 0xC0:
                    lc, lp, pb = split_properties((yield from self.take(1))[0])
                    require(pb <= 4 and lc + lp <= 4)
                    model = Model(lc, lp, pb)
                require(model)
                if 0xA0 <= control < 0xC0:
                    model = Model(*model.properties)
                yield from self.read_chunk(model, out, packed, size + (control % 32 << 16))
            forget(out, spec)

    def read_chunk(self, model: Model, out: bytearray, packed: int, size: int) -> Reading:
        end, stop = self.used + packed, len(out) + size
        decoder = Decoder(model, (yield from self.take(5)))
        while (start := len(out)) < stop:
            yield from self.take(decoder.decode(self.input, out, stop))
            require(self.used <= end and len(out) <= stop and not decoder.is_at_end)
            yield out[start:] or None
        require(self.used == end and decoder.code == 0)


def forget(out: bytearray, spec: Filter) -> None:
    """Drops what no match can reach. The decoder needs the length modulo 16 to stay."""
    del out[: max(0, len(out) - max(spec["dict_size"], 4096)) & ~15]


def write_raw(data: bytes, filters: list[Filter]) -> bytearray:
    *deltas, last = filters
    for each in deltas:
        data = bytes(byte - earlier & 255 for byte, earlier in zip(data, bytes(each["dist"]) + data))
    encoder = Encoder(Model(last["lc"], last["lp"], last["pb"]), data, last["dict_size"])
    if last["id"] == FILTER_LZMA1:
        return encoder.encode(len(data), math.inf, has_end_marker=True)
    out = bytearray()
    while (start := encoder.at) < len(data):
        chunk = encoder.encode(min(len(data), start + 2**21), 2**16 - 32, has_end_marker=False)
        size = encoder.at - start - 1
        out += struct.pack(">BHH", (0x80 if start else 0xE0) | size >> 16, size & 0xFFFF, len(chunk) - 1)
        out += (b"" if start else encode_properties(last | {"id": FILTER_LZMA1})[:1]) + chunk
    return out + b"\0"


def write_alone(data: bytes, spec: Filter) -> bytes:
    window = next(size for size in WINDOWS if size >= spec["dict_size"])
    return encode_properties(spec | {"dict_size": window}) + struct.pack("<Q", UNKNOWN_SIZE) + write_raw(data, [spec])


def write_xz(data: bytes, filters: list[Filter], kind: int) -> bytes:
    flags = bytes([0, kind])
    start = XZ_MAGIC + flags + crc32(flags)
    if not data:
        return start + encode_ending([], flags)
    fields = bytes([len(filters) - 1]) + b"".join(bytes([each["id"], 1]) + encode_properties(each) for each in filters)
    header = bytes([len(fields) // 4 + 1]) + fields + bytes(3 - len(fields) % 4)
    block = header + crc32(header) + write_raw(data, filters)
    check = Check(kind)
    check.update(data)
    ending = encode_ending([(len(block) + check.size, len(data))], flags)
    return start + block + bytes(-len(block) % 4) + check.digest() + ending
