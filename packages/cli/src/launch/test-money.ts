// A testnet market's token, which anyone can mint, and the gas that its members wait for.
import { testTokenArtifact } from "@quorate/abi/artifacts";
import { TEST_CHAINS } from "@quorate/chain/internal";
import { type Address, type Hex, pause } from "@quorate/core/internal";
import { getFunds } from "@quorate/sdk/actions";
import { mintTestTokens } from "@quorate/sdk/internal";
import { matchesBuild, testTokenBuild } from "@quorate/sdk/internal/directory";
import { encodeDeployData } from "viem";
import { payShortfall } from "../chain/pay-once.ts";
import { readToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { MIN_AGENT_WEI } from "../server/gas-target.ts";

const TEST_TOKEN = { name: "Quorate test token", symbol: "TEST", decimals: 6 } as const;

/** A wallet is filled up once it has less than a tenth of this many tokens. */
const WALLET_TOKENS = 5_000n;

/** Two thirds are an agent's gas for 90 days. The rest pays for setting up and voting, even after fees have risen. */
const MEMBER_GAS = 150_000_000n;

const POLL_MS = 4_000;

/** The wei that a testnet's member gets, at a price from `readGasPrice`. */
export function getMemberGas(gasPrice: bigint): bigint {
  const wei = MEMBER_GAS * gasPrice;
  return wei > 2n * MIN_AGENT_WEI ? wei : 2n * MIN_AGENT_WEI;
}

export function hasTestMoney(chainId: number): boolean {
  return TEST_CHAINS.includes(chainId);
}

export function getTestTokenCode(): Hex {
  return encodeDeployData({ ...testTokenArtifact, args: [TEST_TOKEN.name, TEST_TOKEN.symbol, TEST_TOKEN.decimals] });
}

/** Fills up an account's wallet, if the network's token is a test token. The selected account pays the gas. */
export async function fillWallet(context: Context, account: Address): Promise<void> {
  const { chainId, token } = context.network().network;
  if (token === undefined || !hasTestMoney(chainId)) return;

  const reader = await context.reader();
  const code = await reader.public.getCode({ address: token });
  if (!matchesBuild(code ?? "0x", testTokenBuild)) return;

  const { decimals, format } = await readToken(context, token);
  const target = WALLET_TOKENS * 10n ** BigInt(decimals);
  const getMissing = async (): Promise<bigint> => {
    const { wallet } = await getFunds(reader, { token, account });
    return wallet < target / 10n ? target - wallet : 0n;
  };
  if ((await getMissing()) === 0n) return;

  const client = await context.signer();
  const minted = await payShortfall(context, client, ["mint", token, account], getMissing, async (amount, hooks) => {
    const { hash } = await mintTestTokens(client, { token, account, amount, ...hooks });
    return hash;
  });
  if (minted > 0n) context.output.step(`minted ${format(minted)} for ${account}`);
}

/** Waits until the selected account has this much gas. It outlasts an endpoint's failures. */
export async function waitForGas(context: Context, wei: bigint, onPoll?: () => Promise<unknown>): Promise<void> {
  const node = await context.publicClient();
  const address = context.address();
  context.output.progress(`waiting for gas at ${address}`);

  while ((await node.getBalance({ address }).catch(() => 0n)) < wei) {
    await pause(POLL_MS, context.signal);
    await onPoll?.();
  }
}
