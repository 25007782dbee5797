import { toFunctionSelector } from "viem";
import { read } from "../chain/reading/read.ts";
import type { Keeper } from "./keeper.ts";

const PUSH4 = "63";

/**
 * Whether `JobOrders` is version 1, which has no `version()`. This looks for that function in the code, because RPC
 * endpoints word an empty revert in too many ways to tell it from their own failures.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function isVersion1({ client, jobOrders }: Pick<Keeper, "client" | "jobOrders">): Promise<boolean> {
  const code = (await read(client.public.getCode({ address: jobOrders }))) ?? "0x";
  return !code.includes(PUSH4 + toFunctionSelector("version()").slice(2));
}
