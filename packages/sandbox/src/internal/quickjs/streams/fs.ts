import type { Readable, Writable } from "node:stream";
import type { Context } from "../compat/context.ts";
import { createFs as createCompatFs } from "../compat/fs.ts";
import { requireSupported } from "../compat/options.ts";

export { encodeData } from "../compat/fs.ts";

type Options = {
  readonly encoding?: BufferEncoding;
  readonly flags?: string;
  readonly start?: number;
  readonly end?: number;
  readonly highWaterMark?: number;
};
type Done = (error?: Error | null) => void;

const CHUNK_BYTES = 65_536;
const SUPPORTED = { fd: [null], fs: [], signal: [], autoClose: [true], emitClose: [true] };

/** Builds the compatibility layer's `node:fs`, with file streams. */
export function createFs(context: Context): { readonly promises: object } {
  const fs = createCompatFs(context) as typeof import("node:fs");
  const getStream = () => context.requireBase("stream") as typeof import("node:stream");

  function createReadStream(path: string, options?: Options | BufferEncoding): Readable {
    requireSupported("createReadStream", options, { ...SUPPORTED, flags: ["r", "r+", "rs"] });
    const { encoding, start = 0, end = Infinity, highWaterMark = CHUNK_BYTES } = toOptions(options);
    let content: Buffer;

    const construct = (done: Done): void =>
      open(stream, done, () => {
        content = fs.readFileSync(path).subarray(start, end + 1);
      });
    const pushChunk = (size: number): void => {
      const chunk = content.subarray(stream.bytesRead, stream.bytesRead + size);
      stream.bytesRead += chunk.length;
      stream.push(chunk.length === 0 ? null : chunk);
    };
    // As with a disk, the script's promises settle between two chunks.
    const read = (size: number): unknown => setImmediate(pushChunk, size);
    const close = (done?: Done): void => whenClosed(stream.destroy(), done);

    const readable = new (getStream().Readable)({ encoding, highWaterMark, construct, read });
    const stream = Object.assign(readable, { path, bytesRead: 0, close });
    return stream;
  }

  function createWriteStream(path: string, options?: Options | BufferEncoding): Writable {
    requireSupported("createWriteStream", options, { ...SUPPORTED, start: [] });
    const { encoding: defaultEncoding, flags = "w", highWaterMark = CHUNK_BYTES } = toOptions(options);

    const construct = (done: Done): void => open(stream, done, () => fs.writeFileSync(path, "", { flag: flags }));
    const writev = (chunks: readonly { readonly chunk: Buffer }[], done: Done): void => {
      const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk));
      fs.appendFileSync(path, bytes);
      stream.bytesWritten += bytes.length;
      setImmediate(done);
    };
    const close = (done?: Done): void => whenClosed(stream.end(), done);

    const writable = new (getStream().Writable)({ defaultEncoding, highWaterMark, construct, writev });
    const stream = Object.assign(writable, { path, bytesWritten: 0, close });
    return stream;
  }

  return Object.assign(fs, { createReadStream, createWriteStream });
}

function open(stream: Readable | Writable, done: Done, openFile: () => void): void {
  setImmediate(() => {
    try {
      openFile();
    } catch (error) {
      return done(error as Error);
    }
    done();
    stream.emit("open");
    stream.emit("ready");
  });
}

function whenClosed(stream: Readable | Writable, done: Done = () => {}): void {
  if (stream.closed) setImmediate(done);
  else stream.once("close", done);
}

function toOptions(options: Options | BufferEncoding | undefined): Options {
  return typeof options === "string" ? { encoding: options } : (options ?? {});
}
