"""pandas formats periods with the C library directly, so it needs the GNU directives of `_strftime` too."""

import calendar
import time
from types import ModuleType

# These mean something else in a period's format.
OWN = ("%f", "%F", "%l", "%n", "%q", "%u")


def adapt_pandas(pandas: ModuleType) -> None:
    format_period = pandas.Period.strftime

    def strftime(self: object, fmt: str) -> str:
        import _strftime

        def expand(match: object) -> str:
            if match[0] in OWN or _strftime.is_plain(match[0]):
                return match[0]
            fields = format_period(self, "%Y %m %d %H %M %S").split()
            return _strftime.expand(match, time.gmtime(calendar.timegm([*map(int, fields)]))).replace("%", "%%")

        return format_period(self, fmt and _strftime.DIRECTIVE.sub(expand, fmt))

    pandas.Period.strftime = strftime
