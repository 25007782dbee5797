// JSON-RPC to an external signer. A person answers, so there's no timeout and no retry. `fetch` would give up after
// five minutes, and might use a proxy.
import { request as requestHttp } from "node:http";
import { request as requestHttps } from "node:https";
import { connect } from "node:net";
import { resolve } from "node:path";
import type { Readable } from "node:stream";
import { endpointName, FatalError, isLoopbackUrl } from "@quorate/core/internal";
import * as z from "zod";

/** The signer answered with an error. */
export class SignerRpcError extends Error {
  readonly code: number;

  constructor({ code, message }: { readonly code: number; readonly message: string }) {
    super(message.split("\n", 1)[0]?.slice(0, 300));
    this.code = code;
  }
}

/** Far more than the largest answer, which is a signed deployment. */
const MAX_ANSWER_LENGTH = 2 ** 20;

const answerSchema = z.object({
  result: z.unknown().optional(),
  error: z.object({ code: z.number(), message: z.string() }).nullish(),
});

const isUrl = (endpoint: string): boolean => /^[a-z]+:\/\//i.test(endpoint);

/**
 * Parses `--signer`: a URL, or the path of an IPC socket.
 *
 * @throws FatalError `USAGE_SIGNER`
 */
export function parseEndpoint(text: string): string {
  const isHostAndPort = /^[^/\\]+:\d+(\/|$)/.test(text);
  if (!isUrl(text) && !isHostAndPort) return resolve(text);
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol === "https:" || (url?.protocol === "http:" && isLoopbackUrl(text))) return url.href;
  throw new FatalError(
    "USAGE_SIGNER",
    "--signer takes an http:// URL on this machine, an https:// URL, or the path of an IPC socket. " +
      "For example: --signer http://127.0.0.1:1248",
  );
}

/** Whether an endpoint is an IPC socket or a loopback URL. */
export function isLocalEndpoint(endpoint: string): boolean {
  return !isUrl(endpoint) || isLoopbackUrl(endpoint);
}

/** An endpoint without any credentials in its URL. */
export function formatEndpoint(endpoint: string): string {
  return isUrl(endpoint) ? `${new URL(endpoint).protocol}//${endpointName(endpoint)}` : endpoint;
}

/**
 * Sends one request, and waits until it's answered or aborted.
 *
 * @throws SignerRpcError if the signer answers with an error. After any other error, it may have acted.
 */
export async function callSigner(
  endpoint: string,
  method: string,
  params: readonly unknown[],
  signal: AbortSignal,
): Promise<unknown> {
  signal.throwIfAborted();
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
  const stream = isUrl(endpoint) ? await post(endpoint, body, signal) : writeToSocket(endpoint, body, signal);
  let text = "";
  for await (const chunk of stream.setEncoding("utf8")) {
    text += chunk;
    if (text.length > MAX_ANSWER_LENGTH) break;
    // A socket stays open, so the answer ends where it's valid JSON.
    const { data } = answerSchema.safeParse(parseJson(text));
    if (data?.error) throw new SignerRpcError(data.error);
    if (data?.result !== undefined) return data.result;
  }
  throw new Error(text === "" ? "the connection closed" : "its answer isn't JSON-RPC");
}

/** Ignores the status, because Frame sends its refusals with 401. */
function post(url: string, body: string, signal: AbortSignal): Promise<Readable> {
  // Signers show the origin in their prompts, and Frame remembers its permission and chain.
  const headers = { "content-type": "application/json", origin: "quorate" };
  const request = url.startsWith("https:") ? requestHttps : requestHttp;
  return new Promise((answered, failed) => {
    request(url, { method: "POST", headers, agent: false, signal }, answered).on("error", failed).end(body);
  });
}

function writeToSocket(path: string, body: string, signal: AbortSignal): Readable {
  const socket = connect({ path, signal });
  socket.write(`${body}\n`);
  return socket;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
