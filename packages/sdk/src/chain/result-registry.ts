// The chain lists a link's results, so that every reader sees the same ones. See docs/protocol/keys.md (Links).

import { drawRegistryAbi, jobMarketAbi } from "@quorate/abi";
import { isLocalChain, quorumRead } from "@quorate/chain/internal";
import { checkOptions, FatalError, jobIdOf, type MarketDomain, Outcome, type Request } from "@quorate/core/internal";
import { parseLinkBlock } from "@quorate/wire/internal";
import {
  type Address,
  encodeFunctionData,
  encodePacked,
  type Hex,
  keccak256,
  numberToHex,
  type PublicClient,
  sha256,
} from "viem";
import { ACCEPTED } from "./actions/get-job.ts";
import type { MarketClient } from "./clients/market-client.ts";
import { REGISTRY_INIT_CODE } from "./draws/deploy-draw-registry.ts";
import { getNameKey } from "./draws/draw-name.ts";
import { read } from "./reading/read.ts";
import { CREATE2_PROXY, deploySingleton, hasCode } from "./sending/deploy-singleton.ts";
import { sendCall } from "./sending/send-call.ts";
import type { WriteOptions } from "./sending/types.ts";
import { WRITE_OPTIONS } from "./sending/write-action.ts";

/**
 * Where accounts record the results and lists of their links, at the same address on every chain. It's a second
 * `DrawRegistry`, because the first one's counter tells readers how often an account has drawn.
 */
export const RESULT_REGISTRY: Address = "0x281Fcd23d0c104130351ba42a140E7b8feef18CF";
/** The CREATE2 salt that gives it that address on every chain. */
export const RESULT_REGISTRY_SALT: Hex = numberToHex(1, { size: 32 });

/** Readers stop here, so that an organizer can't keep them reading. */
export const MAX_RESULTS = 10;

/** One result that an account has recorded under a name. */
export type ResultRecord = {
  /** SHA-256 of the result's block. */
  readonly hash: Hex;
  /** Unix seconds. */
  readonly recordedAt: number;
};

/** The key of a name's first result, its second, and so on. Names that look alike share it, across all links. */
export function getRecordKey(name: string, index: number): Hex {
  return keccak256(encodePacked(["bytes32", "uint8"], [getNameKey({ name }), index]));
}

/**
 * Reads an account's results under a name, in order.
 *
 * @param agreement Endpoints that have to give the same answer.
 */
export async function readResultRecords(
  client: PublicClient,
  { requester, name }: { readonly requester: Address; readonly name: string },
  agreement: number = 2,
): Promise<readonly ResultRecord[]> {
  const ask = async (reader: PublicClient): Promise<readonly ResultRecord[]> => {
    if ((await reader.getCode({ address: RESULT_REGISTRY })) === undefined) return [];

    const records: ResultRecord[] = [];
    while (records.length < MAX_RESULTS) {
      const record = await readRecord(reader, requester, getRecordKey(name, records.length));
      if (record === undefined) break;
      records.push(record);
    }
    return records;
  };
  return (await read(quorumRead(client, ask, { agreement }))).value;
}

/** Whether a block is the result of a job that one of these markets paid for, and its requester has recorded it. */
export async function isPaidResult(
  client: PublicClient,
  markets: readonly MarketDomain[],
  block: Uint8Array,
): Promise<boolean> {
  const header = parseLinkBlock(block);
  if (header?.kind !== "result" || (await client.getCode({ address: RESULT_REGISTRY })) === undefined) return false;

  const { request, recordKey } = header;
  for (const domain of markets) {
    if (!(await isAccepted(client, domain, request))) continue;

    return (await readRecord(client, request.requester, recordKey))?.hash === sha256(block);
  }
  return false;
}

/** Whether a request's job has an accepted result, which is what makes servers keep a block for a year. */
export async function isAccepted(client: PublicClient, domain: MarketDomain, request: Request): Promise<boolean> {
  const market = { address: domain.market, abi: jobMarketAbi } as const;
  const args = [jobIdOf(request, domain)] as const;
  const { phase, outcome } = await client.readContract({ ...market, functionName: "jobState", args });
  return phase === ACCEPTED && outcome === Outcome.Ok;
}

/**
 * Deploys the result registry if it isn't there yet. Anyone can, and it grants no privileges.
 *
 * @returns Whether this call deployed it.
 * @throws FatalError `DRAW_REGISTRY_MISSING` on a chain without the deterministic deployment proxy.
 */
export async function deployResultRegistry(client: MarketClient, options: WriteOptions = {}): Promise<boolean> {
  checkOptions("deployResultRegistry", options, WRITE_OPTIONS);
  const registry = { address: RESULT_REGISTRY, code: REGISTRY_INIT_CODE, salt: RESULT_REGISTRY_SALT };
  const outcome = await deploySingleton(client, registry, options);
  if (outcome === "unsupported") throw registryMissing(client.chainId);
  return outcome === "deployed";
}

/** Sends one record. The contract refuses a second one under the same key. */
export async function sendRecord(client: MarketClient, key: Hex, hash: Hex, options: WriteOptions): Promise<void> {
  const data = encodeFunctionData({ abi: drawRegistryAbi, functionName: "commit", args: [key, "", hash, 0] });
  await sendCall(client, { to: RESULT_REGISTRY, data, value: 0n }, options);
}

/** @throws FatalError `DRAW_REGISTRY_MISSING` on a chain where no result could be recorded. */
export async function requireRegistry(client: MarketClient): Promise<void> {
  if (isLocalChain(client.chainId) || (await hasCode(client, RESULT_REGISTRY))) return;
  if (!(await hasCode(client, CREATE2_PROXY))) throw registryMissing(client.chainId);
}

function registryMissing(chainId: number): FatalError {
  return new FatalError(
    "DRAW_REGISTRY_MISSING",
    `Chain ${chainId} can't record a link's results, because it lacks the deterministic deployment proxy ` +
      `${CREATE2_PROXY}. Nothing was sent. Ask the chain's operator to add the proxy.`,
    { docsPath: "operate/deploy.md#draw-registry" },
  );
}

async function readRecord(client: PublicClient, account: Address, key: Hex): Promise<ResultRecord | undefined> {
  const [hash, recordedAt, , number] = await client.readContract({
    address: RESULT_REGISTRY,
    abi: drawRegistryAbi,
    functionName: "commitments",
    args: [account, key],
  });
  return number === 0n ? undefined : { hash, recordedAt: Number(recordedAt) };
}
