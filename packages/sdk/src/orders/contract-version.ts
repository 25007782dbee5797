import { jobOrdersAbi } from "@quorate/abi";
import { BaseError, ContractFunctionRevertedError, ExecutionRevertedError } from "viem";
import { toContractError } from "../errors.ts";
import type { Keeper } from "./keeper.ts";

/**
 * Reads the version of `JobOrders`. Version 1 has no function for that, so a revert means 1.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function getContractVersion({ client, jobOrders }: Pick<Keeper, "client" | "jobOrders">): Promise<number> {
  try {
    return Number(await client.public.readContract({ address: jobOrders, abi: jobOrdersAbi, functionName: "version" }));
  } catch (error) {
    if (error instanceof BaseError && error.walk(isRevert) !== null) return 1;
    throw toContractError(error);
  }
}

function isRevert(error: unknown): boolean {
  return error instanceof ContractFunctionRevertedError || error instanceof ExecutionRevertedError;
}
