// Stores and fetches content-addressed blocks.
import { MAX_BLOCK_BYTES, verifyBlockAsync } from "@quorate/core";
import { relayError } from "../errors.ts";
import { MAX_MESSAGE_BYTES } from "../limits.ts";
import { blockStateSchema } from "../pages.ts";
import { routes, routeUrl } from "../routes.ts";
import type { FanOut } from "./fan-out.ts";
import { badResponse, exchangeBytes, parseJson } from "./transport.ts";
import type { CallOptions, PutBlockOptions, RelayClient } from "./types.ts";

/** Creates a relay client's calls for blocks. */
export function createBlockCalls(
  { askAny, writeAll }: FanOut,
  fetch_: typeof fetch,
  timeoutMs: number,
): Pick<RelayClient, "putBlock" | "getBlock" | "checkBlock"> {
  async function fetchBlock(url: string, cid: string, signal: AbortSignal): Promise<Uint8Array> {
    const target = routeUrl(url, routes.getBlock, { cid }, { format: "raw" });
    const bytes = await exchangeBytes(fetch_, {
      url: target,
      method: "GET",
      headers: { accept: "application/vnd.ipld.raw" },
      signal,
      timeoutMs,
      maxBytes: MAX_BLOCK_BYTES,
    });

    if (!(await verifyBlockAsync(cid, bytes))) throw badResponse(target, "its bytes don't match the CID");
    return bytes;
  }

  /** Returns a block's expiry at a relay in Unix seconds, or 0 if it's missing or unknown. */
  async function getBlockExpiry(url: string, cid: string, signal: AbortSignal): Promise<number> {
    const target = routeUrl(url, routes.getBlockState, { cid });
    const headers = { accept: "application/json" };
    try {
      const exchange = { url: target, method: "GET" as const, headers, signal, timeoutMs, maxBytes: MAX_MESSAGE_BYTES };
      return blockStateSchema.parse(parseJson(await exchangeBytes(fetch_, exchange), target)).expiry;
    } catch {
      signal.throwIfAborted();
      return 0;
    }
  }

  return {
    putBlock: async (cid, bytes, { signal, until }: PutBlockOptions = {}) => {
      if (!(await verifyBlockAsync(cid, bytes))) {
        throw relayError("BLOCK_MISMATCH", `The bytes don't match ${cid.slice(0, 80)}, or are larger than 1 MiB.`);
      }

      // It's read when sent, so a page's main thread copies it once for all relays.
      const body = new Blob([new Uint8Array(bytes)]);
      return writeAll(`The block ${cid}`, signal, async (url, inner) => {
        if (until !== undefined && (await getBlockExpiry(url, cid, inner)) >= until) return;

        await exchangeBytes(fetch_, {
          url: routeUrl(url, routes.putBlock, { cid }),
          method: "PUT",
          headers: { "content-type": "application/vnd.ipld.raw", accept: "application/json" },
          body,
          signal: inner,
          timeoutMs: 3 * timeoutMs,
          maxBytes: MAX_MESSAGE_BYTES,
        });
      });
    },

    getBlock: (cid, { signal }: CallOptions = {}) => askAny(cid, signal, fetchBlock),

    checkBlock: (cid, { signal }: CallOptions = {}) =>
      askAny(cid, signal, async (...where) => {
        if ((await getBlockExpiry(...where)) === 0) await fetchBlock(...where);
      }),
  };
}
