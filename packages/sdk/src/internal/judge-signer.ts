import { jobMarketAbi } from "@quorate/abi";
import type { SureReading } from "@quorate/chain";
import { recoverSigner } from "@quorate/core";
import { type Profile, verifyProfile } from "@quorate/wire";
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
import { getAccount } from "../actions/get-account.ts";
import { getAgentReserve } from "../actions/get-agent-reserve.ts";
import { getAuthorization } from "../actions/get-authorization.ts";
import { domainOf, type MarketClient } from "../client.ts";
import { toContractError } from "../errors.ts";
import { findLog } from "./find-log.ts";
import { read } from "./read.ts";
import { readSurely } from "./read-surely.ts";

/** A signature to judge as the market would. */
export type ProviderSignature = {
  readonly provider: Address;
  /** EIP-712 digest. */
  readonly digest: Hex;
  readonly signature: Hex;
  /** Tokens for which an agent may be in force; one that it is authorized for is enough. */
  readonly tokens: readonly Address[];
  /** Unix s, time of the chain. */
  readonly now: number;
  /** What the signature binds the provider to, if money is at stake. */
  readonly limits?: { readonly bond: bigint; readonly window: number } | undefined;
  /** The provider's newest profile, where there is one: the keys that it names are agents by its own signature. */
  readonly profile?: (() => Promise<Profile | undefined>) | undefined;
  /** No event of the market lies before this block. */
  readonly fromBlock: number;
};

/** Who signed for a provider. */
export type ProviderSigner = {
  /** Recovered from the signature; of no meaning where an account with code signed in its own way. */
  readonly address?: Address | undefined;
  /**
   * `own`: the provider's key. `proven`: somebody who may, by the provider's own signature or by nodes that agree. `unproven`: only one
   * node says so. `none`: nobody who may.
   */
  readonly standing: "own" | "proven" | "unproven" | "none";
};

const erc1271Abi = parseAbi(["function isValidSignature(bytes32 hash, bytes signature) view returns (bytes4)"]);
const ERC1271_MAGIC = "0x1626ba7e";

/**
 * Who stands behind a signature, and how sure that is. The signer is recovered here. That it is an agent of the provider, or that an
 * account with code takes the signature (ERC-1271), is believed when enough nodes agree. With one node only, the provider itself has to
 * have said so: in a profile, or in the transaction that authorized the agent, both signed by its key.
 *
 * @param client Market client.
 * @param given Signature, what it is about.
 * @param word Whether the market takes the signature, if it was asked already.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`, `NODES_DISAGREE`.
 */
export async function judgeSigner(
  client: MarketClient,
  given: ProviderSignature,
  word?: SureReading<boolean>,
): Promise<ProviderSigner> {
  const { provider, digest, signature } = given;
  const address = await recoverSigner(digest, signature);
  if (address !== undefined && isAddressEqual(address, provider)) return { address, standing: "own" };
  const { value: accepted, sure } = word ?? (await readSurely(client, (reader) => isAccepted(reader, given, address)));
  if (!accepted) return { address, standing: "none" };
  if (sure) return { address, standing: "proven" };
  const isProven = address !== undefined && (await isNamedByProvider(client, given, address));
  return { address, standing: isProven ? "proven" : "unproven" };
}

/** What the chain says, as the client's nodes tell it. */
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
      if (limits.bond > maxBondPerSeat || limits.window < minCommitWindow) continue;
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
    // A revert is the account's "no"; no answer is no answer.
    if (/^NODE/.test(failure.code)) throw failure;
    return false;
  }
}

/** Whether a bond leaves what the provider keeps out of reach of its agent. */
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

/** Agents that a provider was seen to name by its own signature, until when (unix s), by client. */
const named = new WeakMap<object, Map<string, number>>();

/** Whether the provider's own signature says that a key is its agent. No node can make that up; it could hide that it was revoked. */
async function isNamedByProvider(client: MarketClient, given: ProviderSignature, agent: Address): Promise<boolean> {
  const { provider, now } = given;
  const known = named.get(client.public) ?? new Map<string, number>();
  named.set(client.public, known);
  const key = [client.market, provider, agent, ...given.tokens].join().toLowerCase();
  if ((known.get(key) ?? 0) > now) return true;
  const until = (await profileUntil(client, given, agent)) ?? (await authorizedUntil(client, given, agent)) ?? 0;
  if (until <= now) return false;
  known.set(key, until);
  return true;
}

async function profileUntil(
  client: MarketClient,
  { provider, profile }: ProviderSignature,
  agent: Address,
): Promise<number | undefined> {
  // Relays that do not answer say nothing; there is other evidence.
  const found = await profile?.().catch(() => undefined);
  if (found === undefined || !isAddressEqual(found.provider, provider)) return undefined;
  if (!found.body.agents.some((named) => isAddressEqual(named, agent))) return undefined;
  return (await verifyProfile(found, domainOf(client))) ? found.expiry : undefined;
}

/** Requests that a search for one authorization may cost: nodes limit ranges, and a chain can be long. */
const MOST_REQUESTS = 64;

/** Until when the provider authorized an agent by a transaction that its own key signed. */
async function authorizedUntil(
  client: MarketClient,
  { provider, tokens, fromBlock }: ProviderSignature,
  agent: Address,
): Promise<number | undefined> {
  const selector = toEventSelector(getAbiItem({ abi: jobMarketAbi, name: "AgentAuthorized" }));
  for (const token of new Set(tokens)) {
    try {
      const topics = [selector, pad(provider), pad(agent), pad(token)];
      const log = await findLog(client, topics, fromBlock, { mostRequests: MOST_REQUESTS });
      if (log === undefined) continue;
      const calls = await callsOf(client, log.transactionHash, provider);
      const until = calls.flatMap((call) =>
        isAddressEqual(call.agent, agent) && isAddressEqual(call.token, token) ? [call.validUntil] : [],
      );
      if (until.length > 0) return until.at(-1);
    } catch {
      // A node that cannot show it has not shown it.
    }
  }
  return undefined;
}

type AuthorizeCall = { readonly agent: Address; readonly token: Address; readonly validUntil: number };

/** Authorizations in a transaction, if the provider's key signed it for this market. */
async function callsOf(client: MarketClient, hash: Hex, provider: Address): Promise<readonly AuthorizeCall[]> {
  const { to, input, r, s, v, yParity, ...rest } = await client.public.getTransaction({ hash });
  if (to === null || !isAddressEqual(to, client.market)) return [];
  const unsigned = serializeTransaction({ ...rest, to, data: input, chainId: client.chainId } as never);
  // Legacy transactions: 27 or 28, or 35 and more with the chain id in it. The odd ones are those of parity 0.
  const parity = yParity ?? (Number(v) % 2 === 0 ? 1 : 0);
  const signer = await recoverAddress({ hash: keccak256(unsigned), signature: { r, s, yParity: parity } });
  return isAddressEqual(signer, provider) ? authorizationsIn(input) : [];
}

function authorizationsIn(data: Hex): readonly AuthorizeCall[] {
  const { functionName, args } = decodeFunctionData({ abi: jobMarketAbi, data });
  if (functionName === "multicall") return args[0].flatMap(authorizationsIn);
  if (functionName !== "authorize") return [];
  const [agent, token, , , validUntil] = args;
  return [{ agent, token, validUntil }];
}
