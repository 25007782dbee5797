"""The LZMA algorithm: a range coder over literals and matches. `_lzma` adds the file formats."""

# Where each group of probabilities starts.
IS_MATCH, IS_REPEAT, IS_REPEAT_0, IS_REPEAT_1, IS_REPEAT_2, IS_LONG = 0, 192, 204, 216, 228, 240
SLOT, SPECIAL, ALIGN, LENGTH, REPEAT_LENGTH, LITERAL = 432, 688, 816, 832, 1346, 1860
AFTER_LITERAL = (0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 4, 5)
END_MARKER = 0xFFFFFFFF
MAX_MATCH = 273
MAX_SYMBOL_BYTES = 21
REVERSED = [int(f"{value:05b}"[::-1], 2) for value in range(32)]

# The coder's 32-bit numbers are floats, which are exact at that size and much faster here than Python's integers.
# `x - 1023.5 + 1.5 * 2**63 - 1.5 * 2**63` rounds x down to a multiple of 2048, as floats that large are 2048 apart.
# Each probability is a list: its value, and the probabilities that follow a 0 and a 1.
PROBABILITIES = [[count / 2048] for count in range(2048)]
for count, probability in enumerate(PROBABILITIES):
    probability += PROBABILITIES[count + (2048 - count >> 5)], PROBABILITIES[count - (count >> 5)]


class LZMAError(Exception):
    __module__ = "_lzma"


def require(is_valid: object) -> None:
    if not is_valid:
        raise LZMAError("Corrupt input data")


class Model:
    """What encoder and decoder have learned of the data so far."""

    def __init__(self, lc: int, lp: int, pb: int) -> None:
        self.properties = lc, lp, pb
        self.probabilities = [PROBABILITIES[1024]] * (LITERAL + (0x300 << lc + lp))
        self.state = 0
        self.distances = (0, 0, 0, 0)


class Decoder:
    def __init__(self, model: Model, head: bytes) -> None:
        """`head` is the first five bytes of the compressed data."""
        require(len(head) == 5 and head[0] == 0)
        self.model = model
        self.range = float(0xFFFFFFFF)
        self.code = float(int.from_bytes(head))
        self.is_at_end = False

    def decode(self, data: bytes, out: bytearray, stop: int) -> int:
        """Appends to `out` until it has `stop` bytes, or the data ends. Returns how much of `data` was used."""
        model = self.model
        lc, lp, pb = model.properties
        probabilities, state, distances = model.probabilities, model.state, model.distances
        span, code, at = self.range, self.code, 0

        def tree(base: int, top: int = 2, symbol: int = 1) -> int:
            """Reads a number below `top`, with the probabilities from `base + 1` on."""
            nonlocal span, code, at
            while symbol < top:
                index = base + symbol
                probability, after_0, after_1 = probabilities[index]
                bound = (span - 1023.5 + 1.5 * 2**63 - 1.5 * 2**63) * probability
                if code < bound:
                    span = bound
                    probabilities[index] = after_0
                    symbol += symbol
                else:
                    span -= bound
                    code -= bound
                    probabilities[index] = after_1
                    symbol += symbol + 1
                if span < 2.0**24:
                    span *= 256.0
                    code = code * 256.0 + data[at]
                    at += 1
            return symbol - top

        bit = tree

        def read_length(base: int, position: int) -> int:
            if not bit(base):
                return 2 + tree(base + 2 + 8 * position, 8)
            return 18 + tree(base + 258, 256) if bit(base + 1) else 10 + tree(base + 130 + 8 * position, 8)

        def read_distance(length: int) -> int:
            nonlocal span, code, at
            slot = tree(SLOT + 64 * min(length - 2, 3), 64)
            if slot < 4:
                return slot
            count = (slot >> 1) - 1
            distance = 2 | slot & 1
            if slot < 14:
                distance <<= count
                return distance + reverse(tree(SPECIAL + distance - slot, 1 << count), count)
            for _ in range(count - 4):
                span //= 2.0
                distance += distance
                if code >= span:
                    code -= span
                    distance += 1
                if span < 2.0**24:
                    span *= 256.0
                    code = code * 256.0 + data[at]
                    at += 1
            return distance << 4 | reverse(tree(ALIGN, 16), 4)

        def read_literal(size: int) -> int:
            base = LITERAL + 0x300 * ((size & (1 << lp) - 1) << lc | (out[-1] >> 8 - lc if size else 0))
            symbol = 1
            if state >= 7:
                expected = out[~distances[0]]
                for shift in range(7, -1, -1):
                    expected_bit = expected >> shift & 1
                    symbol += symbol + bit(base + (1 + expected_bit << 8) + symbol - 1)
                    if symbol & 1 != expected_bit:
                        break
            return tree(base, 256, symbol)

        safe_end = len(data) - MAX_SYMBOL_BYTES
        try:
            while (size := len(out)) < stop:
                # The data may end within this symbol. It's then decoded again, once there is more.
                if at > safe_end:
                    saved = probabilities[:], state, distances, span, code, at
                position = size & (1 << pb) - 1
                if not bit(IS_MATCH + 16 * state + position):
                    out.append(read_literal(size))
                    state = AFTER_LITERAL[state]
                    continue
                if not bit(IS_REPEAT + state):
                    length = read_length(LENGTH, position)
                    distances = (read_distance(length), *distances[:3])
                    state = 7 if state < 7 else 10
                    if distances[0] == END_MARKER:
                        self.is_at_end = True
                        break
                else:
                    rank = bit(IS_REPEAT_0 + state) and 1 + (bit(IS_REPEAT_1 + state) and 1 + bit(IS_REPEAT_2 + state))
                    if rank or bit(IS_LONG + 16 * state + position):
                        length = read_length(REPEAT_LENGTH, position)
                        distances = (distances[rank], *distances[:rank], *distances[rank + 1 :])
                        state = 8 if state < 7 else 11
                    else:
                        length = 1
                        state = 9 if state < 7 else 11
                start = size - distances[0] - 1
                require(start >= 0)
                match = out[start : start + length]
                out += match if len(match) == length else (match * (length // len(match) + 1))[:length]
        except IndexError:
            require(at == len(data))
            probabilities, state, distances, span, code, at = saved
        model.probabilities, model.state, model.distances = probabilities, state, distances
        self.range, self.code = span, code
        return at


def reverse(value: int, bits: int) -> int:
    return REVERSED[value] >> 5 - bits


class Encoder:
    """Takes the latest match that it finds. That's simpler than liblzma's search, and compresses less."""

    MAX_REMEMBERED = 2**18

    def __init__(self, model: Model, data: bytes, window: int) -> None:
        self.model = model
        self.data = data
        self.window = window
        self.at = 0
        self.seen: dict[bytes, int] = {}

    def encode(self, stop: int, max_bytes: float, has_end_marker: bool) -> bytearray:
        """Compresses up to `stop`, or until the result has about `max_bytes`."""
        model, data, seen = self.model, self.data, self.seen
        lc, lp, pb = model.properties
        probabilities, state, distance = model.probabilities, model.state, model.distances[0]
        out, low, span = bytearray(1), 0.0, float(0xFFFFFFFF)

        def shift() -> None:
            nonlocal low, span
            whole = int(low)
            if low >= 2.0**32:
                last = -1
                while out[last] == 255:
                    out[last] = 0
                    last -= 1
                out[last] += 1
            out.append(whole >> 24 & 255)
            low = (whole & 0xFFFFFF) * 256.0
            span *= 256.0

        def tree(base: int, value: int, bits: int = 1, symbol: int = 1) -> None:
            nonlocal low, span
            while bits:
                bits -= 1
                index = base + symbol
                probability, after_0, after_1 = probabilities[index]
                bound = (span - 1023.5 + 1.5 * 2**63 - 1.5 * 2**63) * probability
                if value >> bits & 1:
                    low += bound
                    span -= bound
                    probabilities[index] = after_1
                    symbol += symbol + 1
                else:
                    span = bound
                    probabilities[index] = after_0
                    symbol += symbol
                if span < 2.0**24:
                    shift()

        bit = tree

        def write_length(base: int, length: int, position: int) -> None:
            bit(base, length >= 10)
            if length < 10:
                return tree(base + 2 + 8 * position, length - 2, 3)
            bit(base + 1, length >= 18)
            if length < 18:
                return tree(base + 130 + 8 * position, length - 10, 3)
            tree(base + 258, length - 18, 8)

        def write_match(length: int, distance: int, position: int) -> None:
            nonlocal low, span
            bit(IS_REPEAT + state, 0)
            write_length(LENGTH, length, position)
            count = distance.bit_length() - 2
            slot = distance if distance < 4 else 2 * count + (distance >> count)
            tree(SLOT + 64 * min(length - 2, 3), slot, 6)
            if slot >= 14:
                for index in range(count - 1, 3, -1):
                    span //= 2.0
                    low += span * (distance >> index & 1)
                    if span < 2.0**24:
                        shift()
                tree(ALIGN, reverse(distance & 15, 4), 4)
            elif slot >= 4:
                rest = distance & (1 << count) - 1
                tree(SPECIAL + distance - rest - slot, reverse(rest, count), count)

        def write_literal(at: int) -> None:
            base = LITERAL + 0x300 * ((at & (1 << lp) - 1) << lc | (data[at - 1] >> 8 - lc if at else 0))
            byte, symbol, bits = data[at], 1, 8
            is_matching = state >= 7
            while is_matching and bits:
                bits -= 1
                expected_bit, value = data[at - distance - 1] >> bits & 1, byte >> bits & 1
                bit(base + (1 + expected_bit << 8) + symbol - 1, value)
                symbol += symbol + value
                is_matching = value == expected_bit
            tree(base, byte, bits, symbol)

        def measure(start: int, at: int) -> int:
            length, longest = 0, min(MAX_MATCH, stop - at)
            while length + 16 <= longest and data.startswith(data[start + length : start + length + 16], at + length):
                length += 16
            while length < longest and data[start + length] == data[at + length]:
                length += 1
            return length

        at = self.at
        while at < stop and len(out) < max_bytes:
            if len(seen) > self.MAX_REMEMBERED:
                seen.clear()
            position = at & (1 << pb) - 1
            key = data[at : at + 5]
            start = seen.get(key, -1)
            seen[key] = at
            length = measure(start, at) if start >= 0 and at - start <= self.window else 0
            repeated = measure(at - distance - 1, at) if at and data[at - distance - 1] == data[at] else 0
            bit(IS_MATCH + 16 * state + position, max(length, repeated) >= 2)
            if repeated >= max(2, length - 2):
                bit(IS_REPEAT + state, 1)
                bit(IS_REPEAT_0 + state, 0)
                bit(IS_LONG + 16 * state + position, 1)
                write_length(REPEAT_LENGTH, repeated, position)
                state = 8 if state < 7 else 11
                at += repeated
            elif length >= 2:
                distance = at - start - 1
                write_match(length, distance, position)
                state = 7 if state < 7 else 10
                at += length
            else:
                write_literal(at)
                state = AFTER_LITERAL[state]
                at += 1
        if has_end_marker:
            position = at & (1 << pb) - 1
            bit(IS_MATCH + 16 * state + position, 1)
            write_match(2, END_MARKER, position)
        for _ in range(4):
            shift()
        self.at, model.state, model.distances = at, state, (distance, 0, 0, 0)
        return out
