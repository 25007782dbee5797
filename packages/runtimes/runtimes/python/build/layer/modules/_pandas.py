"""Adapts pandas where it relies on numpy's default integer, or on the C library."""

import calendar
import time
from collections.abc import Callable
from types import ModuleType

# These mean something else in a period's format.
OWN = ("%f", "%F", "%l", "%n", "%q", "%u")


def adapt_pandas(pandas: ModuleType) -> None:
    adapt_arithmetic(pandas.core.ops)
    for kind in pandas.core.base.IndexOpsMixin, pandas.DataFrame:
        kind.to_numpy = widen_dtype(kind.to_numpy)
    adapt_periods(pandas)


def adapt_arithmetic(ops: ModuleType) -> None:
    """A true/false column and an integer give 64 bits, as elsewhere."""
    calculate = ops.arithmetic_op

    def arithmetic_op(left: object, right: object, op: Callable) -> object:
        if type(right) is int and left.dtype == bool and -(2**63) <= right < 2**63:
            left = left.astype("int64")
        return calculate(left, right, op)

    ops.arithmetic_op = ops.array_ops.arithmetic_op = arithmetic_op


def widen_dtype(convert: Callable) -> Callable:
    def to_numpy(self: object, dtype: object = None, *arguments: object, **options: object) -> object:
        is_default = dtype is int or (isinstance(dtype, str) and dtype == "int")
        return convert(self, "int64" if is_default else dtype, *arguments, **options)

    return to_numpy


def adapt_periods(pandas: ModuleType) -> None:
    """Adds the GNU directives of `_strftime`."""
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
