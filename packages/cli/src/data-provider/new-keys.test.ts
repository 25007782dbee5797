import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { type Address, keccak256 } from "viem";
import { replaceVerifiers } from "./new-keys.ts";

test("moves every dataset's offers from a replaced verifier, and leaves the operator's own", async () => {
  const [replaced, current, own] = [testAddress(1), testAddress(2), testAddress(3)];
  const network = {
    verifiers: { scorecard: [keccak256(replaced), keccak256(current)] },
    verifierAddresses: { scorecard: current },
  };
  const context = {
    network: () => ({ network }),
    queryReader: async () => ({ public: { getCode: async ({ address }: { address: Address }) => address } }),
  } as unknown as Parameters<typeof replaceVerifiers>[0];

  const terms = { circuit: "scorecard", token: testAddress(9), price: "2", bond: "1", window: 600 };
  const buildOffers = (verifiers: readonly Address[]) =>
    verifiers.map((verifier, index) => ({ ...terms, dataset: String(index), verifier }));
  assert.deepEqual(
    await replaceVerifiers(context, buildOffers([replaced, replaced, current, own])),
    buildOffers([current, current, current, own]),
  );
});
