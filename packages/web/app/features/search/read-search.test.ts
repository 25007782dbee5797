import assert from "node:assert/strict";
import { test } from "node:test";
import { shortHex } from "../../lib/format.ts";
import { isMatch, readSearch } from "./read-search.ts";

const id = `0x5443${"ab".repeat(28)}4949` as const;
const address = id.slice(0, 42);

test("a pasted link leads to its page, whatever host it has and whatever stands around it", () => {
  assert.deepEqual(readSearch(`See (https://other.example/#/jobs/${id}).`), { kind: "page", fragment: `#/jobs/${id}` });
  assert.deepEqual(readSearch("https://a.example/#/link/AbC-_"), { kind: "page", fragment: "#/link/AbC-_" });
});

test("an ID or address is read alone, without its prefix, and in an explorer's link", () => {
  for (const text of [` ${id.toUpperCase()} `, id.slice(2), `https://scan.example/tx/${id}#logs`])
    assert.deepEqual(readSearch(text), { kind: "id", id });
  assert.deepEqual(readSearch(`https://scan.example/address/${address}`), { kind: "address", address });
  assert.equal(readSearch(id.slice(0, 50)).kind, "text");
});

test("a text matches a short ID, a part of an ID, and the words of a name", () => {
  const found = { id, name: "Düne Data" };
  for (const text of [shortHex(id), "0x5443...4949", "abab49", "data dune", "düne"])
    assert.equal(isMatch(text, found), true, text);
  for (const text of ["", "0x5443…4948", "0x5444…4949", "dune grid"]) assert.equal(isMatch(text, found), false, text);
});
