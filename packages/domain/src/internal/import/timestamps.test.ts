import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { payroll } from "../../testing/world.ts";
import { createRowMapper } from "./mapper.ts";
import { type ImportMapping, importMappingSchema } from "./mapping.ts";
import { toRow } from "./row.ts";
import { createTimestampCheck } from "./timestamp-check.ts";
import type { TimestampSettings } from "./timestamps.ts";

const column = (name: string): { readonly column: string } => ({ column: name });
const record = {
  attribute: "income",
  value: column("pay"),
  validFrom: column("from"),
  validUntil: column("until"),
  budget: 5,
};
const mapping: ImportMapping = { version: 1, subject: column("id"), records: [record] };
const MARCH_TO_JUNE = "2026-03-01T00:00:00 2026-06-30T23:59:59";

type Period = readonly [from: string | number, until: string | number];

/** Returns each period's first and last second in UTC, or the error. */
function read(periods: readonly Period[], settings: Partial<ImportMapping> = {}): string {
  const map = createRowMapper({ ...mapping, ...settings }, payroll);
  const check = createTimestampCheck({ ...mapping, ...settings });
  const results = periods.map(([from, until], n) => {
    const row = toRow(n + 1, { id: "E1", pay: 5, from, until });
    check.see(row);
    const mapped = map(row);
    if ("problems" in mapped) return mapped.problems[0]?.message;
    const moments = mapped.records.flatMap(({ validFrom, validUntil }) => [validFrom, validUntil]);
    return moments.map((moment) => new Date(moment * 1_000).toISOString().slice(0, 19)).join(" ");
  });
  return check.problem()?.message ?? results.join("\n");
}

describe("a date written as a timestamp", () => {
  const written: Readonly<Record<string, Period>> = {
    "an end at midnight UTC": ["2026-03-01", "2026-06-30T00:00:00.000Z"],
    "an end as Postgres writes it": ["2026-03-01", "2026-06-30 00:00:00+00"],
    "an end at midnight in the west": ["2026-03-01", "06/30/2026 12:00 AM -0700"],
    "an end at midnight in seconds": ["2026-03-01", Date.UTC(2026, 5, 30) / 1_000],
    "an end at 23:59:59 in the east": ["2026-03-01", "2026-06-30T23:59:59+02:00"],
    "an end at 23:59:59 in the west": ["2026-03-01", "2026-06-30T23:59:59-04:00"],
    "an end at 23:59 UTC": ["2026-03-01", "2026-06-30 23:59 UTC"],
    "a start at midnight in the east": ["2026-03-01T00:00:00+01:00", "2026-06-30"],
    "a start at midnight in the west": ["2026-03-01T00:00:00-05:00", "2026-06-30"],
  };
  for (const [name, period] of Object.entries(written))
    it(`is rejected, and read as that date with the suggested option: ${name}`, () => {
      const refusal = read([period]);
      assert.match(refusal, /--timestamps days if .*--timestamps exact if .*"timestamps"/);
      assert.doesNotMatch(refusal, /2026/);
      assert.equal(read([period], { timestamps: "days" }), MARCH_TO_JUNE);
    });

  const converted: readonly (readonly [string, Period])[] = [
    ["Europe/Berlin", ["2026-02-28T23:00:00.000Z", "2026-06-29T22:00:00.000Z"]],
    ["Europe/Berlin", ["2026-03-01", "2026-06-30T21:59:59.999Z"]],
    ["Europe/London", ["2026-03-01T00:00:00Z", "2026-06-29T23:00:00Z"]],
    ["Asia/Kolkata", [Date.UTC(2026, 1, 28, 18, 30) / 1_000, "2026-06-29 18:30:00+00"]],
    ["America/New_York", ["2026-03-01T00:00:00Z", "2026-07-01T03:59:59Z"]],
  ];
  for (const [timeZone, period] of converted)
    it(`needs its time zone too if it was converted to UTC: ${period[1]} in ${timeZone}`, () => {
      assert.match(read([period]), /--timestamps days/);
      assert.match(read([period], { timestamps: "days" }), /Say it with --time-zone/);
      assert.equal(read([period], { timestamps: "days", timeZone }), MARCH_TO_JUNE);
    });

  it("may be an exclusive end, or an exact moment", () => {
    const period: Period = ["2026-03-01T00:00:00+01:00", "2026-07-01T00:00:00+02:00"];
    assert.match(read([period]), /--timestamps days-exclusive if an end is the first day that no longer counts/);
    assert.equal(read([period], { timestamps: "days-exclusive" }), MARCH_TO_JUNE);
    assert.equal(read([period], { timestamps: "exact" }), "2026-02-28T23:00:00 2026-06-30T22:00:00");
    assert.equal(read([["2026-03-01", "2026-06-30T23:59:59Z"]], { timestamps: "days-exclusive" }), MARCH_TO_JUNE);
  });

  it("needs no option where all readings agree", () => {
    assert.equal(read([["2026-03-01T00:00:00Z", "2026-06-30T23:59:59.999Z"]]), MARCH_TO_JUNE);
    assert.equal(read([["2026-03-01 00:00:00", "2026-06-30 00:00:00"]]), MARCH_TO_JUNE);
    assert.match(read([["2026-03-01", "9999-12-31T00:00:00Z"]]), /^2026-03-01T00:00:00 9999-12-31/);
  });

  it("is distinguished from a full hour among real times, but an end at midnight never passes", () => {
    const ends = (...times: readonly string[]): readonly Period[] =>
      times.map((time) => ["2026-03-01", `2026-06-30T${time}Z`]);
    assert.match(read(ends("17:00:00", "14:37:12", "09:05:41")), /^2026-03-01T00:00:00 2026-06-30T17:00:00\n/);
    assert.match(read(ends("22:00:00", "14:37:12", "22:00:00")), /--timestamps/);
    assert.match(read(ends("00:00:00", "14:37:12", "09:05:41")), /--timestamps/);
  });

  it("is exact in the mapping itself", () => {
    const records = [{ ...record, validUntil: "2026-06-30T00:00:00Z" }];
    assert.equal(
      read([["2026-03-01", ""]], { records, timestamps: "days" }),
      "2026-03-01T00:00:00 2026-06-30T00:00:00",
    );
  });
});

describe("a birth date with a time", () => {
  const papers = { name: column("name"), birthDate: column("born"), documentNumber: column("passport") };
  const readBirthDate = (born: string, settings: TimestampSettings = {}): string | undefined => {
    const map = createRowMapper({ ...mapping, papers, ...settings }, payroll);
    const mapped = map(toRow(1, { id: "E1", name: "Ada Lund", born, passport: "X1" }));
    return "problems" in mapped ? mapped.problems[0]?.message : mapped.papers?.birthDate;
  };

  it("is the day as written at midnight of any zone", () => {
    for (const zone of ["Z", "+09:00", "-08:00"])
      assert.equal(readBirthDate(`1990-05-17T00:00:00${zone}`, { timeZone: "America/Chicago" }), "1990-05-17");
  });

  it("needs the zone in which it's midnight if it was converted to UTC", () => {
    const born = "1990-05-16T22:00:00.000Z";
    assert.match(readBirthDate(born) ?? "", /--time-zone/);
    assert.match(readBirthDate(born, { timeZone: "Europe/London" }) ?? "", /--time-zone/);
    assert.equal(readBirthDate(born, { timeZone: "Europe/Berlin" }), "1990-05-17");
  });
});

it("a mapping's time zone has to be a name", () => {
  const isValid = (timeZone: string): boolean => importMappingSchema.safeParse({ ...mapping, timeZone }).success;
  assert.deepEqual(["Europe/Berlin", "UTC", "+01:00", "Berlin", ""].map(isValid), [true, true, false, false, false]);
});
