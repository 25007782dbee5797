import assert from "node:assert/strict";
import { test } from "node:test";
import { openNote, sealNote } from "./sealed-note.ts";

test("a browser opens a note that Node sealed", async (t) => {
  const sealed = await sealNote("Ada", "1990-05-17/Ü1");
  t.mock.method(process, "getBuiltinModule", () => undefined);
  assert.equal(await openNote(sealed, "1990-05-17/Ü1"), "Ada");
});
