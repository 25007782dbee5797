"""The integrity checks of the .xz format."""

import hashlib
import zlib

CHECK_NONE, CHECK_CRC32, CHECK_CRC64, CHECK_SHA256 = 0, 1, 4, 10

ONES = 2**64 - 1
POLYNOMIAL = 0xC96C5795D7870F42
BLOCK_BYTES = 512


def shift_bits(value: int, count: int) -> int:
    for _ in range(count):
        value = value >> 1 ^ POLYNOMIAL * (value & 1)
    return value


TABLE = [shift_bits(byte, 8) for byte in range(256)]
# The terms of the polynomial that moves a block's contribution to the next block.
FOLD = [bit for bit, digit in enumerate(reversed(f"{shift_bits(1, 8 * BLOCK_BYTES):b}")) if digit == "1"]


def crc64(data: bytes, crc: int = 0) -> int:
    """Folds whole blocks as large integers, which is many times faster in Python than a step for each byte."""
    carry, at = crc ^ ONES, 0
    while len(data) - at >= 2 * BLOCK_BYTES + 8:
        value = carry ^ int.from_bytes(data[at : at + BLOCK_BYTES], "little")
        carry = value >> 8 * BLOCK_BYTES
        value ^= carry << 8 * BLOCK_BYTES
        for bit in FOLD:
            carry ^= value << bit
        at += BLOCK_BYTES
    size = len(data) - at
    rest = (carry ^ int.from_bytes(data[at:], "little")).to_bytes(size + 8, "little")
    crc = 0
    for byte in rest[:size]:
        crc = TABLE[(crc ^ byte) & 255] ^ crc >> 8
    return crc ^ int.from_bytes(rest[size:], "little") ^ ONES


class Check:
    SIZES = {CHECK_NONE: 0, CHECK_CRC32: 4, CHECK_CRC64: 8, CHECK_SHA256: 32}

    def __init__(self, kind: int) -> None:
        self.kind = kind
        self.size = self.SIZES[kind]
        self.crc = 0
        self.hash = hashlib.sha256()

    def update(self, data: bytes) -> None:
        if self.kind == CHECK_SHA256:
            self.hash.update(data)
        elif self.kind != CHECK_NONE:
            self.crc = (crc64 if self.kind == CHECK_CRC64 else zlib.crc32)(data, self.crc)

    def digest(self) -> bytes:
        return self.hash.digest() if self.kind == CHECK_SHA256 else self.crc.to_bytes(self.size, "little")
