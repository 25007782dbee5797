import assert from "node:assert/strict";
import { test } from "node:test";
import { policySchema } from "@quorate/agent/internal";
import { Flag, requirementsOf } from "@quorate/core/internal";
import { suggestMaxPrice, suggestNoResultFee, suggestSettlementFee } from "@quorate/sdk/internal/jobs";
import type { KnownProvider } from "@quorate/sdk/internal/steps";
import { convertGasCost } from "@quorate/service/internal";
import { buildManifest, until } from "@quorate/testkit";
import { numberToHex, parseGwei } from "viem";
import { getPublicTerms } from "../../../packages/agent/src/internal/runtime/presence.ts";
import { createToken } from "../../../packages/cli/src/chain/token.ts";
import { createDefaultTerms } from "../../../packages/cli/src/provider/tokens.ts";
import { startLocalAgent } from "./in-process.ts";
import { longWindows, patiently, TestMarket } from "./market.ts";

const COIN_RATE = 3_000_000_000n;

test("at 20 gwei, agents refuse a job for 1 dollar, and a default job pays for its gas with or without a result", async () => {
  await using market = await TestMarket.start();
  await using stack = new AsyncDisposableStack();
  const { anvil, token } = market;
  const providers = await Promise.all([0, 1, 2].map(() => market.provider()));
  const addresses = providers.map(({ account }) => account.address);

  // Empty blocks would let the base fee fall.
  const mine = async (): Promise<void> => {
    await anvil.rpc("anvil_setNextBlockBaseFeePerGas", numberToHex(parseGwei("20")));
    await anvil.mine();
  };
  await anvil.rpc("evm_setIntervalMining", 0);
  await mine();
  stack.adopt(
    setInterval(() => void mine().catch(() => {}), 500),
    clearInterval,
  );

  const tokens = { [token]: createDefaultTerms(1, createToken(token, "USD", 6), { price: "0.9", coinRate: "3000" }) };
  const policy = { tokens, carrying: patiently };
  const agents = providers.map((provider) => stack.use(startLocalAgent(market, provider, { policy })).agent);

  await market.request({ priceCeiling: 1_000_000n, carrierFee: 0n });
  for (const agent of agents) {
    const { code, message } = await until(() => agent.status().refusals?.recent[0]?.reasons[0], { timeoutMs: 60_000 });
    assert.match(
      `${code}: ${message}`,
      /^GAS_NOT_COVERED: price would be \d+ with \d+ for gas, the maximum is 1000000$/,
    );
  }

  const terms = getPublicTerms(policySchema.parse(market.policy(policy)), [], await anvil.public.getGasPrice());
  const priceCeiling = suggestMaxPrice(Object.values(terms.tokens).map(({ prices }) => prices.base)) ?? 0n;
  const work = { requirements: requirementsOf(buildManifest()), packageBytes: 0 };
  const carrierFee = suggestSettlementFee([{ terms } as KnownProvider], { ...work, wishes: { token, priceCeiling } });
  const before = await Promise.all(addresses.map((address) => anvil.public.getBalance({ address })));

  const job = await market.request({
    ...longWindows,
    priceCeiling,
    bond: priceCeiling,
    carrierFee,
    spares: 1,
    flags: Flag.SetVotes,
  });
  await market.open(job, providers);
  await market.settled(job.jobId);

  let totalGas = 0n;
  for (const [index, address] of addresses.entries()) {
    const gas = convertGasCost((before[index] ?? 0n) - (await anvil.public.getBalance({ address })), COIN_RATE);
    const income = (await market.balance(address)).free - 100_000_000n;
    assert.ok(income - gas >= 900_000n, `earned ${income}, and paid ${gas}`);
    totalGas += gas;
  }
  assert.ok(5_000_000n < totalGas && totalGas <= carrierFee, `settling cost ${totalGas}, for a fee of ${carrierFee}`);

  const readWorth = async (address: (typeof addresses)[number]): Promise<bigint> =>
    (await market.balance(address)).free + convertGasCost(await anvil.public.getBalance({ address }), COIN_RATE);
  const worth = await Promise.all(addresses.map(readWorth));
  const calloutBps = suggestNoResultFee([{ terms }], { token, priceCeiling, carrierFee });
  const spoiled = await market.request({ ...longWindows, priceCeiling, carrierFee, calloutBps, flags: 0 });
  await market.open(spoiled, providers, { keyFor: () => new Uint8Array(32) });
  await market.settled(spoiled.jobId);

  const gains = (await Promise.all(addresses.map(readWorth))).map((now, index) => now - (worth[index] ?? 0n));
  assert.ok(
    gains.every((gain) => gain >= 0n),
    `without a result, they gained ${gains}`,
  );

  await market.request({ priceCeiling: 10n * priceCeiling, carrierFee, callback: token, callbackGas: 1_000_000 });
  for (const agent of agents) {
    const listCodes = () => agent.status().refusals?.recent.flatMap(({ reasons }) => reasons.map(({ code }) => code));
    await until(() => listCodes()?.includes("SETTLEMENT_FEE_TOO_LOW"), { timeoutMs: 60_000 });
  }
});

test("a decline costs the requester more than the provider, and counts against the daily limit", async () => {
  await using market = await TestMarket.start();
  const [own, other] = [await market.provider(), await market.provider()];
  const tokens = { [market.token]: { prices: { base: "1000" }, bond: { most: "10000000" }, coinRate: "1000000" } };
  const policy = {
    tokens,
    panel: { unknown: "accept", deny: [other.account.address] },
    gas: { maxDailyLoss: 100_000 },
  };
  await using local = startLocalAgent(market, own, { policy });

  const job = await market.request({ ...longWindows, seats: 2, quorum: 2 });
  await market.offerByHand(job, other);
  await market.open(job, [own, other]);

  const findRefusal = async () => {
    await market.request();
    const reasons = local.agent.status().refusals?.recent.flatMap((refusal) => refusal.reasons);
    return reasons?.find(({ code }) => code === "GAS_LOSS_LIMIT");
  };
  const { message } = await until(findRefusal, { timeoutMs: 60_000, everyMs: 1_000 });
  // Opening the smallest job takes 118,863 gas.
  assert.ok(Number(/left (\d+) gas/.exec(message)?.[1]) < 100_000, message);
});
