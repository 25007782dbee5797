import type { PreludeSnapshot } from "../internal/engine.ts";

/** Loads the snapshot of the newest JavaScript engine's prelude. Browsers go without, since it's a large download. */
export async function readSnapshot(): Promise<PreludeSnapshot> {
  const { PRELUDE_SNAPSHOT: snapshot } = await import("../generated/prelude-snapshot.ts");
  const { inflateSync } = process.getBuiltinModule("node:zlib");
  return { ...snapshot, blocks: inflateSync(Buffer.from(snapshot.blocks, "base64"), { chunkSize: 2 ** 20 }) };
}
