/** A child that runs many programs in sequence, with packages on stdin and results on stdout. */
import { writeSync } from "node:fs";
import { decodeInput, encodeResult, frameLength } from "../internal/frames.ts";
import { runEngine } from "../internal/run-engine.ts";

function send(bytes: Uint8Array): void {
  for (let offset = 0; offset < bytes.length; ) {
    try {
      offset += writeSync(1, bytes, offset);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
    }
  }
}

const chunks: Uint8Array[] = [];
for await (const chunk of process.stdin) chunks.push(chunk as Uint8Array);
for (let rest: Uint8Array = Buffer.concat(chunks); rest.length > 0; ) {
  const end = frameLength(rest);
  const { manifest, files } = decodeInput(rest.subarray(0, end));
  const result = await runEngine({ manifest, files });
  for (const part of encodeResult(result)) send(part);
  rest = rest.subarray(end);
}
