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
import type { MarketClient } from "../clients/market-client.ts";
import { permitUnsupported, readPermitNonce } from "../sending/permits.ts";
import { requireAccount } from "../sending/send-call.ts";
import { isDeclinedByUser } from "../wallets/classify-wallet-error.ts";
import { isContractAccount } from "../wallets/is-contract-account.ts";
import { walletDeclined } from "../wallets/wallet-errors.ts";

/** A signed ERC-2612 permit. */
export type Permit = {
  /** In Unix seconds. */
  readonly deadline: bigint;
  readonly v: number;
  readonly r: Hex;
  readonly s: Hex;
  /** The owner's permit nonce in the token. */
  readonly nonce?: bigint;
};

/** Parameters of {@link signPermit}. */
export type SignPermitParameters = {
  readonly token: Address;
  /** The allowance for the market, in base units. */
  readonly value: bigint;
  /** Unix seconds. Default: an hour after the latest block. */
  readonly deadline?: bigint;
};

/** Return type of {@link signPermit}. */
export type SignPermitReturnType = Permit;

const permitAbi = parseAbi([
  "function DOMAIN_SEPARATOR() view returns (bytes32)",
  "function PERMIT_TYPEHASH() view returns (bytes32)",
  "function version() view returns (string)",
  "function eip712Domain() view returns (bytes1 fields, string name, string version, uint256 chainId, address verifyingContract, bytes32 salt, uint256[] extensions)",
]);

const DEFAULT_VALIDITY_S = 3600n;

/** The type hash of ERC-2612's `Permit`. */
const PERMIT_TYPEHASH = "0x6e71edae12b1b97f4d1f60370fef10105fa2faae0126114a169c64845d6126c9";

/**
 * Signs an ERC-2612 permit for the market (https://eips.ethereum.org/EIPS/eip-2612). It reads the token's domain via
 * EIP-5267 if possible, or else builds it from the token's name, and checks it against the domain separator.
 *
 * @throws `PERMIT_UNSUPPORTED` if the token has no such permits or the account is a contract. `depositTokens` works in
 *   both cases.
 */
export async function signPermit(
  client: MarketClient,
  parameters: SignPermitParameters,
): Promise<SignPermitReturnType> {
  const account = requireAccount(client);
  const { token, value } = parameters;
  const publicClient = client.public;
  const unsupported = (cause?: unknown): Error => permitUnsupported(token, account.address, cause);

  let nonce: bigint;
  let separator: Hex;
  try {
    nonce = await readPermitNonce(client, token, account.address);
    separator = await publicClient.readContract({ address: token, abi: permitAbi, functionName: "DOMAIN_SEPARATOR" });
  } catch (cause) {
    throw unsupported(cause);
  }

  // Contract accounts sign via ERC-1271, which ERC-2612 doesn't accept.
  if (await isContractAccount(publicClient, account.address)) throw unsupported();

  // DAI's permit is nonstandard: it grants an unlimited allowance, and the market can't forward it. An approval costs
  // no more.
  const typeHash = await publicClient
    .readContract({ address: token, abi: permitAbi, functionName: "PERMIT_TYPEHASH" })
    .catch(() => PERMIT_TYPEHASH);
  if (typeHash !== PERMIT_TYPEHASH) throw unsupported();

  const candidates = await listTokenDomains(client, token);
  const domain = candidates.find((candidate) => domainSeparator({ domain: candidate }) === separator);
  if (domain === undefined) throw unsupported();

  const deadline = parameters.deadline ?? (await publicClient.getBlock()).timestamp + DEFAULT_VALIDITY_S;
  const signature = await (client.wallet as WalletClient)
    .signTypedData({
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
    })
    .catch((cause: unknown) => {
      throw isDeclinedByUser(cause) ? walletDeclined(cause) : cause;
    });

  const { r, s, yParity } = parseSignature(signature);
  return { deadline, v: yParity + 27, r, s, nonce };
}

/** Domain fields, in the order of their bits in EIP-5267's `fields`. */
const DOMAIN_FIELDS = ["name", "version", "chainId", "verifyingContract", "salt"] as const;

/** Candidates for the token's domain. Its domain separator identifies the right one. */
async function listTokenDomains(client: MarketClient, token: Address): Promise<readonly TypedDataDomain[]> {
  const { public: publicClient, chainId } = client;
  const place = { chainId, verifyingContract: token };
  try {
    const [fields, name, version, , , salt] = await publicClient.readContract({
      address: token,
      abi: permitAbi,
      functionName: "eip712Domain",
    });
    const domain = { name, version, ...place, salt };
    const named = DOMAIN_FIELDS.filter((_, bit) => (Number(fields) >> bit) % 2 === 1);
    return [Object.fromEntries(named.map((member) => [member, domain[member]]))];
  } catch {
    const name = await publicClient.readContract({ address: token, abi: erc20Abi, functionName: "name" });
    const version = await publicClient
      .readContract({ address: token, abi: permitAbi, functionName: "version" })
      .catch(() => undefined);
    const versions = version === undefined ? ["1", "2"] : [version];
    return [
      ...versions.map((each) => ({ name, version: each, ...place })),
      { name, ...place },
      // Tokens from Polygon's bridge use the chain ID as the salt.
      ...versions.map((each) => ({
        name,
        version: each,
        verifyingContract: token,
        salt: numberToHex(chainId, { size: 32 }),
      })),
    ];
  }
}
