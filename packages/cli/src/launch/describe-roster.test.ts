import assert from "node:assert/strict";
import { test } from "node:test";
import { parseNetworkFile } from "@quorate/sdk/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { describeChanges } from "./describe-roster.ts";

const [a, b] = [
  { provider: testAddress(1), name: "A" },
  { provider: testAddress(2), name: "B" },
];
const roster = { founders: [a, b], members: [a.provider], amendments: [] };
const network = parseNetworkFile({ version: 1, chainId: 1, market: testAddress(9) });

test("a voter sees every change that a proposal makes", () => {
  for (const [lists, settings, expected] of [
    [{}, {}, /^$/],
    [{ founders: [b] }, {}, /^removes the founder \S+ {2}A$/],
    [{ founders: [a, { ...b, name: "A" }] }, {}, /^removes the founder .*B\nadds the founder .*A$/],
    [{ founders: [b, a] }, {}, /^reorders/],
    [{ founders: [{ ...a, provider: testAddress(3) }, a, b] }, {}, /^adds.*\nreorders/],
    [{ members: [b.provider] }, {}, /^removes the member .*\nadmits the member/],
    [{ amendments: [testAddress(5)] }, {}, /^adds or removes network files/],
    [{ amendments: [testAddress(5)] }, { token: b.provider }, /^sets token to \S+$/],
    [{ amendments: [testAddress(5), testAddress(6)] }, { token: b.provider }, /\nadds or removes network files/],
    [{}, { token: b.provider }, /^sets token to/],
    [{}, { verifiers: { scorecard: [testHash(1)] }, verifierAddresses: {} }, /^replaces the query keys$/],
  ] as const) {
    const proposed = { roster: { ...roster, ...lists }, network: { ...network, ...settings } };
    assert.match(describeChanges({ roster, network }, proposed).join("\n"), expected);
  }
});
