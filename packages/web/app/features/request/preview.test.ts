import assert from "node:assert/strict";
import { test } from "node:test";
import { readDraft } from "./draft.ts";
import { findPreview, type Preview, updatePreview } from "./preview.ts";

const fileNames = { kept: ["my_list.csv"], isGuess: false };
const python = { runtime: "python-3.13" };
const plan = { perJob: 5, seconds: 2 };
const passed: Preview = { key: "a", fileNames, python, tried: "ran", plan };

test("a preview's steps add up to one record, which holds only for its content", () => {
  const named = updatePreview(undefined, "a", { type: "named", fileNames });
  const compared = updatePreview(named, "a", { type: "compared", python });
  assert.equal(compared.tried, undefined);
  assert.deepEqual(updatePreview(compared, "a", { type: "passed", plan }), passed);

  assert.deepEqual(
    ["a", "b", undefined].map((key) => findPreview(passed, key)),
    [passed, undefined, undefined],
  );
});

test("an edit that is previewed and undone can't be paid for with the other content's findings", () => {
  const edited = updatePreview(passed, "b", { type: "named", fileNames });
  assert.deepEqual(edited, { key: "b", fileNames });
});

test("a new choice of Python has to pass again, unless the user does without", () => {
  const compare = (before: Preview) => updatePreview(before, "a", { type: "compared", python: {} }).tried;
  const skip = (isSkipped: boolean) => updatePreview(passed, "a", { type: "skipped", isSkipped });

  assert.deepEqual([compare(passed), compare(skip(true)), skip(false).tried], [undefined, "skipped", undefined]);
});

test("a draft of 0.5.0 keeps the parts of its preview that are about one content", () => {
  const read = (key: string, tried?: object) =>
    readDraft({ version: 1, tried, fileNames: { key, ...fileNames }, python: { key, ...python } });
  const tried = { key: "a", how: "ran", plan };

  const { preview, ...rest } = read("a", tried);
  assert.deepEqual(preview, { ...passed, fileNames: { key: "a", ...fileNames }, python: { key: "a", ...python } });
  assert.deepEqual(rest, readDraft({ version: 1 }));

  assert.deepEqual(read("b", tried).preview, { ...passed, fileNames: undefined, python: undefined });
  assert.equal(read("b").preview?.python?.runtime, "python-3.13");
  assert.equal(readDraft({ version: 1, preview: passed }).preview, passed);
});
