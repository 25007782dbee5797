// A stand-in for a public chain: its ID, block time and stablecoin, behind endpoints with free plans' limits.

import assert from "node:assert/strict";
import { type ChainProfile, type KnownToken, tokensOf } from "@quorate/chain/internal";
import { Mutex, pause } from "@quorate/core/internal";
import { type LimitedNode, postJson, startLimitedNode } from "@quorate/testkit";
import { type Address, createWalletClient, http, numberToHex, parseEther, parseGwei } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { plans } from "../../../bench/chaos/nodes/plans.ts";
import { type Anvil, localChain, startAnvil } from "../../integration/chain/anvil.ts";
import { fund, placeTokens } from "../../integration/chain/held-tokens.ts";
import { createRollup, type Forward } from "./rollup.ts";

/** A test, or anything else that cleans up at its end. */
export type Scope = { after(cleanup: () => unknown): void };

export type Chain = {
  readonly id: number;
  readonly anvil: Anvil;
  readonly token: KnownToken;
  /** Starts one user's endpoints, and returns their URLs. The first refuses wide log ranges with HTTP 413. */
  addEndpoints(): Promise<readonly string[]>;
  /** Sets the base fee from the next block on, in wei. Endpoints then suggest a tenth of it as the priority fee. */
  setBaseFee(wei: bigint): void;
  /** Creates an account with gas, for deploying a scenario's own contracts. */
  addAccount(): Promise<Pick<Anvil, "public" | "wallet">>;
};

/** Starts a chain on which these accounts have gas and tokens. It ends with the test. */
export async function startChain(t: Scope, preset: ChainProfile, accounts: readonly Address[]): Promise<Chain> {
  // The `finalized` tag lags by two epochs.
  const epoch = Math.ceil(preset.depth / 2);
  const anvil = await startAnvil("--chain-id", String(preset.chainId), "--slots-in-an-epoch", String(epoch));
  const endpoints: LimitedNode[] = [];
  let miner: NodeJS.Timeout | undefined;
  t.after(async () => {
    clearInterval(miner);
    await Promise.all(endpoints.map((endpoint) => endpoint.close()));
    await anvil.stop();
  });

  const token = tokensOf(preset.chainId)[0] ?? assert.fail(`${preset.title} has no known token`);
  await anvil.test.setAutomine(true);
  await placeTokens(anvil.url, [token]);
  for (const account of accounts) await fund(anvil.url, [token], account);
  await anvil.test.setAutomine(false);

  let baseFee: bigint | undefined;
  const setBaseFee = (wei: bigint): void => {
    baseFee = wei;
  };

  const forward: Forward = async (method, params) => {
    // Anvil's own suggestion is never below 1 gwei.
    if (baseFee !== undefined && method === "eth_maxPriorityFeePerGas") return numberToHex(baseFee / 10n);
    if (baseFee !== undefined && method === "eth_gasPrice") return numberToHex(baseFee + baseFee / 10n);

    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const response = await postJson(anvil.url, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body,
    });
    const { result, error } = (await response.json()) as { result?: unknown; error?: unknown };
    if (error !== undefined) throw error;

    // A real node never suggests less than the priority fee that it requires.
    const isFee = method === "eth_gasPrice" || method === "eth_maxPriorityFeePerGas";
    return isFee ? numberToHex(BigInt(result as string) + parseGwei(String(preset.leastTipGwei))) : result;
  };
  const rollup = /^(optimism|base)/.test(preset.name) ? await createRollup(anvil, forward) : undefined;

  const mine = async (): Promise<void> => {
    // Empty blocks would let the base fee fall to nothing.
    await anvil.rpc("anvil_setNextBlockBaseFeePerGas", numberToHex(baseFee ?? parseGwei("2")));
    if (rollup === undefined) return void (await anvil.rpc("evm_mine"));

    await Promise.all([rollup.mine(), pause(preset.blockMs / 2)]);
    rollup.seal();
  };
  // Funding has lowered the base fee. Nobody may estimate fees from that, since it then jumps as on no real chain.
  await mine();
  const mining = new Mutex();
  // The last call may find anvil stopped.
  miner = setInterval(() => void mining.run(mine).catch(() => {}), preset.blockMs);

  const addEndpoint = async (vendor: string, view: Forward): Promise<string> => {
    const { rules } = plans.find(({ name }) => name === vendor) ?? assert.fail(vendor);
    const endpoint = await startLimitedNode(rules, view);
    endpoints.push(endpoint);
    return endpoint.url;
  };
  // Infura's free plan is documented as too slow for sub-second blocks.
  const vendors = ["QuickNode", "Alchemy", preset.blockMs < 1_000 ? "Alchemy" : "Infura"];
  const addEndpoints = (): Promise<string[]> => {
    const view = rollup?.addView() ?? forward;
    return Promise.all(vendors.map((vendor) => addEndpoint(vendor, view)));
  };

  const addAccount: Chain["addAccount"] = async () => {
    const account = privateKeyToAccount(generatePrivateKey());
    await anvil.test.setBalance({ address: account.address, value: parseEther("10") });
    const chain = { ...localChain, id: preset.chainId };
    return { public: anvil.public, wallet: createWalletClient({ account, chain, transport: http(anvil.url) }) };
  };

  return { id: preset.chainId, anvil, token, addAccount, addEndpoints, setBaseFee };
}
