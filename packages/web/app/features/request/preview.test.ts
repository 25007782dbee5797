import assert from "node:assert/strict";
import { test } from "node:test";
import { readDraft } from "./draft.ts";
import { findPreview, type Preview, updatePreview } from "./preview.ts";

const fileNames = { kept: ["my_list.csv"], isGuess: false };
const plan = { perJob: 5, seconds: 2 };
const passed: Preview = { key: "a", tried: "ran", plan };

test("a preview's steps add up to one record, which holds only for its content", () => {
  const skipped = updatePreview(undefined, "a", { type: "skipped", isSkipped: true });
  assert.deepEqual(updatePreview(skipped, "a", { type: "passed", plan }), passed);

  assert.deepEqual(
    ["a", "b", undefined].map((key) => findPreview(passed, key)),
    [passed, undefined, undefined],
  );
});

test("an edit that is previewed and undone can't be paid for with the other content's findings", () => {
  const edited = updatePreview(passed, "b", { type: "skipped", isSkipped: false });
  assert.deepEqual(edited, { key: "b", tried: undefined, plan: undefined });
});

test("a stored preview that ran on another Python has to pass again", () => {
  const python = { key: "a", runtime: "python-3.13" };

  for (const stored of [{ preview: { ...passed, python } }, { tried: { key: "a", how: "ran" }, python }])
    assert.deepEqual(readDraft({ version: 1, label: "May", ...stored }), readDraft({ version: 1, label: "May" }));
});

test("a draft of 0.5.0 keeps the parts of its preview that are about one content", () => {
  const read = (key: string, tried?: object) =>
    readDraft({ version: 1, tried, fileNames: { key, ...fileNames }, python: { key } });
  const tried = { key: "a", how: "ran", plan };

  const { preview, ...rest } = read("a", tried);
  assert.deepEqual(preview, passed);
  assert.deepEqual(rest, readDraft({ version: 1 }));

  assert.equal(readDraft({ version: 1, preview: passed }).preview, passed);
});
