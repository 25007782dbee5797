import { FatalError, isQuorateError } from "@quorate/core";
import { type Address, BaseError, type ParseAbi, parseAbi } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { ContractRefused } from "../../chain/errors/errors.ts";
import { read } from "../../chain/reading/read.ts";

const signatures = [
  "function market() view returns (address)",
  "function token() view returns (address)",
  "function sponsor() view returns (address)",
  "function quorum() view returns (uint8)",
  "function maxVoters() view returns (uint256)",
  "function numberOf(address provider) view returns (uint256)",
  "function panelOf(bytes32 jobId) view returns (bytes32 contentHash, address requester, uint96 voters)",
  "function agreedContent() view returns (bytes32)",
  "function proposal() view returns (bytes32 jobId, bytes32 root, uint256 total, uint40 countsFrom, address objector, uint40 decideBy)",
  "function root() view returns (bytes32)",
  "function total() view returns (uint256)",
  "function paid() view returns (uint256)",
  "function claimableUntil() view returns (uint256)",
  "function conclude()",
  "function claimedBy(address account) view returns (uint256)",
  "function claim(address account, uint256 amount, bytes32[] proof)",
  "error NotInTheList(address account, uint256 amount)",
  "error TotalExceeded(uint256 found, uint256 required)",
] as const;

/** What clients use of `RewardDistributor`. Earlier deployments lack `maxVoters`. */
export const distributorAbi: ParseAbi<typeof signatures> = parseAbi(signatures);

/** Reads the distributor's token, which also shows that there is a distributor at the address. */
export async function readDistributorToken(client: MarketClient, address: Address): Promise<Address> {
  if ((await read(client.public.getCode({ address }))) === undefined) throw distributorMissing(address);
  const contract = { address, abi: distributorAbi } as const;
  try {
    await read(client.public.readContract({ ...contract, functionName: "agreedContent" }));
    return await read(client.public.readContract({ ...contract, functionName: "token" }));
  } catch (error) {
    throw isRefusal(error) ? distributorMissing(address, error) : error;
  }
}

/** The error for an address that doesn't answer as a distributor does. */
export function distributorMissing(address: Address, cause?: unknown): FatalError {
  return new FatalError(
    "REWARD_DISTRIBUTOR_MISSING",
    `There is no reward distributor at ${address} on this chain. Check the address and the network.`,
    { cause },
  );
}

/** viem's errors for an answer that is empty, or doesn't fit the ABI. */
const UNDECODABLE = /ZeroData|AbiDecoding|OutOfBounds|IntegerOutOfRange/;

/** Whether the contract reverted or gave no usable answer, as opposed to the endpoint. */
export function isRefusal(error: unknown): boolean {
  if (error instanceof ContractRefused || isQuorateError(error, "CONTRACT_ERROR_UNKNOWN")) return true;

  const cause = isQuorateError(error) ? error.cause : undefined;
  return cause instanceof BaseError && cause.walk((each) => UNDECODABLE.test(Object(each).name)) !== null;
}
