import type { IncomingMessage, ServerResponse } from "node:http";
import { FatalError } from "@quorate/core";

/** What a route accepts. */
export type BodyLimits = {
  /** Maximum size in bytes. */
  readonly most: number;
  /** Content types. */
  readonly types: readonly string[];
};

/**
 * Reads a request's unconsumed body. It stops reading as soon as the limit is exceeded.
 *
 * @throws FatalError `PAYLOAD_TOO_LARGE`, `UNSUPPORTED_MEDIA_TYPE`, or `MALFORMED_URL` if the body was truncated.
 */
export async function readBody(
  request: IncomingMessage,
  response: ServerResponse,
  { most: max, types }: BodyLimits,
): Promise<Buffer> {
  const { "content-type": type = "", "content-encoding": encoding = "identity" } = request.headers;
  if (!types.includes(type.split(";", 1)[0]?.trim().toLowerCase() ?? ""))
    throw new FatalError("UNSUPPORTED_MEDIA_TYPE", `Send the body with Content-Type: ${types[0]}.`);
  if (encoding.toLowerCase() !== "identity")
    throw new FatalError("UNSUPPORTED_MEDIA_TYPE", "Compressed bodies are not accepted. Send it uncompressed.");
  const refuse = (): FatalError => {
    request.pause();
    response.setHeader("Connection", "close");
    return new FatalError("PAYLOAD_TOO_LARGE", `The body is larger than ${max} bytes, which is the limit here.`);
  };
  if (Number(request.headers["content-length"] ?? 0) > max) throw refuse();
  return new Promise((resolve, reject) => {
    const onCut = (): void => reject(new FatalError("MALFORMED_URL", "The request ended before its body did."));
    const parts: Buffer[] = [];
    let size = 0;
    const onData = (part: Buffer): void => {
      size += part.length;
      if (size <= max) return void parts.push(part);
      request.off("data", onData);
      reject(refuse());
    };
    request
      .on("data", onData)
      .once("end", () => resolve(Buffer.concat(parts)))
      .once("error", onCut)
      .once("close", onCut);
  });
}
