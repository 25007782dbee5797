import { isQuorateError, RetryableError } from "@quorate/core";
import { concatBytes } from "viem";

/**
 * Downloads a file over HTTP or HTTPS. Returns undefined if the URL has no file.
 *
 * @throws RetryableError `FILE_UNREACHABLE`; the signal's reason.
 */
export async function download(
  address: string,
  max: number,
  signal: AbortSignal,
  redirect: "follow" | "error" = "follow",
  onBytes?: (count: number) => void,
): Promise<Uint8Array | undefined> {
  const away = (why: string, cause?: unknown): RetryableError =>
    new RetryableError("FILE_UNREACHABLE", `${address} can't be read: ${why}.`, { cause });
  try {
    const response = await fetch(address, { signal, redirect });
    // An unread body would keep its connection open.
    if (!response.ok) await response.body?.cancel();
    if (response.status === 404) return undefined;
    if (!response.ok) throw away(`the server answered with status ${response.status}`);
    const chunks: Uint8Array[] = [];
    let size = 0;
    const write = (chunk: Uint8Array): void => {
      size += chunk.length;
      if (size > max) throw away(`it has more than ${max} bytes`);
      chunks.push(chunk);
      onBytes?.(chunk.length);
    };
    // WebKit can't iterate over a stream.
    await response.body?.pipeTo(new WritableStream({ write }));
    return concatBytes(chunks);
  } catch (error) {
    signal.throwIfAborted();
    throw isQuorateError(error) ? error : away("the server doesn't answer", error);
  }
}
