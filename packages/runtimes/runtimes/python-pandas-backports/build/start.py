"""Gives pandas 1.5 the date formats and frequencies of pandas 2, and runs the script as `python-start-2` does."""

import marshal, re, sys

from pandas._libs.tslibs import offsets
from pandas.core.tools import datetimes

FREQUENCIES = {"ME": "M", "BME": "BM", "SME": "SM", "QE": "Q", "BQE": "BQ", "YE": "A", "BYE": "BA"}
ISO_DATE = re.compile(r"\s*\d{4}([-/. ]?(0?[1-9]|1[0-2])([-/. ]?\d\d?([T ]\d[\d:.]*\s*(Z|[-+][\d:]+)?)?)?)?\s*")
MISSING = ("", "nan", "nat")

convert_dates = datetimes._convert_listlike_datetimes


def check_iso(value: object, errors: str) -> object:
    if not isinstance(value, str) or value.lower() in MISSING or ISO_DATE.fullmatch(value):
        return value
    if errors == "coerce":
        return None
    raise ValueError(f"Time data {value} is not ISO8601 format")


def convert_with_named_formats(values: object, format: str | None, *arguments: object, **options: object) -> object:
    if format == "ISO8601" and getattr(getattr(values, "dtype", None), "kind", "O") != "M":
        values = [check_iso(value, options["errors"]) for value in values]
        options["dayfirst"] = False
    # Without a format, pandas 1.5 reads each value on its own.
    return convert_dates(values, None if format in ("mixed", "ISO8601") else format, *arguments, **options)


datetimes._convert_listlike_datetimes = convert_with_named_formats
for new, old in FREQUENCIES.items():
    offsets.prefix_mapping[new] = offsets.prefix_mapping[old]
    offsets._lite_rule_alias[new] = offsets._lite_rule_alias.get(old, old)

with open("/python-layer-2", "rb") as file:
    modules = marshal.loads(file.read())
exec(marshal.loads(modules["_layer"][1]), layer := {"__name__": "_layer"})
layer["install"](modules)

import _runner

sys.exit(_runner.run(sys.argv[1:], hidden=(sys.argv[0], file.name)))
