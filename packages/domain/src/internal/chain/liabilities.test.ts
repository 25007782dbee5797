import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { createLiabilities, getRequiredGasBalance, type LiabilityPorts } from "./liabilities.ts";

test("excludes the provider's reserve from the bonds of its agent's quotes", async () => {
  const [provider, agent, token] = [testAddress(1), testAddress(2), testAddress(3)];
  const readBalances = async (signer: typeof agent, reserve: bigint): Promise<bigint> => {
    const liabilities = createLiabilities({
      policy: { maxLockedBonds: {}, gas: { maxFeePerGasWei: 100n } } as unknown as LiabilityPorts["policy"],
      provider,
      agent: signer,
      reader: {
        free: async () => 6_000n,
        reserve: async () => reserve,
        gasBalance: async () => 10n ** 18n,
        gasPrice: async () => 1n,
      },
      questions: { sumBonds: () => ({ promised: 0n, locked: 0n }), openCount: () => 0 },
    });
    const balances = await liabilities.readBalances(token);
    const demand = (): void => liabilities.assertCovered(balances, { token, bond: 5_000n });
    if (balances.free >= 5_000n) demand();
    else assert.throws(demand, { code: "BOND_SHORT" });
    return balances.free;
  };
  assert.equal(await readBalances(agent, 1_000n), 5_000n);
  assert.equal(await readBalances(agent, 1_001n), 4_999n);
  assert.equal(await readBalances(agent, 6_001n), 0n);
  assert.equal(await readBalances(provider, 6_001n), 6_000n, "the provider itself may use all");
});

test("keeps the bond and gas of the last quote for an asker who has none", () => {
  const [provider, token] = [testAddress(1), testAddress(3)];
  const ample = { free: 100n, gasBalance: 10n ** 18n, gasPrice: 1n };
  const cases = [
    { code: "BOND_SHORT", balances: { ...ample, free: 10n }, maxLockedBonds: {} },
    { code: "BOND_LIMIT", balances: ample, maxLockedBonds: { [token]: 10n } },
    { code: "GAS_SHORT", balances: { ...ample, gasBalance: getRequiredGasBalance(10, 1n, 100n) }, maxLockedBonds: {} },
  ];

  for (const { code, balances, maxLockedBonds } of cases) {
    const liabilities = createLiabilities({
      policy: { maxLockedBonds, gas: { maxFeePerGasWei: 100n } },
      provider,
      questions: { sumBonds: () => ({ promised: 9n, locked: 0n }), openCount: () => 9 },
    } as unknown as LiabilityPorts);

    assert.throws(() => liabilities.assertCovered(balances, { token, bond: 1n }, true), { code });
    liabilities.assertCovered(balances, { token, bond: 1n }, false);
  }
});
