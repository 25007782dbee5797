import assert from "node:assert/strict";
import { test } from "node:test";
import { judgePanel, type Policy, policySchema } from "@quorate/agent/internal";
import { getMinQuorum } from "@quorate/core/internal";
import type { FoundingProvider } from "@quorate/sdk/internal";
import { buildPlaces, buildTerms, testAddress } from "@quorate/testkit";
import { createToken } from "../chain/token.ts";
import { createDefaultPolicy } from "./init.ts";
import { describeFraming, findPanelWarning } from "./panel.ts";

const own = testAddress(0xaa);
const founders = Array.from({ length: 8 }, (_, n) => ({ provider: testAddress(0xf0 + n), name: `Founder ${n % 4}` }));

function createPolicy(foundingProviders: readonly FoundingProvider[] | undefined): Policy {
  const network = { chainId: 31_337, rpc: ["http://127.0.0.1:9"], confirmations: 1, foundingProviders };
  return policySchema.parse(
    JSON.parse(createDefaultPolicy(createToken(testAddress(1), "tUSD", 6), {}, network, 2, own)),
  );
}

test("a new policy lists the other founders, by organization", () => {
  const policy = createPolicy([...founders, { provider: own, name: "Me" }]);
  assert.equal(policy.panel.unknown, "no-veto");
  assert.deepEqual(
    policy.panel.known.map(({ organization, providers }) => [organization, providers.length]),
    [0, 1, 2, 3].map((n) => [`Founder ${n}`, 2]),
  );
  assert.match(describeFraming(policy, {}, own), /declines jobs where strangers could outvote it.*Founder 3/);
});

test("a new policy accepts panels with founders, and none where strangers could hold a majority", () => {
  const policy = createPolicy(founders);
  for (let seats = 2; seats <= 7; seats++)
    for (let quorum = getMinQuorum(seats); quorum <= seats; quorum++)
      for (let spares = 0; spares <= 2; spares++)
        for (let strangers = 0; strangers < seats + spares; strangers++) {
          // Strangers take the last places, so that the spares are theirs.
          const places = buildPlaces(seats + spares).map((place, index) => {
            const other =
              index < seats + spares - strangers ? founders[index - 1]?.provider : testAddress(0x500 + index);
            return { ...place, provider: other ?? own };
          });
          const { stays } = judgePanel(policy, { ...buildTerms({ seats, quorum, spares }), places }, 0);
          const panel = JSON.stringify({ seats, quorum, spares, strangers });
          if (strangers === 0) assert.equal(stays, true, panel);
          if (strangers > seats / 2) assert.equal(stays, false, panel);
        }
});

test("without other founders, a new policy accepts strangers and explains the risk", () => {
  for (const foundingProviders of [undefined, [], [{ provider: own, name: "Me" }]]) {
    const policy = createPolicy(foundingProviders);
    assert.equal(policy.panel.unknown, "accept");
    assert.match(describeFraming(policy, { foundingProviders }, own), /open to framing.*180 days.*names no other/);
  }
  assert.match(describeFraming(createPolicy([]), { foundingProviders: founders }, own), /list the network's founding/);
});

test("warns of a policy that declines to work with every founder", () => {
  const find = (known: FoundingProvider[], foundingProviders = founders) =>
    findPanelWarning(createPolicy(known), { foundingProviders }, own);
  const outsider = { provider: testAddress(0x500), name: "Outsider" };

  assert.match(find([outsider]) ?? "", /none of this market's founders/);
  assert.equal(find([outsider, ...founders.slice(0, 1)]), undefined);
  assert.equal(find([outsider], []), undefined);
  assert.equal(find([]), undefined, "it accepts strangers");
});

test("in a joined market, a new provider only has to confirm the founders", () => {
  const text = describeFraming(createPolicy([]), {}, own, true);
  assert.match(text, /until you confirm the founders/);
  assert.doesNotMatch(text, /panel\.known/);
});
