import { type IncomingMessage, request } from "node:http";

/**
 * Reads a whole request or response body. Node's `buffer` goes through a Blob, which takes longer than a small request.
 */
export function bodyOf(message: IncomingMessage): Promise<Buffer<ArrayBuffer>> {
  const chunks: Buffer[] = [];
  return new Promise((resolve, reject) => {
    message.on("data", (chunk: Buffer) => chunks.push(chunk));
    message.on("error", reject).on("end", () => resolve(Buffer.concat(chunks)));
  });
}

/**
 * A `fetch` replacement at half the cost, for tests that post JSON to a local node. Pass it to viem's `http` as
 * `fetchFn`.
 */
export async function postJson(url: string | URL | Request, { body, signal }: RequestInit = {}): Promise<Response> {
  const headers = { "content-type": "application/json" };
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    request(String(url), { method: "POST", headers, signal: signal ?? undefined }, resolve)
      .on("error", reject)
      .end(body);
  });
  return new Response(await bodyOf(answer), { status: answer.statusCode ?? 500, headers });
}
