# Keccak-256 and its siblings, as Ethereum uses them: FIPS 202's permutation, with the original padding. It takes the
# place of the compiled parts of pycryptodome and pysha3, and joins `hashlib.new`.

import functools
import hashlib
import struct

KECCAK_MODULES = ("Crypto.Hash.keccak", "Cryptodome.Hash.keccak", "sha3")
KECCAK_BITS = (224, 256, 384, 512)


def list_round_constants() -> list[int]:
    constants, register = [], 1
    for _ in range(24):
        constants.append(0)
        for position in range(7):
            constants[-1] |= (register & 1) << (2**position - 1)
            register = (register << 1) ^ (0x171 if register & 0x80 else 0)
    return constants


@functools.cache
def build_permutation() -> object:
    """Spells out a round with one variable for each lane, which is several times as fast as loops over a list."""
    mask = 2**64 - 1
    lanes = ", ".join(f"a{x}{y}" for y in range(5) for x in range(5))
    steps = [f"c{x} = a{x}0 ^ a{x}1 ^ a{x}2 ^ a{x}3 ^ a{x}4" for x in range(5)]
    steps += [f"d{x} = c{(x - 1) % 5} ^ (c{(x + 1) % 5} << 1 & {mask} | c{(x + 1) % 5} >> 63)" for x in range(5)]

    steps.append("b00 = a00 ^ d0")
    x, y = 1, 0
    for step in range(24):
        shift = (step + 1) * (step + 2) // 2 % 64
        steps.append(f"t = a{x}{y} ^ d{x}")
        x, y = y, (2 * x + 3 * y) % 5
        steps.append(f"b{x}{y} = t << {shift} & {mask} | t >> {64 - shift}")

    steps += [f"a{x}{y} = b{x}{y} ^ (b{(x + 1) % 5}{y} ^ {mask}) & b{(x + 2) % 5}{y}" for y in range(5) for x in range(5)]
    steps.append("a00 ^= constant")

    scope = {"constants": list_round_constants()}
    exec(f"def permute({lanes}):\n for constant in constants: {'; '.join(steps)}\n return [{lanes}]", scope)
    return scope["permute"]


class Keccak:
    def __init__(self, bits: int, data: bytes = b"") -> None:
        if bits not in KECCAK_BITS:
            raise ValueError("A Keccak digest has 224, 256, 384 or 512 bits.")
        self.name = f"keccak_{bits}"
        self.digest_size = bits // 8
        self.block_size = 200 - 2 * self.digest_size
        self._state = [0] * 25
        self._rest = b""
        self.update(data)

    def _absorb(self, data: bytes) -> list[int]:
        state = self._state
        for block in struct.iter_unpack(f"<{self.block_size // 8}Q", data):
            state = build_permutation()(*map(int.__xor__, state, block), *state[len(block) :])
        return state

    def update(self, data: bytes) -> "Keccak":
        data = self._rest + bytes(memoryview(data))
        end = len(data) - len(data) % self.block_size
        self._state, self._rest = self._absorb(data[:end]), data[end:]
        return self

    def digest(self) -> bytes:
        last = bytearray((self._rest + b"\x01").ljust(self.block_size, b"\0"))
        last[-1] |= 0x80
        return struct.pack("<25Q", *self._absorb(last))[: self.digest_size]

    def hexdigest(self) -> str:
        return self.digest().hex()

    def copy(self) -> "Keccak":
        other = Keccak(self.digest_size * 8)
        other._state, other._rest = self._state, self._rest
        return other

    def new(self, **options: object) -> "Keccak":
        return new_keccak(**{"digest_bits": self.digest_size * 8, **options})


def new_keccak(*, data: bytes | None = None, digest_bits: int = 0, digest_bytes: int = 0, **_: object) -> Keccak:
    return Keccak(digest_bytes * 8 or digest_bits, b"" if data is None else data)


class KeccakLoader:
    def create_module(self, spec: object) -> None:
        return None

    def exec_module(self, module: object) -> None:
        if module.__name__ != "sha3":
            vars(module).update(new=new_keccak, Keccak_Hash=Keccak)
            return

        for bits in KECCAK_BITS:
            setattr(module, f"keccak_{bits}", functools.partial(Keccak, bits))
            setattr(module, f"sha3_{bits}", getattr(hashlib, f"sha3_{bits}"))


def add_keccak() -> None:
    new_hash = hashlib.new
    names = {f"keccak-{bits}": bits for bits in KECCAK_BITS}

    def new(name: str, data: bytes = b"", **options: object) -> object:
        return Keccak(names[name.lower()], data) if name.lower() in names else new_hash(name, data, **options)

    hashlib.new = new
