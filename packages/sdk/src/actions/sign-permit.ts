import {
  type Address,
  domainSeparator,
  erc20Abi,
  type Hex,
  numberToHex,
  parseAbi,
  parseSignature,
  type TypedDataDomain,
  type WalletClient,
} from "viem";
import type { MarketClient } from "../client.ts";
import { permitUnsupported, readPermitNonce } from "../internal/permits.ts";
import { accountOf } from "../internal/send-call.ts";
import { isContractAccount } from "../is-contract-account.ts";

/** A signed ERC-2612 permit. */
export type Permit = {
  /** Unix s. */
  readonly deadline: bigint;
  readonly v: number;
  readonly r: Hex;
  readonly s: Hex;
  /** The owner's number that it uses up in the token. */
  readonly nonce?: bigint;
};

/** Parameters of {@link signPermit}. */
export type SignPermitParameters = {
  /** ERC-20 token. */
  readonly token: Address;
  /** Base units that the market may take. */
  readonly value: bigint;
  /** Unix s; default an hour after the latest block. */
  readonly deadline?: bigint;
};

/** What {@link signPermit} returns. */
export type SignPermitReturnType = Permit;

/** What {@link signPermit} throws. */
export type SignPermitErrorType = { readonly code: "PERMIT_UNSUPPORTED" | "WALLET_MISSING" };

const permitAbi = parseAbi([
  "function DOMAIN_SEPARATOR() view returns (bytes32)",
  "function PERMIT_TYPEHASH() view returns (bytes32)",
  "function version() view returns (string)",
  "function eip712Domain() view returns (bytes1 fields, string name, string version, uint256 chainId, address verifyingContract, bytes32 salt, uint256[] extensions)",
]);

const HOUR_S = 3600n;

/** Hash of the type `Permit` of ERC-2612. */
const PERMIT_TYPEHASH = "0x6e71edae12b1b97f4d1f60370fef10105fa2faae0126114a169c64845d6126c9";

/**
 * Signs an ERC-2612 permit for the market.
 *
 * Source: https://eips.ethereum.org/EIPS/eip-2612; the token's domain is read by EIP-5267 where it has it, else made from its name, and
 * compared with its separator.
 *
 * @param client Market client with a wallet.
 * @param parameters Token, value, deadline.
 * @returns The permit.
 * @throws PERMIT_UNSUPPORTED when the token has no such permits or the account is a contract. `depositTokens` pays in any case.
 */
export async function signPermit(
  client: MarketClient,
  parameters: SignPermitParameters,
): Promise<SignPermitReturnType> {
  const account = accountOf(client);
  const { token, value } = parameters;
  const node = client.public;
  const unsupported = (cause?: unknown): Error => permitUnsupported(token, account.address, cause);
  let nonce: bigint;
  let separator: Hex;
  try {
    nonce = await readPermitNonce(client, token, account.address);
    separator = await node.readContract({ address: token, abi: permitAbi, functionName: "DOMAIN_SEPARATOR" });
  } catch (cause) {
    throw unsupported(cause);
  }
  // A contract account signs by ERC-1271, which ERC-2612 does not accept.
  if (await isContractAccount(node, account.address)) throw unsupported();
  // DAI's permit is of another kind. It allows any amount for good, and the market can't pass it on: an approval costs no more.
  const kind = await node
    .readContract({ address: token, abi: permitAbi, functionName: "PERMIT_TYPEHASH" })
    .catch(() => PERMIT_TYPEHASH);
  if (kind !== PERMIT_TYPEHASH) throw unsupported();
  const candidates = await domainsOfToken(client, token);
  const domain = candidates.find((candidate) => domainSeparator({ domain: candidate }) === separator);
  if (domain === undefined) throw unsupported();
  const deadline = parameters.deadline ?? (await node.getBlock()).timestamp + HOUR_S;
  const signature = await (client.wallet as WalletClient).signTypedData({
    account,
    domain,
    types: {
      Permit: [
        { name: "owner", type: "address" },
        { name: "spender", type: "address" },
        { name: "value", type: "uint256" },
        { name: "nonce", type: "uint256" },
        { name: "deadline", type: "uint256" },
      ],
    },
    primaryType: "Permit",
    message: { owner: account.address, spender: client.market, value, nonce, deadline },
  });
  const { r, s, yParity } = parseSignature(signature);
  return { deadline, v: yParity + 27, r, s, nonce };
}

/** Members of a domain by their bit in `fields` of EIP-5267. */
const MEMBERS = ["name", "version", "chainId", "verifyingContract", "salt"] as const;

/** What the token's domain may be; its separator tells which it is. */
async function domainsOfToken(client: MarketClient, token: Address): Promise<readonly TypedDataDomain[]> {
  const { public: node, chainId } = client;
  const place = { chainId, verifyingContract: token };
  try {
    const [fields, name, version, , , salt] = await node.readContract({
      address: token,
      abi: permitAbi,
      functionName: "eip712Domain",
    });
    const domain = { name, version, ...place, salt };
    const named = MEMBERS.filter((_, bit) => (Number(fields) >> bit) % 2 === 1);
    return [Object.fromEntries(named.map((member) => [member, domain[member]]))];
  } catch {
    const name = await node.readContract({ address: token, abi: erc20Abi, functionName: "name" });
    const version = await node
      .readContract({ address: token, abi: permitAbi, functionName: "version" })
      .catch(() => undefined);
    const versions = version === undefined ? ["1", "2"] : [version];
    return [
      ...versions.map((each) => ({ name, version: each, ...place })),
      { name, ...place },
      // Tokens that a bridge of Polygon made carry the number of the chain as salt.
      ...versions.map((each) => ({
        name,
        version: each,
        verifyingContract: token,
        salt: numberToHex(chainId, { size: 32 }),
      })),
    ];
  }
}
