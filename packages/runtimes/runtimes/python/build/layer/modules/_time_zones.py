"""Gives zoneinfo, pytz and dateutil current time zone rules: the layer's, or those of a `tzdata` or `pytz` wheel."""

import functools
import io
import os
import re
import struct
from collections.abc import Iterator, Mapping
from importlib.machinery import PathFinder
from types import ModuleType, SimpleNamespace

# The range of the times that pytz and dateutil can read.
FIRST_TIME = -(2**31)
LAST_YEAR = 2037


class Folder(Mapping):
    """The files of a wheel's database, by their names."""

    def __init__(self, path: str) -> None:
        self.path = path

    def __getitem__(self, name: str) -> bytes:
        try:
            with open(f"{self.path}/{name}", "rb") as file:
                return file.read()
        except OSError:
            raise KeyError(name) from None

    def __iter__(self) -> Iterator[str]:
        for folder, _, names in os.walk(self.path):
            yield from (f"{folder}/{name}"[len(self.path) + 1 :] for name in names)

    def __len__(self) -> int:
        return sum(1 for _ in iter(self))


@functools.cache
def find_database(preferred: str) -> tuple[str, Mapping[str, bytes]]:
    """Returns the version and files of the `preferred` package if the script brought it, or else the newest ones."""
    import _zone_files

    found = [(_zone_files.VERSION, _zone_files.FILES)]
    for package in sorted(("pytz", "tzdata"), key=preferred.__ne__):
        spec = PathFinder.find_spec(package)
        if spec is None or not os.path.isdir(folder := f"{os.path.dirname(spec.origin or '')}/zoneinfo"):
            continue
        with open(spec.origin) as file:
            version = re.search(r"""(?:IANA|OLSON)_VERSION = ["'](\w+)|\Z""", file.read())[1] or ""
        if package == preferred:
            return version, Folder(folder)
        found.insert(0, (version, Folder(folder)))
    return max(found, key=lambda database: database[0])


def read_zone(name: str, preferred: str) -> bytes | None:
    data = find_database(preferred)[1].get(name, b"")
    return data if data.startswith(b"TZif") else None


@functools.cache
def list_zones(preferred: str) -> list[str]:
    return sorted(name for name in find_database(preferred)[1] if name[0].isupper() and "." not in name)


def adapt_zoneinfo(zoneinfo: ModuleType) -> None:
    def load_tzdata(name: str) -> io.BytesIO:
        if data := read_zone(name, "tzdata"):
            return io.BytesIO(data)
        raise zoneinfo.ZoneInfoNotFoundError(f"No time zone found with key {name}")

    zoneinfo._common.load_tzdata = load_tzdata
    zoneinfo.available_timezones = lambda: set(list_zones("tzdata"))


def adapt_pytz(pytz: ModuleType) -> None:
    # One that came as a wheel reads its own files.
    if pytz.__spec__.origin != "frozen":
        return

    def open_resource(name: str) -> io.BytesIO:
        data = find_database("pytz")[1].get(name)
        if data is None:
            raise FileNotFoundError(name)
        return io.BytesIO(expand_rules(data) if data.startswith(b"TZif") else data)

    def all_zones() -> Iterator[str]:
        yield from (name for name in list_zones("pytz") if name != "Factory")

    def common_zones(earlier: list[str] = pytz.common_timezones) -> Iterator[str]:
        yield from sorted({*earlier, *(name for names in pytz.country_timezones.values() for name in names)})

    def get_version(name: str) -> str:
        if name not in ("OLSON_VERSION", "OLSEN_VERSION"):
            raise AttributeError(f"module 'pytz' has no attribute {name!r}")
        return find_database("pytz")[0]

    pytz.open_resource = open_resource
    pytz.all_timezones = pytz._all_timezones_unchecked = pytz.LazyList(all_zones())
    pytz.all_timezones_set = pytz.LazySet(all_zones())
    pytz.common_timezones = pytz.LazyList(common_zones())
    pytz.common_timezones_set = pytz.LazySet(pytz.common_timezones)
    pytz._all_timezones_lower_to_standard = None
    del pytz.OLSON_VERSION, pytz.OLSEN_VERSION
    pytz.__getattr__ = get_version


def adapt_dateutil(zoneinfo: ModuleType) -> None:
    class Zones(Mapping):
        def __getitem__(self, name: str) -> object:
            if data := read_zone(name, "tzdata"):
                return zoneinfo.tzfile(io.BytesIO(expand_rules(data)), name)
            raise KeyError(name)

        def __iter__(self) -> Iterator[str]:
            return iter(list_zones("tzdata"))

        def __len__(self) -> int:
            return len(list_zones("tzdata"))

    zones = Zones()
    instance = SimpleNamespace(zones=zones, get=functools.cache(zones.get), metadata=None)
    zoneinfo.get_zonefile_instance = lambda new_instance=False: instance
    zoneinfo.gettz = lambda name: instance.get(name)


def expand_rules(data: bytes) -> bytes:
    """
    Converts a TZif file (RFC 9636) to version 1, with a transition for every year.

    pytz and dateutil read only that part, and current files leave it empty: every zone would seem to be UTC.
    """
    from zoneinfo import _common, _zoneinfo

    # It has transitions in that part already.
    if any(data[32:36]):
        return data
    indices, times, offsets, is_dst, names, rule = _common.load_data(io.BytesIO(data))
    kinds = list(zip(offsets, is_dst, names))
    changes = [(time, kinds[index]) for time, index in zip(times, indices)]
    if rule and b"," in rule:
        yearly = _zoneinfo._parse_tz_str(rule.decode())
        standard = (int(yearly.std.utcoff.total_seconds()), 0, yearly.std.tzname)
        daylight = (int(yearly.dst.utcoff.total_seconds()), 1, yearly.dst.tzname)
        for year in range(1970, LAST_YEAR + 1):
            start, end = yearly.transitions(year)
            pair = sorted([(start - standard[0], daylight), (end - daylight[0], standard)])
            changes += [change for change in pair if not times or change[0] > times[-1]]
    before = [(FIRST_TIME, kind) for time, kind in changes if time <= FIRST_TIME]
    changes = before[-1:] + [change for change in changes if FIRST_TIME < change[0] < -FIRST_TIME]
    return encode_zone(b"\0", kinds[0], changes)


def encode_rule(rule: str) -> bytes:
    """Returns a TZif file that holds only a POSIX rule."""
    return 2 * encode_zone(b"2", (0, 0, "UTC"), []) + f"\n{rule}\n".encode()


def encode_zone(version: bytes, first: tuple[int, int, str], changes: list[tuple[int, tuple[int, int, str]]]) -> bytes:
    kinds = list(dict.fromkeys([first, *(kind for _, kind in changes)]))
    names = "".join(dict.fromkeys(f"{name}\0" for _, _, name in kinds))
    return b"".join(
        [
            struct.pack(">4sc15x6l", b"TZif", version, 0, 0, 0, len(changes), len(kinds), len(names)),
            *(struct.pack(">l", time) for time, _ in changes),
            bytes(kinds.index(kind) for _, kind in changes),
            *(struct.pack(">lBB", offset, is_dst, names.index(f"{name}\0")) for offset, is_dst, name in kinds),
            names.encode(),
        ]
    )
