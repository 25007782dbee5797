import assert from "node:assert/strict";
import { test } from "node:test";
import { Command } from "commander";
import { parseSecondPanel, withSecondPanelOptions } from "./second-panel.ts";

function parse(...argv: string[]): ReturnType<typeof parseSecondPanel> {
  const command = new Command().exitOverride().configureOutput({ outputError: () => {} });
  withSecondPanelOptions(command.option("--yes").option("--seats <n>", "", "3")).parse(argv, { from: "user" });
  return parseSecondPanel(command.opts(), { parse: (text) => BigInt(text) });
}

test("--yes alone never pays for a second panel", () => {
  assert.equal(parse("--yes").secondPanel, false);
  assert.equal(parse("--yes", "--max-total", "9", "--no-second-panel").secondPanel, false);
});

test("a terminal prompt, or any of the flags, allows a second panel", () => {
  assert.equal(parse().secondPanel, undefined);
  assert.equal(parse("--yes", "--second-panel").secondPanel, true);
  assert.deepEqual(parse("--yes", "--max-total", "9"), {
    secondPanel: undefined,
    replication: undefined,
    maxTotal: 9n,
  });
  assert.deepEqual(parse("--yes", "--two-first"), {
    secondPanel: undefined,
    replication: "two-first",
    maxTotal: undefined,
  });
});

test("rejects flags that contradict --two-first", () => {
  assert.throws(() => parse("--two-first", "--no-second-panel"), { code: "USAGE_SECOND_PANEL" });
  assert.throws(() => parse("--two-first", "--seats", "5"), { code: "commander.conflictingOption" });
});
