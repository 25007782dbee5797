import assert from "node:assert/strict";
import { test } from "node:test";
import { checkArguments, checkOptions, type OptionNames } from "./check-options.ts";

type Options = { readonly shows?: "result" | "program"; readonly evidence?: boolean; readonly title?: string };

const NAMES: OptionNames<Options> = { shows: { result: true, program: true }, evidence: "boolean", title: true };

test("refuses an unknown option or value, and names the nearest", () => {
  for (const [given, message] of [
    [{ show: "program" }, "certify doesn't take show in its options. The nearest name is shows."],
    [{ evidance: true }, "certify doesn't take evidance in its options. The nearest name is evidence."],
    [{ toString: 1 }, /doesn't take toString/],
    [{ shows: "all" }, 'certify doesn\'t take "all" for shows. Use one of "result", "program".'],
    [{ shows: "constructor" }, /doesn't take "constructor" for shows/],
    [{ evidence: "false" }, 'certify doesn\'t take "false" for evidence. Use one of true, false.'],
  ] as const) {
    const details = { option: Object.keys(given)[0] };
    assert.throws(() => checkOptions("certify", given as never as Options, NAMES), {
      code: "INVALID_OPTIONS",
      message,
      details,
    });
  }
});

test("takes known values, and undefined for anything", () => {
  for (const given of [undefined, { shows: "program", evidence: false, title: "May" }, { show: undefined }])
    checkOptions("certify", given as Options | undefined, NAMES);
});

test("a misplaced option is refused, unless its own place has the same value", () => {
  const check = (title: string | undefined): void =>
    checkArguments("run", { parameters: [{ title: "May" }, { id: true }], "last argument": [{ title }, NAMES] });

  check("May");
  for (const title of [undefined, "June"])
    assert.throws(() => check(title), /doesn't take title in its parameters\. Pass it in its last argument\./);
});
