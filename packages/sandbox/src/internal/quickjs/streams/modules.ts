import type { Readable } from "node:stream";
import { createReadline } from "./readline.ts";

type Modules = {
  readonly stream: typeof import("node:stream");
  readonly stringDecoder: object;
  readonly readline: { readonly promises: object };
  readonly openStdin: () => Readable;
};

/** Loads the npm copies of Node's own streams, and builds the modules that rest on them. */
export function createModules(): Modules {
  const stream = require("readable-stream") as Modules["stream"];

  // They keep their synchronous `write`, and become something that a stream can be piped to.
  for (const output of [process.stdout, process.stderr]) {
    Object.setPrototypeOf(output, new stream.Writable({ autoDestroy: false }));
  }

  return {
    stream,
    stringDecoder: require("string_decoder/"),
    readline: createReadline(),
    openStdin: () => Object.assign(require("node:fs").createReadStream("/dev/stdin"), { fd: 0 }),
  };
}
