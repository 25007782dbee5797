import type { Readable, Writable } from "node:stream";
import { type Call, requireEngine } from "./engine.ts";
import { type FsCalls, toOptions } from "./fs-calls.ts";

type Options = {
  readonly encoding?: BufferEncoding;
  readonly flags?: string;
  readonly fd?: number | null;
  readonly start?: number;
  readonly end?: number;
  readonly highWaterMark?: number;
};
type Done = (error?: Error | null) => void;
type FileStream = { fd: unknown; bytesRead: number; bytesWritten: number };

export type StreamClasses = Record<"ReadStream" | "WriteStream", new (path: unknown, options?: unknown) => object>;

const CHUNK_BYTES = 65_536;

/** They're plain functions, because graceful-fs applies them to its own objects. */
export function createStreamClasses(calls: FsCalls): StreamClasses {
  const streams = requireEngine<Record<"Readable" | "Writable", Call>>("stream");

  function ReadStream(this: Readable & FileStream, path: unknown, options?: unknown): void {
    const { encoding, flags, fd, start, end = Infinity, highWaterMark = CHUNK_BYTES } = toOptions(options) as Options;

    const pushChunk = (size: number): void => {
      const position = (start ?? 0) + this.bytesRead;
      const chunk = Buffer.alloc(Math.max(0, Math.min(size, end + 1 - position)));
      const length = calls.read?.(this.fd, chunk, 0, chunk.length, start === undefined ? null : position) as number;
      this.bytesRead += length;
      this.push(length === 0 ? null : chunk.subarray(0, length));
    };
    const construct = (done: Done): void => open(this, () => calls.open?.(path, flags), done);
    const read = (size: number): unknown => setImmediate(pushChunk, size);

    streams.Readable.call(this, { encoding, highWaterMark, construct, read });
    Object.assign(this, { path, fd, bytesRead: 0, close: (done?: Done) => whenClosed(this.destroy(), done) });
  }

  function WriteStream(this: Writable & FileStream, path: unknown, options?: unknown): void {
    const { encoding, flags = "w", fd, start, highWaterMark = CHUNK_BYTES } = toOptions(options) as Options;

    const writev = (chunks: readonly { readonly chunk: Buffer }[], done: Done): void => {
      for (const { chunk } of chunks) {
        calls.write?.(this.fd, chunk, 0, chunk.length, start === undefined ? null : start + this.bytesWritten);
        this.bytesWritten += chunk.length;
      }
      setImmediate(done);
    };
    const construct = (done: Done): void => open(this, () => calls.open?.(path, flags), done);

    streams.Writable.call(this, { defaultEncoding: encoding, highWaterMark, construct, writev });
    Object.assign(this, { path, fd, bytesWritten: 0, close: (done?: Done) => whenClosed(this.end(), done) });
  }

  Object.setPrototypeOf(ReadStream.prototype, streams.Readable.prototype);
  Object.setPrototypeOf(WriteStream.prototype, streams.Writable.prototype);
  return { ReadStream, WriteStream } as unknown as StreamClasses;
}

function open(stream: (Readable | Writable) & FileStream, openFile: () => unknown, done: Done): void {
  try {
    stream.fd ??= openFile();
  } catch (error) {
    setImmediate(done, error as Error);
    return;
  }

  setImmediate(() => {
    done();
    stream.emit("open", stream.fd);
    stream.emit("ready");
  });
}

function whenClosed(stream: Readable | Writable, done: Done = () => {}): void {
  if (stream.closed) setImmediate(done);
  else stream.once("close", done);
}
