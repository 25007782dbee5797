import assert from "node:assert/strict";
import { it } from "node:test";
import { formOfLink, linkOf } from "./openLink.ts";

it("a link to a ready program carries its settings, but never the number of a draw", async () => {
  const draft = { source: "ready", example: "draw@1.0", args: "seed=00\nseats=3\nfrom=me\nother=1" } as const;
  const form = await formOfLink(new URLSearchParams(linkOf(draft, { name: "draw.js", bytes: new Uint8Array() })));
  assert.deepEqual([form?.draft.example, form?.draft.args], ["draw@1.0", "seats=3"]);
});
