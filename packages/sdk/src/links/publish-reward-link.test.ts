import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { it } from "node:test";
import { ZERO_HASH } from "@quorate/core/internal";
import { generateLinkKey } from "../verify/parse/link.ts";
import { sealList } from "./publish-reward-link.ts";
import { isListBounded, MAX_LIST_ROWS } from "./reward-link.ts";

const link = { hash: ZERO_HASH, key: generateLinkKey() };
const hash = (text: string): string => createHash("sha256").update(text).digest("hex");
const toList = (rows: readonly string[]) => ({ text: ["account,amount", ...rows, ""].join("\r\n"), decimals: 18 });

it("fits 20,000 accounts in mixed case, with amounts of 30 digits", async () => {
  const rows = Array.from({ length: MAX_LIST_ROWS }, (_, row) => {
    const [account, noise] = [hash(`account ${row}`).slice(0, 40), hash(`noise ${row}`)];
    const mixed = account.replace(/[a-f]/g, (letter, at) => (noise.charAt(at) > "7" ? letter.toUpperCase() : letter));
    const digits = `${BigInt(`0x${hash(noise)}`)}`.slice(-30);
    return `0x${mixed},${digits.slice(0, 12)}.${digits.slice(12)}`;
  });
  // The size is checked first. Made-up checksums then fail, which saves hashing the tree.
  await assert.rejects(sealList(link, toList(rows)), { code: "USAGE_PROGRAM", message: /wrong letter or digit/ });
});

it("refuses a list with more rows, more text, or more than a block holds", async () => {
  const many = toList(Array.from({ length: MAX_LIST_ROWS + 1 }, () => "a"));
  const long = toList(["a".repeat(3_000_000)]);
  const dense = toList([Array.from({ length: 35_000 }, (_, at) => hash(`${at}`)).join("")]);

  assert.deepEqual([many, long, dense].map(isListBounded), [false, false, true]);
  for (const list of [many, long, dense]) await assert.rejects(sealList(link, list), { code: "LINK_FULL" });
});
