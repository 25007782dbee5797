import { concatHex, domainSeparator, encodeAbiParameters, type Hex, keccak256, stringToHex } from "viem";
import type { StructOf } from "./struct.ts";
import { type MarketDomain, typedDomain } from "./typed-data.ts";

/** A member that is neither a list nor a struct. */
type Member = { readonly name: string; readonly type: "address" | "bytes32" | "string" | `uint${number}` };

const typeHashes = new WeakMap<readonly Member[], { readonly name: string; readonly hash: Hex }>();

/** A process rarely uses more than one chain's two markets, but an untrusted message may name any. */
const MAX_CACHED_SEPARATORS = 16;
const separators = new Map<string, Hex>();

function getTypeHash(name: string, members: readonly Member[]): Hex {
  const known = typeHashes.get(members);
  if (known?.name === name) return known.hash;
  const hash = keccak256(stringToHex(`${name}(${members.map((member) => `${member.type} ${member.name}`).join(",")})`));
  typeHashes.set(members, { name, hash });
  return hash;
}

function getDomainSeparator(domain: MarketDomain): Hex {
  const key = `${domain.chainId} ${domain.market}`;
  const separator = separators.get(key) ?? domainSeparator({ domain: typedDomain(domain) });
  if (separators.size >= MAX_CACHED_SEPARATORS) separators.clear();
  separators.set(key, separator);
  return separator;
}

/**
 * Computes the EIP-712 digest of a flat struct. It equals viem's `hashTypedData`, but caches the domain and type
 * hashes. Those are most of the work, and agents and relays need a digest for every message.
 */
export function typedDigest<Members extends readonly Member[]>(
  name: string,
  members: Members,
  message: StructOf<Members>,
  domain: MarketDomain,
): Hex {
  const words = members.map((member) => {
    const value: unknown = message[member.name as keyof typeof message];
    return member.type === "string"
      ? keccak256(stringToHex(value as string))
      : encodeAbiParameters([member], [value as never]);
  });
  return keccak256(
    concatHex(["0x1901", getDomainSeparator(domain), keccak256(concatHex([getTypeHash(name, members), ...words]))]),
  );
}
