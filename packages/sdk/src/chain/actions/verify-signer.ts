import { jobMarketAbi } from "@quorate/abi";
import type { QuorumReadResult } from "@quorate/chain/internal";
import { recoverSigner } from "@quorate/core/internal";
import { type Profile, verifyProfile } from "@quorate/wire/internal";
import {
  type Address,
  decodeFunctionData,
  getAbiItem,
  type Hex,
  isAddressEqual,
  keccak256,
  pad,
  parseAbi,
  recoverAddress,
  serializeTransaction,
  toEventSelector,
} from "viem";
import { getMarketDomain, type MarketClient } from "../clients/market-client.ts";
import { toContractError } from "../errors/errors.ts";
import { type FoundLog, findLog } from "../reading/find-log.ts";
import { getMinedTransaction } from "../reading/mined-transaction.ts";
import { quorumRead } from "../reading/quorum-read.ts";
import { read } from "../reading/read.ts";
import { getAccount } from "./get-account.ts";
import { getAgentReserve } from "./get-agent-reserve.ts";
import { getAuthorization } from "./get-authorization.ts";

/** A provider's signature, to be verified by the market's rules. */
export type ProviderSignature = {
  readonly provider: Address;
  /** EIP-712 digest. */
  readonly digest: Hex;
  readonly signature: Hex;
  /** An agent must be authorized for at least one of these. */
  readonly tokens: readonly Address[];
  /** Chain time in Unix seconds. */
  readonly now: number;
  /** What the signature commits the provider to, if money is at stake. */
  readonly limits?: { readonly bond: bigint; readonly window: number } | undefined;
  /** The provider's latest profile, if any. The provider signed it, so the keys that it lists are proven agents. */
  readonly profile?: (() => Promise<Profile | undefined>) | undefined;
  /** The market has no events before this block. */
  readonly fromBlock: number;
};

/** Who signed for a provider. */
export type ProviderSigner = {
  /** Recovered from the signature. It's meaningless for a contract account with its own signature scheme. */
  readonly address?: Address | undefined;
  /**
   * - `own`: the provider's own key.
   * - `proven`: authorized, according to the provider's signature or a quorum of RPC endpoints.
   * - `unproven`: authorized according to one endpoint only.
   * - `none`: not authorized.
   */
  readonly standing: "own" | "proven" | "unproven" | "none";
};

const erc1271Abi = parseAbi(["function isValidSignature(bytes32 hash, bytes signature) view returns (bytes4)"]);
const ERC1271_MAGIC = "0x1626ba7e";

/**
 * Determines who made a signature, and how well their authority is proven. The signer is recovered locally. An agent's
 * authorization, or a contract account's ERC-1271 approval, is trusted if enough RPC endpoints agree. With only one
 * endpoint, it takes the provider's own signature: on its profile, or on the transaction that authorized the agent.
 *
 * @param marketVerdict Whether the market accepts the signature, if the caller has already asked.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`, `NODES_DISAGREE`.
 */
export async function verifySigner(
  client: MarketClient,
  given: ProviderSignature,
  marketVerdict?: QuorumReadResult<boolean>,
): Promise<ProviderSigner> {
  const { provider, digest, signature } = given;
  const address = await recoverSigner(digest, signature);
  if (address !== undefined && isAddressEqual(address, provider)) return { address, standing: "own" };

  const { value: accepted, sure } =
    marketVerdict ?? (await quorumRead(client, (reader) => isAccepted(reader, given, address)));
  if (!accepted) return { address, standing: "none" };
  if (sure) return { address, standing: "proven" };

  const isProven = address !== undefined && (await isAuthorizedByProvider(client, given, address));
  return { address, standing: isProven ? "proven" : "unproven" };
}

/** Whether the chain accepts the signature, according to the client's RPC endpoints. */
async function isAccepted(
  client: MarketClient,
  { provider, digest, signature, tokens, now, limits }: ProviderSignature,
  signer: Address | undefined,
): Promise<boolean> {
  if (signer !== undefined) {
    for (const token of new Set(tokens)) {
      const { maxBondPerSeat, minCommitWindow, validUntil } = await getAuthorization(client, {
        provider,
        agent: signer,
        token,
      });
      if (validUntil <= now) continue;
      if (limits === undefined) return true;

      const isWithinLimits = limits.bond <= maxBondPerSeat && limits.window >= minCommitWindow;
      if (!isWithinLimits) continue;
      if (limits.bond === 0n || (await isAboveReserve(client, provider, signer, token, limits.bond))) return true;
    }
  }

  const code = await read(client.public.getCode({ address: provider }));
  if (code === undefined || code === "0x") return false;

  try {
    const answer = await client.public.readContract({
      address: provider,
      abi: erc1271Abi,
      functionName: "isValidSignature",
      args: [digest, signature],
    });
    return answer === ERC1271_MAGIC;
  } catch (error) {
    const failure = toContractError(error);
    // A revert means that the account rejects it. A missing response means nothing.
    if (/^NODE/.test(failure.code)) throw failure;
    return false;
  }
}

/** Whether locking a bond leaves the agent's reserve untouched. */
async function isAboveReserve(
  client: MarketClient,
  provider: Address,
  agent: Address,
  token: Address,
  bond: bigint,
): Promise<boolean> {
  const [reserve, { free }] = await Promise.all([
    getAgentReserve(client, { provider, agent, token }),
    getAccount(client, { token, account: provider }),
  ]);
  return reserve === 0n || free >= reserve + bond;
}

/** Per client: agents that a provider's own signature is known to authorize, with their expiry in Unix seconds. */
const provenAgents = new WeakMap<object, Map<string, number>>();

/**
 * Whether the provider's own signature authorizes an agent. An RPC endpoint can't forge that, though it could hide a
 * revocation.
 */
async function isAuthorizedByProvider(
  client: MarketClient,
  given: ProviderSignature,
  agent: Address,
): Promise<boolean> {
  const { provider, now } = given;
  const known = provenAgents.get(client.public) ?? new Map<string, number>();
  provenAgents.set(client.public, known);
  const key = [client.market, provider, agent, ...given.tokens].join().toLowerCase();
  if ((known.get(key) ?? 0) > now) return true;

  const until =
    (await getProfileExpiry(client, given, agent)) ?? (await findAuthorizationExpiry(client, given, agent)) ?? 0;
  if (until <= now) return false;

  known.set(key, until);
  return true;
}

async function getProfileExpiry(
  client: MarketClient,
  { provider, profile }: ProviderSignature,
  agent: Address,
): Promise<number | undefined> {
  // Unreachable relays prove nothing, and there's other evidence to try.
  const found = await profile?.().catch(() => undefined);
  if (found === undefined || !isAddressEqual(found.provider, provider)) return undefined;
  if (!found.body.agents.some((listed) => isAddressEqual(listed, agent))) return undefined;
  return (await verifyProfile(found, getMarketDomain(client))) ? found.expiry : undefined;
}

/** The request budget for finding one authorization. Endpoints limit log ranges, and a chain can be long. */
const MAX_REQUESTS = 64;

/** When an agent's authorization expires, according to a transaction that the provider signed itself. */
async function findAuthorizationExpiry(
  client: MarketClient,
  { provider, tokens, fromBlock }: ProviderSignature,
  agent: Address,
): Promise<number | undefined> {
  const selector = toEventSelector(getAbiItem({ abi: jobMarketAbi, name: "AgentAuthorized" }));
  for (const token of new Set(tokens)) {
    try {
      const topics = [selector, pad(provider), pad(agent), pad(token)];
      const log = await findLog(client, topics, fromBlock, { maxRequests: MAX_REQUESTS });
      if (log === undefined) continue;

      const calls = await readSignedAuthorizations(client, log, provider);
      const until = calls.flatMap((call) =>
        isAddressEqual(call.agent, agent) && isAddressEqual(call.token, token) ? [call.validUntil] : [],
      );
      if (until.length > 0) return until.at(-1);
    } catch {
      // If the endpoint can't show it, it stays unproven.
    }
  }
  return undefined;
}

type AuthorizeCall = { readonly agent: Address; readonly token: Address; readonly validUntil: number };

/** The authorizations in a transaction, if the provider's key signed it for this market. */
async function readSignedAuthorizations(
  client: MarketClient,
  { transactionHash: hash, blockNumber }: FoundLog,
  provider: Address,
): Promise<readonly AuthorizeCall[]> {
  const transaction = await getMinedTransaction(client.public, { hash, blockNumber: BigInt(blockNumber) });
  const { to, input, r, s, v, yParity, ...rest } = transaction;
  if (to === null || !isAddressEqual(to, client.market)) return [];

  const unsigned = serializeTransaction({ ...rest, to, data: input, chainId: client.chainId } as never);
  // In legacy transactions v is 27 or 28, or 35 and up with a chain ID. Odd values mean parity 0.
  const parity = yParity ?? (Number(v) % 2 === 0 ? 1 : 0);
  const signer = await recoverAddress({ hash: keccak256(unsigned), signature: { r, s, yParity: parity } });
  return isAddressEqual(signer, provider) ? decodeAuthorizations(input) : [];
}

function decodeAuthorizations(data: Hex): readonly AuthorizeCall[] {
  const { functionName, args } = decodeFunctionData({ abi: jobMarketAbi, data });
  if (functionName === "multicall") return args[0].flatMap(decodeAuthorizations);
  if (functionName !== "authorize") return [];
  const [agent, token, , , validUntil] = args;
  return [{ agent, token, validUntil }];
}
