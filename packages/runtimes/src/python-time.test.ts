import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { PYTHONS } from "./python/versions.ts";
import { makeWheel } from "./testing/make-wheel.ts";
import { createScriptRunner } from "./testing/script-runner.ts";

const OFFSETS = `
import sys, pytz, pandas as pd
from zoneinfo import ZoneInfo
noon = pd.Timestamp("2026-07-01 12:00", tz="UTC")
for name in sys.argv[1:]:
    column = pd.Series([noon]).dt.tz_convert(pytz.timezone(name)).dt.hour[0]
    print(column, noon.tz_convert(f"dateutil/{name}").hour, noon.to_pydatetime().astimezone(ZoneInfo(name)).hour)
`;

for (const { name } of PYTHONS)
  describe(name, () => {
    const { output, failure } = createScriptRunner("analysis.py", name);

    test("pytz, dateutil and zoneinfo have current rules and zones without a wheel", async () => {
      const args = [
        "Asia/Almaty",
        "Africa/Cairo",
        "America/Asuncion",
        "America/Coyhaique",
        "America/Nuuk",
        "Europe/Dublin",
      ];
      assert.equal(await output(OFFSETS, { args }), "17 17 17\n15 15 15\n9 9 9\n9 9 9\n11 11 11\n13 13 13\n");
    });

    test("zoneinfo needs no wheel in the plain interpreter either", async () => {
      const script = `
import datetime, zoneinfo
print(datetime.datetime(2050, 7, 1, tzinfo=zoneinfo.ZoneInfo("Europe/Zurich")), "Europe/Kyiv" in zoneinfo.available_timezones())
zoneinfo.ZoneInfo("zone.tab")
`;
      assert.equal(await output(script.replace(/.*zone\.tab.*/, "")), "2050-07-01 00:00:00+02:00 True\n");
      assert.match(await failure(script), /ZoneInfoNotFoundError/);
    });

    test("pytz changes to daylight saving time at the right second, in years that only a rule describes", async () => {
      const script = `
import pandas as pd
for name, change in ("Europe/Berlin", "2030-03-31 01:00"), ("Australia/Sydney", "2030-04-06 16:00"):
    print(*pd.date_range(end=change, periods=2, freq="s", tz="UTC").tz_convert(name).strftime("%T"))
`;
      assert.equal(await output(script), "01:59:59 03:00:00\n02:59:59 02:00:00\n");
    });

    test("a newer wheel's rules win everywhere, and an older one's only in its own library", async () => {
      const run = async (name: string, version: string): Promise<string> => {
        const wheel = await makeWheel(`{
      "${name}/__init__.py": '${name === "pytz" ? "OLSON" : "IANA"}_VERSION = "${version}"',
      "${name}/zoneinfo/Asia/Almaty": zones["Asia/Tokyo"]}`);
        return await output(OFFSETS, { args: ["Asia/Almaty"], files: { [`${name}-1-py3-none-any.whl`]: wheel } });
      };
      assert.equal(await run("tzdata", "2999a"), "21 21 21\n");
      assert.equal(await run("pytz", "2999a"), "21 21 21\n");
      assert.equal(await run("tzdata", "2020a"), "17 21 21\n");
      assert.equal(await run("pytz", "2020a"), "21 17 17\n");
    });

    test("strftime knows the GNU directives, flags and widths, and keeps what it doesn't know", async () => {
      const script = `
from datetime import datetime
for form in "Due at %l:%M", "%k|%P|%-l|%_m|%-d|%0e", "%^a %#p %10B %5j", "%s %Ey", "%Q %%l 100%", "%Y年%-m月":
    print(datetime(2026, 3, 4, 15, 5).strftime(form))
`;
      assert.equal(
        await output(script),
        "Due at  3:05\n15|pm|3| 3|4|04\nWED pm      March 00063\n1772636700 26\n%Q %l 100%\n2026年3月\n",
      );
    });

    test("TZ sets local time for time, datetime, logging and pandas", async () => {
      const script = `
import logging, time, pandas as pd
from datetime import date, datetime, timezone
print(datetime.fromtimestamp(1782907200), date.fromtimestamp(0), date.today(), pd.Timestamp.fromtimestamp(1782907200))
print(repr(datetime.fromtimestamp(1793514600)), datetime(2026, 11, 1, 1, 30, fold=1).timestamp())
print(datetime(2026, 7, 1, 8).astimezone(timezone.utc), datetime(2026, 1, 1, tzinfo=timezone.utc).astimezone())
print(time.strftime("%H %Z %z", time.localtime(1782907200)), time.mktime((2026, 7, 1, 8, 0, 0, 0, 0, -1)), time.ctime(0))
print(time.tzname, time.timezone, logging.Formatter().formatTime(logging.makeLogRecord({"created": 0}), "%H"))
`;
      assert.equal(
        await output(script, { env: { TZ: "America/New_York" } }),
        `2026-07-01 08:00:00 1969-12-31 1999-12-31 2026-07-01 08:00:00
datetime.datetime(2026, 11, 1, 1, 30, fold=1) 1793514600.0
2026-07-01 12:00:00+00:00 2025-12-31 19:00:00-05:00
08 EDT -0400 1782907200.0 Wed Dec 31 19:00:00 1969
('EST', 'EDT') 18000 19
`,
      );
    });

    test("tzset changes the zone, also for code that has run many times", async () => {
      const script = `
import os
from datetime import datetime
from time import localtime, tzset
def seconds(): return [datetime(1970, 7, 2).timestamp() for _ in range(200)][0] - 182 * 86400
print(seconds())
for os.environ["TZ"] in "Asia/Kolkata", "CET-1CEST,M3.5.0,M10.5.0/3", "UTC":
    tzset()
    print(seconds(), localtime(0).tm_hour)
`;
      assert.equal(await output(script), "0.0\n-19800.0 5\n-7200.0 1\n0.0 0\n");
    });

    test("an unknown TZ is an error, not UTC", async () => {
      assert.match(
        await failure("print(1)", { env: { TZ: "Europe/Zürich" } }),
        /TZ=Europe\/Zürich isn't a known time zone/,
      );
    });

    test("setlocale raises for a locale that isn't there, also when a variable names it", async () => {
      const script = `
import calendar, locale
for name in "de_DE.UTF-8", ("en_US", "UTF-8"), "", "C.UTF-8", "C":
    try:
        print(bool(locale.setlocale(locale.LC_ALL, name)), end=" ")
    except locale.Error:
        print("error", end=" ")
try:
    calendar.LocaleTextCalendar(locale="fr_FR").formatmonth(2026, 3)
except locale.Error:
    print("error")
`;
      assert.equal(await output(script), "error error True True True error\n");
      assert.equal(await output(script, { env: { LC_NUMERIC: "de_DE" } }), "error error error True True error\n");
    });
  });

describe("pandas 1.5", () => {
  const { output } = createScriptRunner("analysis.py", "python-3.11");

  test("pandas periods know them too, beside their own", async () => {
    const script =
      'import pandas as pd; print(*pd.period_range("2026-03-04 15:00", periods=1, freq="H").strftime("Q%q %k %P %-d %a"))';
    assert.equal(await output(script), "Q1 15 pm 4 Wed\n");
  });
});
