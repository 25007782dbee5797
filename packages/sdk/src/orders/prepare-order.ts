import {
  type Block,
  completePackage,
  decodePackage,
  encodePackage,
  FatalError,
  isQuorateError,
  RetryableError,
  readSharedFile,
  type SharedFile,
  shareFile,
} from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import { findLauncher } from "@quorate/sandbox/internal/project";
import { bytesToHex, type Hex, hexToBytes } from "viem";
import { runLocally } from "../jobs/local-run.ts";
import { fetchOrderProgram } from "./fetch-program.ts";
import type { KeeperContext } from "./keeper.ts";
import { type OrderProgram, toOrderProgram, withOrderInput } from "./program.ts";

/** An order's program, and what it gives on this machine. */
export type PreparedOrder = {
  readonly program: OrderProgram;
  readonly result: Exclude<RunResult, { kind: "report" }>;
  /** Whether it took at most half of its time limit, so that slower providers finish it too. */
  readonly hasTimeToSpare: boolean;
};

/**
 * Loads an order's program and runs it on the input.
 *
 * @throws FatalError `ORDER_DECLINED`, `ORDER_PROGRAM_INVALID`; RetryableError `ORDER_PROGRAM_UNAVAILABLE`,
 *   `LOCAL_RUN_UNFINISHED`.
 */
export async function prepareOrder(context: KeeperContext): Promise<PreparedOrder> {
  const { decline, run, signal } = context;
  const program = await loadProgram(context);
  const pkg = withOrderInput(program, hexToBytes(context.input));
  requireAccepted(decline?.(pkg));

  const whole = await completePackage(pkg, (file) => readShared(context, file));
  const result = await runLocally({ run }, whole, signal);
  signal.throwIfAborted();
  context.onEvent?.({ type: "ran", result });

  if (result.kind === "report") {
    throw new RetryableError(
      "LOCAL_RUN_UNFINISHED",
      `This machine couldn't finish the order's program: ${result.detail}. Nothing was staked.`,
    );
  }
  requireAccepted(decline?.(pkg, result));
  return { program, result, hasTimeToSpare: 2 * result.usage.elapsedMs <= pkg.manifest.limits.wallTimeMs };
}

function requireAccepted(reason: string | undefined): void {
  if (reason !== undefined) throw new FatalError("ORDER_DECLINED", `The order is left to other keepers: ${reason}.`);
}

async function loadProgram({ client, jobOrders, order, programStore, signal }: KeeperContext): Promise<OrderProgram> {
  const { programId } = order;
  const key = `program-${programId.slice(2)}`;
  const cached = parseCached(await programStore?.get(key).catch(() => undefined));
  if (cached?.id === programId) return cached;

  const program = await fetchOrderProgram(client, { jobOrders, programId, signal });
  // A full disk mustn't cost the order.
  await programStore?.put(key, JSON.stringify(bytesToHex(encodePackage(program.package)))).catch(() => {});
  return program;
}

function parseCached(text: string | undefined): OrderProgram | undefined {
  try {
    return text === undefined ? undefined : toOrderProgram(decodePackage(hexToBytes(JSON.parse(text) as Hex)));
  } catch {
    return undefined;
  }
}

/** Collects the blocks of a program's shared files, to upload those that relays lack. */
export async function loadSharedBlocks(context: KeeperContext, program: OrderProgram): Promise<readonly Block[]> {
  const blocks: Block[] = [];
  for (const file of Object.values(program.package.manifest.shared ?? {})) await readShared(context, file, blocks);
  return blocks;
}

/** Reads a shared file from the cache, the installation or a relay, and adds its blocks to `blocks`. */
async function readShared(context: KeeperContext, file: SharedFile, blocks: Block[] = []): Promise<Uint8Array> {
  const { relays, signal, readInstalledFile, cacheBlock = (_, fetch) => fetch() } = context;
  let installed: readonly Block[] | undefined;
  const fetch = async (cid: string): Promise<Uint8Array> => {
    if (installed === undefined) {
      const bytes = findLauncher(file) ?? (await readInstalledFile?.(file));
      installed = bytes === undefined ? [] : shareFile(bytes).blocks;
    }
    return installed.find((block) => block.cid === cid)?.bytes ?? relays.getBlock(cid, { signal });
  };

  try {
    return await readSharedFile(file, async (cid) => {
      const bytes = await cacheBlock(cid, () => fetch(cid));
      blocks.push({ cid, bytes });
      return bytes;
    });
  } catch (cause) {
    if (isQuorateError(cause, "PACKAGE_MISMATCH") || isQuorateError(cause, "PACKAGE_MALFORMED")) {
      const message = `Providers can't run this program: its shared file ${file.cid} isn't as described.`;
      throw new FatalError("ORDER_PROGRAM_INVALID", message, { cause });
    }
    if (!isQuorateError(cause, "BLOCK_NOT_FOUND")) throw cause;
    throw new RetryableError(
      "ORDER_PROGRAM_UNAVAILABLE",
      `Neither this machine nor a relay has the program's shared file ${file.cid}. Nothing was staked. ` +
        "Run any job with that file to upload it again. Otherwise the order expires and is refunded.",
      { cause },
    );
  }
}
