"""Local time for `time` and `datetime`, in the zone that the variable `TZ` names. Without it, local time is UTC."""

import functools
import gc
import io
import itertools
import os
import time
from datetime import date, datetime, timedelta, timezone, tzinfo

from _standard_library import UTC_FUNCTIONS

EPOCH = datetime(1970, 1, 1)
UTC_NAMES = ("", "UTC", "UTC0", "Etc/UTC")

zone: tzinfo | None = None


def tzset() -> None:
    global zone
    name = os.getenv("TZ", "").removeprefix(":").removeprefix("/usr/share/zoneinfo/")
    zone = None if name in UTC_NAMES else find_zone(name)
    if zone is not None:
        adapt_datetime()
    # The clock stands in 2000, but scripts expect these to describe the zone as it is today.
    seasons = [datetime(2037, month, 1, tzinfo=zone or timezone.utc) for month in (1, 7)]
    winter, summer = sorted(seasons, key=datetime.utcoffset)
    time.timezone, time.altzone = (-int(each.utcoffset().total_seconds()) for each in (winter, summer))
    time.daylight = int(time.timezone != time.altzone)
    time.tzname = (winter.tzname(), summer.tzname())


def find_zone(name: str) -> tzinfo:
    from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

    import _time_zones

    try:
        return ZoneInfo(name)
    except (ValueError, ZoneInfoNotFoundError):
        pass
    # A rule such as CET-1CEST,M3.5.0,M10.5.0/3. zoneinfo misplaces days that are given by their number in the year.
    if any(map(str.isdigit, name)) and all(rule.startswith("M") for rule in name.split(",")[1:]):
        try:
            return ZoneInfo.from_file(io.BytesIO(_time_zones.encode_rule(name)), name)
        except ValueError:
            pass
    raise ValueError(f"TZ={name} isn't a known time zone. Use a name such as America/New_York.")


def localtime(seconds: float | None = None, /) -> time.struct_time:
    utc = UTC_FUNCTIONS["localtime"](seconds)
    if zone is None:
        return utc
    local = datetime.fromtimestamp(UTC_FUNCTIONS["mktime"](utc), zone)
    return time.struct_time((*local.timetuple(), local.tzname(), int(local.utcoffset().total_seconds())))


def mktime(moment: tuple, /) -> float:
    if zone is None:
        return UTC_FUNCTIONS["mktime"](moment)
    seconds = UTC_FUNCTIONS["mktime"](moment)
    local = (EPOCH + timedelta(seconds=seconds)).replace(tzinfo=zone)
    # Where the moment says whether daylight saving time applies, the nearest time that agrees gives the offset.
    if moment[8] >= 0:
        nearby = (local + timedelta(weeks=weeks * side) for weeks in range(1, 53) for side in (-1, 1))
        for each in itertools.chain((local, local.replace(fold=1)), nearby):
            if bool(each.dst()) == (moment[8] > 0):
                return seconds - each.utcoffset().total_seconds()
    return seconds - local.utcoffset().total_seconds()


def asctime(*moment: tuple) -> str:
    return UTC_FUNCTIONS["asctime"](*moment or [localtime()])


def ctime(seconds: float | None = None, /) -> str:
    return asctime(localtime(seconds))


@functools.cache
def adapt_datetime() -> None:
    """Replaces the methods that ask the C library for local time. The types stay, because pandas extends them in C."""
    plain = dict(vars(datetime))
    plain_date = vars(date)["fromtimestamp"]

    def localize(moment: datetime) -> datetime:
        if zone is None or moment.utcoffset() is not None:
            return moment
        return datetime.combine(datetime.date(moment), datetime.time(moment), zone)

    def fromtimestamp(cls: type, timestamp: float, tz: tzinfo | None = None) -> datetime:
        if tz is not None or zone is None:
            return plain["fromtimestamp"](cls, timestamp, tz)
        local = plain["fromtimestamp"](datetime, timestamp, zone)
        return cls.combine(local.date(), local.time())

    def now(cls: type, tz: tzinfo | None = None) -> datetime:
        return fromtimestamp(cls, time.time(), tz)

    def timestamp(self: datetime) -> float:
        return plain["timestamp"](localize(self))

    def astimezone(self: datetime, tz: tzinfo | None = None) -> datetime:
        # By way of UTC, so that a time that the clocks skipped becomes a real one.
        utc = plain["astimezone"](localize(self), timezone.utc)
        if tz is None and zone is not None:
            local = plain["astimezone"](utc, zone)
            tz = timezone(local.utcoffset(), local.tzname())
        return self if tz is not None and tz is self.tzinfo else plain["astimezone"](utc, tz)

    def date_fromtimestamp(cls: type, timestamp: float, /) -> date:
        return plain_date(cls, timestamp) if zone is None else cls(*localtime(timestamp)[:3])

    replace_methods(date, fromtimestamp=classmethod(date_fromtimestamp))
    replace_methods(
        datetime,
        fromtimestamp=classmethod(fromtimestamp),
        now=classmethod(now),
        timestamp=timestamp,
        astimezone=astimezone,
    )


def replace_methods(kind: type, **methods: object) -> None:
    """Changes a built-in type, which `setattr` refuses to do."""
    gc.get_referents(vars(kind))[0].update(methods)
    # Setting this attribute is the one way to make the interpreter drop the methods that it has cached.
    attribute = vars(type)["__abstractmethods__"]
    attribute.__set__(kind, frozenset())
    attribute.__delete__(kind)
