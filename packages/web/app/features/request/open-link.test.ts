import assert from "node:assert/strict";
import { it } from "node:test";
import { toDenseLinkPart, utf8 } from "@quorate/core/internal";
import { createLink, parseLink } from "./open-link.ts";

it("a link to a ready program carries its settings, but never the number of a draw", async () => {
  const draft = { source: "ready", example: "draw@1.0", args: "seed=00\nseats=3\nfrom=me\nother=1" } as const;
  const form = await parseLink(new URLSearchParams(createLink(draft, { name: "draw.js", bytes: new Uint8Array() })));
  assert.deepEqual([form?.draft.example, form?.draft.args], ["draw@1.3", "seats=3"]);
});

it("opens a linked program in the editor, and rejects a link without a program", async () => {
  const program = { name: "zähl.py", bytes: utf8('print("Grüße")\n') };
  const form = await parseLink(new URLSearchParams(createLink({ source: "file", args: "a\nb" }, program)));
  assert.deepEqual([form?.draft.source, form?.draft.args, form?.files], ["editor", "a\nb", { program, data: [] }]);
  await assert.rejects(parseLink(new URLSearchParams({ code: toDenseLinkPart({ name: "a.js" }) })), /no program/);
});

it("a link that is cut off or names no program says so", async () => {
  const whole = toDenseLinkPart({ name: "a.js", text: "export default () => 1;", args: "" });
  for (const code of [whole.slice(0, -9), "abc", ""])
    await assert.rejects(parseLink(new URLSearchParams({ code })), { code: "SHARED_TEXT_INVALID" });
  await assert.rejects(parseLink(new URLSearchParams({ program: "tota" })), { code: "LINK_INVALID" });
});

it("a released link to an election keeps its version, and a new one keeps its own", async () => {
  const open = async (query: string) => (await parseLink(new URLSearchParams(query)))?.draft.example;
  assert.equal(await open("program=stv&settings=seats%3D2"), "stv@1.1");
  assert.equal(await open("program=stv&settings=candidates%3DAda;Bo"), "stv@1.2");
  assert.equal(await open("program=stv"), "stv@1.2");

  for (const example of ["stv@1.1", "stv@1.2"]) {
    const link = createLink({ source: "ready", example, args: "" }, { name: "stv.js", bytes: new Uint8Array() });
    assert.equal(await open(link ?? ""), example);
  }
});
