import assert from "node:assert/strict";
import { it } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { engines } from "@quorate/sandbox/internal";
import { stories } from "../../parts/story.ts";
import { buildParts } from "./build-parts.ts";
import { emptyDraft } from "./draft.ts";
import { getExampleSettings, hasMatchingSeed, settingsOfDraw } from "./fixed-list.ts";
import { parseLink } from "./open-link.ts";
import { prepareFiles } from "./table/prepare.ts";

it("the number of a draw counts for the list that was fixed, and for no other", () => {
  const draw = findProgram("draw");
  assert.ok(draw !== undefined);
  const fixed = utf8("name\nAda\nBen\n");
  const { args, later } = getExampleSettings(draw, { seats: "1", seed: "ab", from: "block 5" }, fixed);
  assert.equal(args, "seats=1");
  const sent = (list: Uint8Array, typed = args): readonly [readonly string[], boolean] => {
    const files = { program: { name: "draw.js", bytes: utf8("1") }, data: [{ name: "list.csv", bytes: list }] };
    const built = buildParts({ ...emptyDraft, args: typed, later }, files, engines);
    assert.ok(built.problems === undefined);
    return [built.manifest.args, hasMatchingSeed(draw, later, built)];
  };
  assert.deepEqual(sent(fixed.slice()), [["seats=1", "seed=ab", "from=block 5"], true]);
  assert.deepEqual(sent(utf8("name\nAda\nBea\n")), [["seats=1"], false]);
  // As a stored draft may have it.
  assert.equal(sent(utf8("name\nAda\nBea\n"), "seed=ab\nfrom=block 5")[1], false);
});

it("once a list was drawn, the number of winners can't be raised", () => {
  const draw = findProgram("draw");
  assert.ok(draw !== undefined);
  const list = utf8("name\nAda\nBen\n");
  const later = settingsOfDraw(list, { seed: "ab", from: "block 5" }, ["seats=1"]);
  const files = { program: { name: "draw.js", bytes: utf8("1") }, data: [{ name: "list.csv", bytes: list }] };
  const isDrawn = (args: string): boolean => {
    const built = buildParts({ ...emptyDraft, args, later }, files, engines);
    return built.problems === undefined && hasMatchingSeed(draw, later, built);
  };
  assert.deepEqual([isDrawn("seats=1"), isDrawn("seats=2"), isDrawn("")], [true, false, false]);
});

it("the example of the first page is a draw from its own list, which another list isn't", async () => {
  const form = await parseLink(new URLSearchParams("program=draw&example=yes"));
  const draw = findProgram("draw");
  assert.ok(form !== undefined && draw !== undefined);
  const isDrawn = async (text: string): Promise<boolean> => {
    const [file = { name: "", bytes: utf8("") }] = form.files.data;
    const files = { ...form.files, data: [{ ...file, bytes: utf8(text) }] };
    const draft = { ...form.draft, columns: { name: "name" } };
    const built = buildParts(draft, await prepareFiles({ draft, files }), engines);
    return built.problems === undefined && hasMatchingSeed(draw, draft.later, built);
  };
  const table = stories.find(({ program }) => program === "draw")?.table ?? "";
  assert.deepEqual([await isDrawn(table), await isDrawn(table.replace("Gus", "Gil"))], [true, false]);
});
