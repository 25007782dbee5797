"""
Stands in for ctypes, for packages that import it without calling C.

Numbers have the sizes of a 64-bit Linux computer, and a `value`.
Other types can be declared, but raise when they're used.
"""

import operator
import struct

_UNAVAILABLE = "The sandbox can't call C code or access memory with ctypes."


class ArgumentError(Exception):
    pass


class _Type(type):
    def __mul__(cls, length: int) -> type:
        return _declare(f"{cls.__name__}_Array_{length}")

    __rmul__ = __mul__


class _Declared(metaclass=_Type):
    def __init__(self, *arguments: object, **fields: object) -> None:
        raise NotImplementedError(_UNAVAILABLE)


def _declare(name: str, **attributes: str) -> type:
    return _Type(name, (_Declared,), attributes)


class _SimpleCData(metaclass=_Type):
    _type_: str

    def __init__(self, value: float = 0) -> None:
        self.value = value

    @property
    def value(self) -> float:
        return struct.unpack(f"<{self._type_}", self._bytes)[0]

    @value.setter
    def value(self, value: float) -> None:
        if self._type_ in "fd?":
            self._bytes = struct.pack(f"<{self._type_}", value)
        else:
            self._bytes = (operator.index(value) % 256 ** sizeof(self)).to_bytes(sizeof(self), "little")

    def __bytes__(self) -> bytes:
        return self._bytes

    def __bool__(self) -> bool:
        return any(self._bytes)

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self.value!r})"


def _number(name: str, code: str) -> type:
    return _Type(name, (_SimpleCData,), {"_type_": code})


c_bool = _number("c_bool", "?")
c_byte = c_int8 = _number("c_byte", "b")
c_ubyte = c_uint8 = _number("c_ubyte", "B")
c_short = c_int16 = _number("c_short", "h")
c_ushort = c_uint16 = _number("c_ushort", "H")
c_int = c_int32 = _number("c_int", "i")
c_uint = c_uint32 = _number("c_uint", "I")
c_long = c_longlong = c_int64 = c_ssize_t = _number("c_long", "q")
c_ulong = c_ulonglong = c_uint64 = c_size_t = _number("c_ulong", "Q")
c_float = _number("c_float", "f")
c_double = _number("c_double", "d")

# These have only a size.
for _name, _code in dict(c_char="c", c_wchar="i", c_char_p="Q", c_void_p="Q", c_wchar_p="Q", py_object="Q").items():
    globals()[_name] = _declare(_name, _type_=_code)

for _name in (
    "Array BigEndianStructure LittleEndianStructure Structure Union _Pointer c_longdouble "
    # Functions, which raise in the same way.
    "addressof alignment byref cast create_string_buffer create_unicode_buffer get_errno memmove memset pointer "
    "set_errno string_at wstring_at"
).split():
    globals()[_name] = _declare(_name)


def sizeof(kind: object) -> int:
    if not hasattr(kind, "_type_"):
        raise NotImplementedError(_UNAVAILABLE)
    return struct.calcsize(f"<{kind._type_}")


def POINTER(kind: type) -> type:
    return _declare(f"LP_{kind.__name__}")


def CFUNCTYPE(*kinds: type, **options: bool) -> type:
    return _declare("CFunctionType")


PYFUNCTYPE = CFUNCTYPE


class CDLL:
    def __init__(self, name: str | None, *arguments: object, **options: object) -> None:
        # Packages with a fallback in Python expect this of a library that isn't installed.
        raise OSError(f"{name}: {_UNAVAILABLE}")


class LibraryLoader:
    def __init__(self, kind: type) -> None:
        self.LoadLibrary = kind


PyDLL = CDLL
cdll = pydll = LibraryLoader(CDLL)
