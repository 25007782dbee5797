import { FatalError, RetryableError } from "@quorate/core";
import { download } from "../../common/download.ts";
import { limitSignal } from "../../common/limit-signal.ts";
import { type Directory, directorySchema } from "./directory.ts";

/** Where a server hands out its directory. */
export const DIRECTORY_PATH = "/directory.json";

/** Work shouldn't wait longer for a server that hangs. */
export const REFRESH_TIMEOUT_MS = 3_000;

const MAX_BYTES = 1024 ** 2;

/**
 * Downloads a server's directory, unverified.
 *
 * @throws RetryableError `FILE_UNREACHABLE`; FatalError `USAGE_NETWORK`
 */
export async function fetchDirectory(
  server: string,
  signal: AbortSignal | undefined,
  timeoutMs = 10_000,
): Promise<Directory> {
  const limited = limitSignal(signal, timeoutMs);
  const bytes = await download(`${server}${DIRECTORY_PATH}`, MAX_BYTES, limited, "error").catch((cause) => {
    if (signal?.aborted || !limited.aborted) throw cause;
    throw new RetryableError("FILE_UNREACHABLE", `${server} didn't answer in time.`, { cause });
  });

  try {
    return directorySchema.parse(JSON.parse(new TextDecoder().decode(bytes)));
  } catch (cause) {
    throw new FatalError("USAGE_NETWORK", `${server} serves no market that this version can join.`, { cause });
  }
}
