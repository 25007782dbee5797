import type { Hex } from "viem";

/**
 * The meaning of an error from `eth_sendRawTransaction`. An unrecognized error doesn't mean that the transaction
 * failed.
 */
export type BroadcastVerdict =
  | "accepted"
  | "known"
  | "nonce-too-low"
  | "underpriced"
  | "insufficient-funds"
  | "invalid"
  | "unknown";

/** Yields an error and its causes. */
export function* listCauses(error: unknown): Iterable<Record<string, unknown>> {
  let current: unknown = error;
  for (let depth = 0; depth < 10 && typeof current === "object" && current !== null; depth += 1) {
    yield current as Record<string, unknown>;
    current = (current as { cause?: unknown }).cause;
  }
}

/** The code of an endpoint's JSON-RPC error. Undefined for a timeout or a broken connection. */
export function findRpcCode(error: unknown): number | undefined {
  return [...listCauses(error)].find(({ name }) => name === "RpcRequestError")?.code as number | undefined;
}

/** The status of a failed HTTP response. */
export function findHttpStatus(error: unknown): number | undefined {
  return [...listCauses(error)].map(({ status }) => status).find((status) => typeof status === "number");
}

/** Whether an error shows that an endpoint is alive. A gateway's error about it doesn't. */
export function isEndpointAnswer(error: unknown): boolean {
  return findRpcCode(error) !== undefined || findHttpStatus(error) === 429;
}

/** Joins the messages of an error and its causes, for matching against RPC error texts. */
export function errorText(error: unknown): string {
  const parts: string[] = [];
  for (const cause of listCauses(error)) {
    for (const field of ["message", "details", "shortMessage"]) {
      const value = cause[field];
      if (typeof value === "string") parts.push(value);
    }
  }
  return parts.join("\n").replace(CONTEXT_LINES, "");
}

/** Starts the line of an error's message that says what each endpoint answered. */
export const ENDPOINT_ANSWERS_LABEL = "RPC endpoints: ";
/** Neither the URL nor what the other endpoints answered says anything about an error. */
const CONTEXT_LINES = new RegExp(`^(URL: |${ENDPOINT_ANSWERS_LABEL}).*$`, "gm");

/** What each endpoint answered, as a sentence. Undefined unless the call failed at several. */
export function findEndpointAnswers(error: unknown): string | undefined {
  const { endpointAnswers } = [...listCauses(error)].find((cause) => "endpointAnswers" in cause) ?? {};
  return endpointAnswers as string | undefined;
}

/**
 * Classifies an error from `eth_sendRawTransaction`. Geth, Nethermind, Erigon, Besu, Reth, anvil and Hardhat word them
 * differently.
 */
export function classifyBroadcastError(error: unknown): BroadcastVerdict {
  const text = errorText(error);
  if (/already known|already imported|alreadyknown|known transaction|already in (the )?(mem)?pool/i.test(text))
    return "known";
  if (/nonce( is)? too low|oldnonce|nonce has already been used|lower than the (current|next) nonce/i.test(text))
    return "nonce-too-low";
  if (/insufficient (funds|balance)|doesn't have enough funds|sender doesn't have enough/i.test(text))
    return "insufficient-funds";
  if (
    /underpriced|fee too low|below minimum|less than (the )?block base fee|replacement.*(fee|price)|not enough to replace|maxfeepergas.*too low/i.test(
      text,
    )
  )
    return "underpriced";
  if (
    /intrinsic gas too low|exceeds block gas limit|gas limit.*(exceed|too high)|invalid (sender|signature|chain)|tx type not supported|initcode|rlp:/i.test(
      text,
    )
  )
    return "invalid";
  return "unknown";
}

/** Extracts the minimum priority fee, in wei per gas, from an RPC error that names one. */
export function parseMinPriorityFee(error: unknown): bigint | undefined {
  const [, needed] = /minimum needed (\d{1,30})/i.exec(errorText(error)) ?? [];
  return needed === undefined ? undefined : BigInt(needed);
}

/** OpenEthereum and older Nethermind prefix the data with a word. Geth and others return plain hex. */
const REVERTED = /^(?:reverted )?(0x(?:[0-9a-f]{2})+)$/i;

/** Extracts the revert data from an error of `eth_call` or `eth_estimateGas`. Undefined if there is none. */
export function revertDataIn(error: unknown): Hex | undefined {
  for (const cause of listCauses(error)) {
    const data = cause.data;
    const inner = typeof data === "object" && data !== null ? (data as { data?: unknown }).data : data;
    const found = typeof inner === "string" ? REVERTED.exec(inner)?.[1] : undefined;
    if (found !== undefined) return found as Hex;
  }
  return undefined;
}

/** Like {@link revertDataIn}, but returns `0x` for a revert without data. Undefined if the error isn't a revert. */
export function revertData(error: unknown): Hex | undefined {
  const isRevert = /revert|execution error|invalid opcode|out of gas|vm exception/i.test(errorText(error));
  return revertDataIn(error) ?? (isRevert ? "0x" : undefined);
}
