// What to do with a call that every endpoint has failed: repeat it, wait, or throw one of the errors.

import { visibleText } from "@quorate/core/internal";
import {
  classifyBroadcastError,
  ENDPOINT_ANSWERS_LABEL,
  findHttpStatus,
  findRpcCode,
  listCauses,
  revertData,
} from "../rpc-errors.ts";
import { type Endpoint, isBroadcast, type RpcCall } from "./endpoint.ts";

/** An endpoint's error. */
export type Failure = { readonly endpoint: Endpoint; readonly call: RpcCall; readonly error: unknown };

const INTERNAL_ERROR = -32_603;
/** Unknown error, internal error, and three for an exceeded limit. */
const TRANSIENT_CODES = [-1, INTERNAL_ERROR, -32_005, -32_007, 429];
/** These are about the caller's account at the endpoint. */
const ACCESS_STATUSES: readonly unknown[] = [401, 402, 403];
const MAX_QUOTED_LENGTH = 160;

/** Whether a call failed at a rate limit that can be waited out. */
export function isThrottled({ endpoint, error }: Failure): boolean {
  return endpoint.findLimit?.(error) === "rate";
}

/** Whether the same call may succeed in a moment. */
export function isTransient(failure: Failure): boolean {
  const { endpoint, call, error } = failure;
  const isSkipped = [...listCauses(error)].some(({ name }) => name === "SilentServerError");
  if (isSkipped || isThrottled(failure)) return false;

  const code = findRpcCode(error);
  const status = findHttpStatus(error);
  if (status !== undefined) return status === 408 || status === 429 || status >= 500;
  if (code === undefined) return true;

  const isTooWide = call.method === "eth_getLogs" && endpoint.findLimit?.(error) === "range";
  return TRANSIENT_CODES.includes(code) && !isTooWide && revertData(error) === undefined;
}

/** Whether an error comes from a node that got the call, and not from a gateway or a quota in front of it. */
export function isNodeError(failure: Failure): boolean {
  const { error } = failure;
  return isRefusal(failure) || (isTransient(failure) && findRpcCode(error) !== undefined && !findHttpStatus(error));
}

/** Whether an endpoint objects to the call itself, such as to a range of blocks. */
export function isRefusal(failure: Failure): boolean {
  const { endpoint, error } = failure;
  const isAboutAccount = ACCESS_STATUSES.includes(findHttpStatus(error)) || endpoint.findLimit?.(error) === "plan";
  return findRpcCode(error) !== undefined && !isAboutAccount && !isThrottled(failure) && !isTransient(failure);
}

/** Whether another round can help. One endpoint's refusal only counts if the others have a worse record. */
export function isWorthRetrying(failures: readonly Failure[]): boolean {
  const [refusal, second] = failures.filter(isRefusal);
  const maxFailures = refusal?.endpoint.health.failures ?? Number.POSITIVE_INFINITY;

  const mayRecover = (failure: Failure): boolean =>
    isTransient(failure) && failure.endpoint.health.failures <= maxFailures;
  return second === undefined && failures.some(mayRecover);
}

/** Returns the error that says most about the call, with a line on what each endpoint answered. */
export function pickError(failures: readonly Failure[]): unknown {
  const rank = (failure: Failure): readonly number[] => {
    const { endpoint, call, error } = failure;
    const code = findRpcCode(error);
    const alike = failures.filter((other) => describe(other) === describe(failure));

    return [
      isBroadcast(call) ? rankBroadcastError(error) : 0,
      Number(code !== undefined),
      alike.length,
      Number(isRefusal(failure)),
      -endpoint.health.failures,
    ];
  };

  const best = failures.reduce((best, next) => (isHigher(rank(best), rank(next)) ? best : next));
  return failures.length === 1 ? best.error : addAnswers(best.error, failures);
}

/** A transaction is only rejected if no endpoint has it, or may have it. */
function rankBroadcastError(error: unknown): number {
  const code = findRpcCode(error);
  const verdict = classifyBroadcastError(error);

  if (verdict === "known") return 2;
  if (code !== undefined) return Number(code === INTERNAL_ERROR && verdict === "unknown");

  const status = findHttpStatus(error) ?? 500;
  const isUnreached = [...listCauses(error)].some(
    (cause) => cause.code === "ECONNREFUSED" || cause.code === "ENOTFOUND",
  );
  return Number(!isUnreached && (status >= 500 || status === 408));
}

function isHigher(a: readonly number[], b: readonly number[]): boolean {
  const index = a.findIndex((value, at) => value !== b[at]);
  return index >= 0 && (a[index] as number) > (b[index] as number);
}

/** The error keeps its class, by which viem and callers recognize it. */
function addAnswers(error: unknown, failures: readonly Failure[]): unknown {
  if (!(error instanceof Error) || error instanceof DOMException) return error;

  const answers = failures.map((failure) => `${failure.endpoint.name} (${describe(failure)})`);
  const endpointAnswers = `${ENDPOINT_ANSWERS_LABEL}${answers.join(", ")}.`;

  // Calls that a rate limiter turned away share one error. viem's wrappers repeat `metaMessages`.
  const addLine = (lines: readonly string[] = []): readonly string[] => [
    ...lines.filter((line) => !line.startsWith(ENDPOINT_ANSWERS_LABEL)),
    endpointAnswers,
  ];
  const message = addLine(error.message.split("\n")).join("\n");
  return Object.assign(error, { message, metaMessages: addLine(Object(error).metaMessages), endpointAnswers });
}

/** An endpoint's own words. */
function describe({ error }: Failure): string {
  const { details, shortMessage, message } = Object(error) as Readonly<Record<string, unknown>>;
  const [words = ""] = String(details || shortMessage || message).split("\n", 1);
  const text = visibleText(words.slice(0, MAX_QUOTED_LENGTH)).replace(/\.$/, "");

  const status = findHttpStatus(error);
  return status === undefined ? text : `HTTP ${status}: ${text}`;
}
