import assert from "node:assert/strict";
import { test } from "node:test";
import { compareNames, nameKey } from "./index.ts";

const pairs = {
  same: [
    ["Ada Lund", " ada  LUND"],
    ["Ada Lund", "Ada\u00a0Lund"],
    ["Ada Lund", "Ada\nLund"],
    ["Ada", "A\u00adda\u200b\ufe0f\u2066\u3164\u2800"],
    ["Béla", "BE\u0301LA"],
    ["Béla", "Be\u200d\u0301la"],
    ["ΟΔΟΣ", "οδοσ"],
    ["Weiß", "WEIẞ"],
    ["O'Neil-Roth", "O’Neil‑Roth"],
    ["0xAb58", "0Xab58"],
  ],
  similar: [
    ["Weiß", "WEISS"],
    ["İpek", "ipek"],
    ["Sıla", "SILA"],
    ["Jo Ann", "Joann"],
    ["Ada", "Ａｄａ"],
    ["Ada", "𝐀𝐝𝐚"],
    ["Soﬁa", "Sofia"],
    ["10²", "102"],
    ["ガ", "ｶﾞ"],
    ["Ada", "Ada\u{e0041}"],
  ],
  different: [
    ["José", "Jose"],
    ["Flat 1", "Flat 2"],
    ["007", "7"],
  ],
} as const;

for (const [expected, list] of Object.entries(pairs)) {
  test(`recognizes names that are ${expected}`, () => {
    for (const [a, b] of list) assert.equal(compareNames(a, b), expected, `${a} and ${b}`);
  });
}

test("a name without a visible character has an empty key", () => {
  assert.equal(nameKey("\u200b \u3164\ufe0f\u{e0041}"), "");
});
