import assert from "node:assert/strict";
import { test } from "node:test";
import { runPackage } from "../../run-package.ts";
import { quickjsPackage } from "../../testing/build.ts";
import { assertSameAsNode, bundleScript, runScript } from "../../testing/compare-with-node.ts";

// Each Node has its own version of the rules, so these zones and dates are ones that no recent version changed.
const ZONES = [
  "America/New_York",
  "Europe/Berlin",
  "Asia/Kolkata",
  "Australia/Lord_Howe",
  "Pacific/Apia",
  "Europe/London",
];

test("dates are formatted in IANA zones as in Node", async () => {
  await assertSameAsNode(`
    const numeric = { year: "numeric", month: "2-digit", day: "2-digit", hour: "2-digit", minute: "2-digit", second: "2-digit" };
    const styles = [
      {}, { dateStyle: "full", timeStyle: "full" }, { timeStyle: "long" }, { ...numeric, hour12: false, era: "short" },
      { dateStyle: "medium", timeStyle: "short" }, { year: "numeric", month: "long", day: "numeric", era: "long" },
      ...["short", "long", "shortOffset", "longOffset"].flatMap((timeZoneName) => [{ timeZoneName }, { ...numeric, timeZoneName }]),
    ];
    const times = ["1985-07-01", "2011-12-30T10:00Z", "2024-03-10T06:59:59Z", "2024-03-10T07:00Z", "2024-10-27T01:00Z", "2200-03-09T07:00Z", "2200-07-01"];
    for (const timeZone of [...${JSON.stringify(ZONES)}, "utc", "us/pacific", "Etc/GMT+5", "+05:30"]) {
      for (const style of styles) {
        const format = Intl.DateTimeFormat("en-US", { ...style, timeZone });
        console.log(times.map((time) => format.format(new Date(time))).join(" | "));
        console.log(format.formatToParts(1e12).map(({ type, value }) => type + " " + value.replace("\\u202f", " ")).join());
      }
      const date = new Date(1e12);
      console.log(date.toLocaleString("en-US", { timeZone }), date.toLocaleDateString("en", { timeZone }), date.toLocaleTimeString(undefined, { timeZone }));
    }
    console.log(new Date("-000043-03-15T00:00Z").toLocaleDateString("en", { era: "short" }), new Date(-4e12).toLocaleString("en", { timeZone: "Europe/Berlin" }));
    console.log(new Intl.DateTimeFormat("en", { timeZone: "europe/berlin" }).resolvedOptions().timeZone);
    try { new Intl.DateTimeFormat("en", { timeZone: "Mars/Olympus" }) } catch (error) { console.log(String(error)) }`);
});

test("TZ sets local time, also in skipped and repeated hours", async () => {
  const source = `
    class Deadline extends Date {}
    for (const [month, day] of [[2, 10], [2, 31], [3, 7], [9, 6], [9, 27], [10, 3]]) {
      for (const hour of [0, 1, 2, 3]) {
        const date = new Deadline(2024, month, day, hour, 15);
        console.log(date.toISOString(), String(date), date.getHours(), date.getDay(), date.getTimezoneOffset(), date.toLocaleString());
        console.log(date.setDate(day + 1), date.setHours(2, 30), date.toDateString(), date.toTimeString(), date instanceof Deadline);
      }
    }
    const texts = ["2024-07-01", "2024-07-01T12:00", "2024-07-01 12:00:00", "2024-07-01T12:00Z", "2024-07-01T12:00:00.5-03:00", "7/1/2024, 1:00:00 PM",
      "July 1, 2024", "1 Jul 2024 12:00 GMT", "Jul 1 2024 12:00 EST", "Mon Jul 01 2024 12:00:00 GMT+0200 (CEST)", "none"];
    console.log(texts.map((text) => [Date.parse(text), +new Date(text)]).join(" "));
    console.log(String(new Date(NaN)), new Date(NaN).getHours(), new Date(NaN).setFullYear(2024), new Date().constructor === Date);
    process.env.TZ = "Asia/Tokyo";
    console.log(new Date(0).getHours(), Intl.DateTimeFormat().resolvedOptions().timeZone);`;
  for (const TZ of ZONES) await assertSameAsNode(source, { env: { TZ } });
});

test("an unknown TZ is an error, not UTC", async () => {
  const result = await runPackage(quickjsPackage("print(1)", { env: { TZ: "Europe/Zürich" } }));
  assert.match(result.kind === "failed" ? result.diagnostics : "", /Invalid time zone specified: Europe\/Zürich/);

  const earlier = { env: { TZ: "Asia/Tokyo" }, version: "0.32.0+8" };
  assert.equal(await runScript("print(new Date(0).getHours())", earlier), "0\n");
});

test("Luxon and Day.js give Node's answers", async () => {
  const source = bundleScript(`
    import dayjs from "dayjs";
    import timezone from "dayjs/plugin/timezone.js";
    import utc from "dayjs/plugin/utc.js";
    import { DateTime } from "luxon";
    dayjs.extend(utc);
    dayjs.extend(timezone);

    const deadline = DateTime.fromISO("2026-03-31T23:59", { zone: "America/New_York" });
    console.log(["2026-04-01T02:00Z", "2026-04-01T09:00Z"].filter((bid) => DateTime.fromISO(bid) > deadline).length, "late");
    for (const zone of ${JSON.stringify(ZONES)}) {
      const time = DateTime.fromISO("2024-03-09T02:30", { zone }).plus({ days: 1 });
      console.log(time.toISO(), time.toFormat("ccc LLL d ZZZZ ZZZZZ"), time.isInDST, time.toLocal().toISO());
      console.log(dayjs("2024-07-01T02:00Z").tz(zone).format(), dayjs.tz("2024-11-03 05:30", zone).toISOString());
    }`);
  for (const TZ of ["UTC", "Europe/Berlin"]) await assertSameAsNode(source, { env: { TZ } });
});
