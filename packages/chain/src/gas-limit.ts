import { MARKET_DIRECTORY } from "@quorate/abi";
import { type Address, type BaseError, type Hex, numberToHex, type PublicClient } from "viem";
import { getEstimateGasError } from "viem/utils";

/** EIP-7825's cap on a transaction's gas. Since Glamsterdam (EIP-8037), gas above it can pay for new state. */
const TRANSACTION_GAS_CAP = 2n ** 24n;

/** A new storage slot since Glamsterdam: 97,920 for its state (EIP-8037), and 12,100 to write it (EIP-8038). */
const NEW_SLOT_GAS = 110_020n;

/** What a chain's newest block says about gas limits. */
export type GasRules = {
  /** The block's gas limit. */
  readonly gasLimit: bigint;
  /** Whether Glamsterdam's prices apply. A block shows that by its `blockAccessListHash`. */
  readonly hasStateGas: boolean;
};

/** Reads the gas rules from a block, as JSON-RPC or viem returns it. */
export function getGasRules(block: {
  readonly gasLimit: Hex | bigint;
  readonly blockAccessListHash?: unknown;
}): GasRules {
  return { gasLimit: BigInt(block.gasLimit), hasStateGas: typeof block.blockAccessListHash === "string" };
}

/**
 * The gas that `eth_estimateGas` may try. Undefined leaves it to the node.
 *
 * @param isDeployment Only a deployment may have gas above the cap. A callback could spend all of it on storage,
 *   whatever its own limit.
 */
export function getEstimateCeiling({ gasLimit, hasStateGas }: GasRules, isDeployment = false): bigint | undefined {
  if (!hasStateGas) return undefined;
  return isDeployment ? gasLimit : min(gasLimit, TRANSACTION_GAS_CAP);
}

/**
 * Adds a margin to an estimate, because state can change before the block. The margin never makes the transaction
 * invalid.
 *
 * @param margin The gas that the caller would add.
 * @param extra Gas to add in any case, if there's room.
 */
export function addGasMargin(estimate: bigint, margin: bigint, rules: GasRules, extra = 0n): bigint {
  const isAboveCap = estimate > TRANSACTION_GAS_CAP;
  // A deployment's cost hardly varies, and it waits for a block with room for its whole limit. For a call, a withdrawal
  // before the block can turn one write into a new slot.
  const withStateGas = isAboveCap ? estimate / 50n : max(margin, NEW_SLOT_GAS);
  const ceiling = isAboveCap ? rules.gasLimit : min(rules.gasLimit, TRANSACTION_GAS_CAP);
  return max(estimate, min(estimate + (rules.hasStateGas ? withStateGas : margin) + extra, ceiling));
}

/**
 * Estimates a transaction's gas, and chooses a limit that the chain accepts.
 *
 * @param extra Gas to add to the usual margin of a quarter.
 * @throws viem's errors.
 */
export async function estimateGasLimit(
  client: Pick<PublicClient, "getBlock" | "request">,
  call: { readonly account: Address; readonly to?: Address | undefined; readonly data: Hex; readonly value?: bigint },
  extra = 0n,
): Promise<{ readonly estimate: bigint; readonly limit: bigint }> {
  const rules = getGasRules(await client.getBlock());
  // The directory deploys each document as code, and has no callbacks.
  const isDeployment = call.to === undefined || call.to.toLowerCase() === MARKET_DIRECTORY.toLowerCase();
  const ceiling = getEstimateCeiling(rules, isDeployment);
  const { account: from, to, data, value = 0n } = call;
  // viem's `estimateGas` leaves out `gas`.
  const request = {
    from,
    to,
    data,
    value: numberToHex(value),
    gas: ceiling === undefined ? undefined : numberToHex(ceiling),
  };
  const answer = await client.request({ method: "eth_estimateGas", params: [request] }).catch((error: BaseError) => {
    throw getEstimateGasError(error, { to, data, value });
  });
  // A node may ignore the ceiling.
  const estimate = min(BigInt(answer), ceiling ?? BigInt(answer));
  return { estimate, limit: addGasMargin(estimate, estimate / 4n, rules, extra) };
}

const min = (a: bigint, b: bigint): bigint => (a < b ? a : b);
const max = (a: bigint, b: bigint): bigint => (a > b ? a : b);
