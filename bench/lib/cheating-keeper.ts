// A keeper that uses the real workflow, but tampers with what it sends.
import { jobOrdersAbi } from "@quorate/abi";
import { type Hex, hex, jobIdOf, sealAad, sealTo } from "@quorate/core/internal";
import { ContractRefused } from "@quorate/sdk";
import { type Keeper, type KeeperCall, keepOrder, type PlacedOrder } from "@quorate/sdk/internal/orders";
import { decodeFunctionData, encodeFunctionData } from "viem";
import { sendCall } from "../../packages/sdk/src/chain/sending/send-call.ts";
import { withOrderErrors } from "../../packages/sdk/src/orders/order-errors.ts";
import { encodeNumber } from "./order-samples.ts";

/**
 * - `input` runs the job on another input.
 * - `keys` seals a wrong package key to the panel, so that nobody can compute.
 * - `result` opens the job honestly, tries to deliver other bytes, and withholds the right ones.
 */
export const CHEATS = ["input", "keys", "result"] as const;
export type Cheat = (typeof CHEATS)[number];

/** Cheats once on an order. Returns the name of the contract's error, or `opened` if the contract can't tell. */
export async function cheat(keeper: Keeper, placed: PlacedOrder, how: Cheat, outer: AbortSignal): Promise<string> {
  const { client } = keeper;
  const done = new AbortController();
  const signal = AbortSignal.any([outer, done.signal]);
  const send = async (call: KeeperCall): Promise<{ readonly hash: Hex }> => {
    const data = await tamper(keeper, call.data, how);
    const sent = await withOrderErrors(sendCall(client, { to: call.to, data, value: 0n }, { signal }));
    if (data !== call.data) done.abort(call.step === "open" ? "opened" : "delivered");
    return sent;
  };
  const sender = { address: client.wallet?.account?.address as Hex, send };
  const onError = (error: unknown): void => {
    if (error instanceof ContractRefused && error.code === "ORDER_REFUSED") done.abort(error.errorName);
  };
  const ordered = how === "input" ? { ...placed, input: encodeNumber(BigInt(placed.input) + 1n) } : placed;
  try {
    await keepOrder({ ...keeper, sender }, ordered, { signal, onError });
    return "too late";
  } catch (error) {
    if (!done.signal.aborted) throw error;
    return done.signal.reason as string;
  }
}

async function tamper({ client }: Keeper, data: Hex, how: Cheat): Promise<Hex> {
  const { functionName, args } = decodeFunctionData({ abi: jobOrdersAbi, data });
  if (how === "result" && functionName === "deliver") {
    const [order, jobId, resultKey, result] = args;
    const forged = encodeNumber(BigInt(result) + 1n);
    return encodeFunctionData({ abi: jobOrdersAbi, functionName, args: [order, jobId, resultKey, forged] });
  }
  if (how !== "keys" || functionName !== "open") return data;
  const [order, provider, parts, request, spares, offers] = args;
  const domain = { chainId: client.chainId, market: client.market };
  const spoiled = await Promise.all(
    offers.map(async (offer) => {
      const aad = sealAad({ jobId: jobIdOf(request, domain), provider: offer.provider, ...domain });
      const plaintext = new Uint8Array(32).fill(7);
      return {
        ...offer,
        keyWrap: hex(await sealTo({ recipient: offer.encryptionKey, purpose: "key-wrap", aad, plaintext })),
      };
    }),
  );
  return encodeFunctionData({
    abi: jobOrdersAbi,
    functionName,
    args: [order, provider, parts, request, spares, spoiled],
  });
}
