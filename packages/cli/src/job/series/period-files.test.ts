import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { parseFileOption, requireFolder } from "./period-files.ts";

test("a file has the same name in the package in every period", () => {
  const names: readonly (readonly [given: string, name: string | undefined])[] = [
    ["lists/{period}.csv", "data.csv"],
    ["lists/rewards-{period}.csv", "rewards.csv"],
    ["{period}_my list.csv", "data.csv"],
    ["lists/{period}/rewards.csv", undefined],
    ["readings.csv=lists/{period}.csv", "readings.csv"],
    ["https://example.org/lists/{period}-names.txt?as=text", "names.txt"],
    ["table.csv=https://example.org/{period}", "table.csv"],
    ["https://example.org/?month={period}", undefined],
  ];
  for (const [given, name] of names) assert.equal(parseFileOption(given).name, name, given);
  assert.equal(parseFileOption("table.csv=https://example.org/{period}").place, "https://example.org/{period}");
});

test("rejects a missing folder, unless its name contains the period", async () => {
  requireFolder("{period}.csv");
  requireFolder("{period}/list.csv");
  const { message } = await assertCode(async () => requireFolder("a=no such folder/{period}/list.csv"), "USAGE_FILE");
  assert.match(message, /no folder no such folder,/);
});
