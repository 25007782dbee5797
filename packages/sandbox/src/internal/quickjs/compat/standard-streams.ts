import type { Context } from "./context.ts";

type Stream = { write(data: unknown, encoding?: unknown, callback?: unknown): boolean };

/** Makes `process.stdout.write` and `process.stderr.write` honor their encoding and callback. */
export function installStandardStreams({ load, send }: Context): void {
  const { stdout, stderr } = (globalThis as unknown as { readonly process: Record<"stdout" | "stderr", Stream> })
    .process;

  for (const [index, stream] of [stdout, stderr].entries()) {
    stream.write = (data, encoding, callback = encoding) => {
      send(
        index + 1,
        typeof encoding === "string" ? load<typeof import("./fs.ts")>("fs").encodeData(data, encoding) : data,
      );
      if (typeof callback === "function") queueMicrotask(callback as () => void);
      return true;
    };
  }
}
