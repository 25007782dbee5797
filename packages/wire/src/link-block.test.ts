import assert from "node:assert/strict";
import { it } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { buildRequest, testAddress, testHash } from "@quorate/testkit";
import { encodeLinkBlock, type LinkHeader, parseLinkBlock } from "./link-block.ts";

it("reads back a link's header and content", () => {
  const sealed = Uint8Array.of(10, 0, 255, 10);
  const request = buildRequest({ requester: testAddress(1), token: testAddress(2) });
  const headers: LinkHeader[] = [
    { kind: "announcement" },
    { kind: "result", announcement: testHash(1), request, recordKey: testHash(2) },
  ];
  for (const header of headers)
    assert.deepEqual(parseLinkBlock(encodeLinkBlock(header, sealed)), { ...header, sealed });
});

it("takes no other block for a link's", () => {
  const texts = [
    "",
    'quorate-link/1 {"kind":"announcement"}',
    'quorate-link/2 {"kind":"announcement"}\n',
    'quorate-link/1 {"kind":"announcement","more":1}\n',
    'quorate-link/1 {"kind":"result"}\n',
    `quorate-link/1 ${" ".repeat(2_048)}{"kind":"announcement"}\n`,
    `quorate-link/1 ${"[".repeat(2_000)}\n`,
  ];
  for (const block of [...texts.map(utf8), Uint8Array.of(255, 10)]) assert.equal(parseLinkBlock(block), undefined);
});
