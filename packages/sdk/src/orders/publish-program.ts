import { jobOrdersAbi } from "@quorate/abi";
import { FatalError } from "@quorate/core";
import { checkArguments, type OptionNames } from "@quorate/core/internal";
import { type Address, bytesToHex, encodeFunctionData, size } from "viem";
import type { MarketClient } from "../chain/clients/market-client.ts";
import { sendCall } from "../chain/sending/send-call.ts";
import type { WriteOptions, WriteResult } from "../chain/sending/types.ts";
import { listProgramFiles, type OrderProgram } from "./program.ts";

/** Nodes don't relay a transaction above 128 KiB. This leaves room for its other fields. */
const MAX_CALLDATA_BYTES = 130_000;

/** Parameters of {@link publishOrderProgram}. */
export type PublishOrderProgramParameters = WriteOptions & {
  /** Address of the `JobOrders` contract. */
  readonly jobOrders: Address;
  /** From `toOrderProgram`. */
  readonly program: OrderProgram;
};

const PARAMETERS: OptionNames<PublishOrderProgramParameters> = {
  program: true,
  jobOrders: true,
  signal: true,
  timeoutMs: true,
  confirmations: true,
  onSigned: true,
  onSent: true,
};

/**
 * Publishes a program on chain, for everyone to read. Publishing it again only costs gas. Shared files aren't included.
 *
 * @throws FatalError `ORDER_PROGRAM_INVALID` if it's too large for a transaction; the errors of a write action.
 */
export async function publishOrderProgram(
  client: MarketClient,
  parameters: PublishOrderProgramParameters,
): Promise<WriteResult> {
  checkArguments("publishOrderProgram", { parameters: [parameters, PARAMETERS] });
  const { jobOrders, program, ...options } = parameters;

  const files = listProgramFiles(program.package).map(({ name, content }) => ({ name, content: bytesToHex(content) }));
  const data = encodeFunctionData({ abi: jobOrdersAbi, functionName: "publish", args: [files] });
  if (size(data) > MAX_CALLDATA_BYTES) {
    throw new FatalError(
      "ORDER_PROGRAM_INVALID",
      `Publishing this program takes ${size(data)} bytes, and a transaction holds ${MAX_CALLDATA_BYTES}. ` +
        "Nothing was sent. Make its large files shared files, which relays and keepers store.",
    );
  }
  return await sendCall(client, { to: jobOrders, data, value: 0n }, options);
}
