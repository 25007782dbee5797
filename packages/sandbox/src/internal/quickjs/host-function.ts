import type { Engine } from "@quorate/core/internal";
import type { EngineInput } from "../engine.ts";
import { hasStreams, isBare, isEarlier } from "../engines.ts";
import type { OutputBuffer, TailBuffer } from "../output.ts";
import type { DeterministicRandom } from "../random.ts";
import type { WrittenFile } from "../result.ts";
import { HostFailed, MemoryExceeded, ProgramExit } from "../stops.ts";
import { TRACE_PREFIX } from "../trace.ts";
import { builtinModule } from "./builtin-modules.ts";
import { CompatOperation, LOG_STREAM } from "./compat-operations.ts";
import type { ConsoleLog } from "./console-log.ts";
import { getLibrary } from "./libraries.ts";
import { type HostCalls, type Interpreter, readCString } from "./module.ts";
import type { OpenHashes } from "./open-hashes.ts";
import { Operation } from "./operations.ts";
import type { ReasonKeeper } from "./rejections.ts";
import { addModulePath, isUtf8, readSource } from "./source.ts";
import { findTimeZone } from "./time-zones.ts";
import { WrittenFiles } from "./written-files.ts";

/**
 * Fuel cost of host calls. The interpreter burns fuel five times as fast as a WebAssembly program, so calls cost more
 * here. The `fuel` benchmark compares each call's time with a plain loop that uses the same fuel.
 */
const FuelCost = {
  call: 20_000,
  /** Loading a module. The error for a missing one is the expensive part. */
  module: 100_000,
  /** Per copied byte. */
  copiedByte: 2,
  /** Per byte decoded as text. */
  textByte: 64,
  randomByte: 128,
  rejection: 20_000,
} as const;

/** The size of a QuickJS value. */
const VALUE_BYTES = 8;
/** Maximum bytes of text passed to the interpreter at once. */
const TEXT_CHUNK_BYTES = 2 ** 20;
/** Lower stream numbers are stdout and stderr. */
const FIRST_FILE_STREAM = 3;
/** Text decoding flags. */
const Decoding = { KeepsMark: 1, MustBeUtf8: 2 } as const;
/** Random numbers passed per call. The call costs as much as generating them. */
const RANDOM_NUMBERS = 256;

/** The state that the program's calls modify. */
type Streams = {
  readonly output: OutputBuffer;
  readonly diagnostics: TailBuffer;
  readonly random: DeterministicRandom;
  readonly log: ConsoleLog;
  readonly hashes: OpenHashes;
};

/**
 * The program's only way to call the host. Only the prelude has it, and passes it numbers, strings and its own buffers,
 * so no program code can run during a call.
 */
export class HostFunction implements HostCalls, ReasonKeeper {
  readonly #interpreter: Interpreter;
  readonly #ffi: ReturnType<Interpreter["quickjs"]["getFFI"]>;
  readonly #files: ReadonlyMap<string, Uint8Array>;
  readonly #contents: readonly Uint8Array[];
  readonly #streams: Streams;
  readonly #engine: Engine;
  readonly #isEarlier: boolean;
  readonly #isBare: boolean;
  readonly #written: WrittenFiles;
  readonly #onOpen: EngineInput["onOpen"];
  readonly #onTrace: EngineInput["onTrace"];
  #pieces: Iterator<string> | undefined;
  /** Once set, the program's calls have no effect. */
  hasEnded = false;
  /** The data that the prelude gets at startup. */
  readonly facts: {
    readonly args: readonly string[];
    readonly env: Readonly<Record<string, string>>;
    /** The readable files' names. The index after the last one is stdin. */
    readonly files: readonly string[];
    /** The program's own file name, in versions that expose it. */
    readonly program?: string;
  };

  constructor(interpreter: Interpreter, { manifest, files, onOpen, onTrace }: EngineInput, streams: Streams) {
    this.#interpreter = interpreter;
    this.#ffi = interpreter.quickjs.getFFI();
    this.#streams = streams;
    this.#files = files;
    this.#onOpen = onOpen;
    this.#onTrace = onTrace;
    this.#engine = manifest.engine;
    this.#isEarlier = isEarlier(manifest.engine);
    this.#isBare = isBare(manifest.engine);
    const names = [...files.keys()].filter((name) => name !== manifest.program).sort();
    const data = new Map(names.map((name) => [name, files.get(name) as Uint8Array]));
    this.#written = new WrittenFiles(data, manifest.limits.outputBytes);
    const input = manifest.stdin === undefined || manifest.stdin === manifest.program ? undefined : manifest.stdin;
    const contents = [...names, input].map((name) => (name === undefined ? undefined : files.get(name)));
    this.#contents = contents.map((bytes) => bytes ?? new Uint8Array(0));
    const env = Object.fromEntries(Object.entries(manifest.env).sort(([a], [b]) => (a < b ? -1 : 1)));
    this.facts = { args: manifest.args, env, files: names, ...(this.#isBare ? {} : { program: manifest.program }) };
  }

  /** The files to return with the output. */
  written(): readonly WrittenFile[] {
    return this.#written.written();
  }

  /** The most bytes that the written files had at once, including temporary ones. */
  get peakFileBytes(): number {
    return this.#written.peakBytes;
  }

  call(context: number, _count: number, values: number): number {
    if (this.hasEnded) return 0;
    this.#interpreter.charge(FuelCost.call);
    const number = (index: number): number =>
      this.#ffi.QTS_GetFloat64(context as never, (values + index * VALUE_BYTES) as never);
    const operation = number(0);
    switch (operation) {
      case Operation.Exit:
        throw new ProgramExit(this.#isEarlier ? number(1) >>> 0 : toExitCode(number(1)));
      case Operation.Bytes:
        return this.#newBuffer(context, this.#content(number(1)));
      case Operation.OpenText:
        this.#pieces = decodeInChunks(this.#content(number(1)), this.#isEarlier);
        return 0;
      case Operation.NextText:
        return this.#nextText(context);
      case Operation.Random:
        return this.#newBuffer(context, this.#randomNumbers());
      case Operation.WriteText:
        return this.#writeText(context, number(1), values + 2 * VALUE_BYTES, (text) => text);
      case Operation.WriteJson:
        return this.#writeText(context, number(1), values + 2 * VALUE_BYTES, (text) => this.#parseText(text));
      case Operation.WriteBytes: {
        const stream = number(1);
        this.#takeBytes(context, values + 2 * VALUE_BYTES, (bytes) => this.#write(stream, bytes));
        return 0;
      }
      case Operation.Wait:
        this.#interpreter.wait(number(1));
        return 0;
      case Operation.EncodeText:
        return this.#encode(context, values + VALUE_BYTES, (text) => text);
      case Operation.EncodeJson:
        return this.#encode(context, values + VALUE_BYTES, (text) => this.#parseText(text));
      case Operation.Decode:
        return this.#decode(context, values + VALUE_BYTES, number(2));
      case Operation.OpenFile: {
        const name = this.#text(context, values + VALUE_BYTES);
        if (name.startsWith(TRACE_PREFIX)) this.#onTrace?.(name.slice(TRACE_PREFIX.length));

        const opened = this.#written.open(name, number(2) === 1);
        return this.#newNumber(context, opened === undefined ? 0 : FIRST_FILE_STREAM + opened);
      }
      case Operation.Library: {
        const name = this.#text(context, values + VALUE_BYTES);
        return this.#newString(context, getLibrary(this.#engine, name));
      }
      default:
        return this.#callCompat(context, operation, values + VALUE_BYTES, number);
    }
  }

  /**
   * @param value The address of the operation's first argument.
   * @param number Reads an argument as a number, counting from 1.
   */
  #callCompat(context: number, operation: number, value: number, number: (index: number) => number): number {
    const { hashes, log } = this.#streams;
    // Handles are read first, because a call into the interpreter can move the memory that holds the data.
    const withHandle = (use: (handle: number, bytes: Uint8Array) => void) => use.bind(hashes, number(2));

    switch (operation) {
      case CompatOperation.OpenHash:
        return this.#newNumber(context, hashes.open(this.#name(context, value)));
      case CompatOperation.CopyHash:
        return this.#newNumber(context, hashes.copy(number(1)));
      case CompatOperation.SetHashKey:
        this.#takeBytes(context, value, withHandle(hashes.setKey));
        return 0;
      case CompatOperation.HashText:
        this.#takeText(context, value, withHandle(hashes.update));
        return 0;
      case CompatOperation.HashBytes:
        this.#takeBytes(context, value, withHandle(hashes.update));
        return 0;
      case CompatOperation.Digest:
        return this.#newBuffer(context, hashes.digest(number(1)));
      case CompatOperation.DigestHex:
        return this.#newString(context, toHex(hashes.digest(number(1))));
      case CompatOperation.TimeZone:
        return this.#newString(context, findTimeZone(this.#name(context, value)));
      case CompatOperation.DiscardLog:
        log.discard();
        return 0;
      default:
        throw new HostFailed(`there is no operation ${operation}`);
    }
  }

  loadModule(context: number, name: string): number {
    this.#interpreter.charge(FuelCost.module);
    const bytes = this.#files.get(name);
    if (bytes !== undefined) this.#onOpen?.(name);
    const source = bytes === undefined ? undefined : readSource(bytes);
    if (source !== undefined) return this.#newText(this.#withModulePath(source, name));

    const builtin = bytes === undefined && !this.#isBare ? builtinModule(this.#engine, name) : undefined;
    if (builtin !== undefined) return this.#newText(new TextEncoder().encode(builtin));

    const why = `There is no module "${name}" in the package.`;
    const ffi = this.#ffi;
    const error = ffi.QTS_NewError(context as never);
    // Define instead of assigning, which could trigger one of the program's setters.
    const [nothing, key, message] = [
      ffi.QTS_GetUndefined(),
      this.#newString(context, "message"),
      this.#newString(context, why),
    ];
    ffi.QTS_DefineProp(context as never, error, key as never, message as never, nothing, nothing, true, false, true);
    ffi.QTS_Throw(context as never, error);
    return 0;
  }

  keep(context: number, reason: bigint): number {
    this.#interpreter.charge(FuelCost.rejection);
    const address = this.#interpreter.allocate(VALUE_BYTES);
    new DataView(this.#interpreter.memory.buffer).setBigInt64(address, reason, true);
    const kept = assertAllocated(this.#ffi.QTS_DupValuePointer(context as never, address as never));
    this.#interpreter.free(address);
    return kept;
  }

  release(context: number, address: number): void {
    this.#ffi.QTS_FreeValuePointer(context as never, address as never);
  }

  #withModulePath(source: Uint8Array, name: string): Uint8Array {
    if (!hasStreams(this.#engine)) return source;
    this.#interpreter.charge(source.length * FuelCost.textByte);
    return new TextEncoder().encode(addModulePath(new TextDecoder().decode(source), name));
  }

  #content(file: number): Uint8Array {
    const bytes =
      file < this.#contents.length ? this.#contents[file] : this.#written.bytes(file - this.#contents.length);
    if (bytes === undefined) throw new HostFailed(`there is no file ${file}`);

    const name = this.facts.files[file];
    if (name !== undefined) this.#onOpen?.(name);
    return bytes;
  }

  #randomNumbers(): Uint8Array {
    const bytes = new Uint8Array(RANDOM_NUMBERS * 8);
    this.#interpreter.charge(bytes.length * FuelCost.randomByte);
    this.#streams.random.fill(bytes);
    const view = new DataView(bytes.buffer);
    for (let at = 0; at < bytes.length; at += 8) {
      view.setFloat64(at, Number(view.getBigUint64(at, true) >> 11n) / 2 ** 53, true);
    }
    return bytes;
  }

  #nextText(context: number): number {
    const piece = this.#pieces?.next();
    if (piece === undefined || piece.done === true) return 0;
    // Strings are passed NUL-terminated, so one that contains NUL is sent as JSON.
    const isPlain = !piece.value.includes("\0");
    this.#interpreter.charge(piece.value.length * FuelCost.textByte);
    return this.#newString(context, isPlain ? `=${piece.value}` : JSON.stringify(piece.value));
  }

  /** Returns the address of a NUL-terminated copy, which the interpreter frees. */
  #newText(bytes: Uint8Array): number {
    this.#interpreter.charge(bytes.length * FuelCost.copiedByte);
    const address = this.#interpreter.allocate(bytes.length + 1);
    const heap = this.#interpreter.heap();
    heap.set(bytes, address);
    heap[address + bytes.length] = 0;
    return address;
  }

  #newString(context: number, text: string): number {
    const address = this.#newText(new TextEncoder().encode(text));
    const value = assertAllocated(this.#ffi.QTS_NewString(context as never, address as never));
    this.#interpreter.free(address);
    return value;
  }

  #newBuffer(context: number, bytes: Uint8Array): number {
    this.#interpreter.charge(bytes.length * FuelCost.copiedByte);
    const address = this.#interpreter.allocate(bytes.length);
    this.#interpreter.heap().set(bytes, address);
    return assertAllocated(this.#ffi.QTS_NewArrayBuffer(context as never, address as never, bytes.length));
  }

  #newNumber(context: number, value: number): number {
    return assertAllocated(this.#ffi.QTS_NewFloat64(context as never, value));
  }

  /** Passes an interpreter string to a callback, and frees it afterward. */
  #takeText<T>(context: number, value: number, use: (text: Uint8Array) => T): T {
    const text = assertAllocated(this.#ffi.QTS_GetString(context as never, value as never));
    const result = use(readCString(this.#interpreter.heap(), text));
    this.#ffi.QTS_FreeCString(context as never, text as never);
    return result;
  }

  #text(context: number, value: number): string {
    return this.#takeText(context, value, (text) => new TextDecoder().decode(text));
  }

  /** Reads a name that the program chose, and that can have any length. */
  #name(context: number, value: number): string {
    const name = this.#text(context, value);
    this.#interpreter.charge(name.length * FuelCost.textByte);
    return name;
  }

  /** Passes an interpreter buffer to a callback. It's invalid afterward. */
  #takeBytes<T>(context: number, value: number, use: (bytes: Uint8Array) => T): T {
    const length = this.#ffi.QTS_GetArrayBufferLength(context as never, value as never);
    const copy = assertAllocated(this.#ffi.QTS_GetArrayBuffer(context as never, value as never));
    const result = use(this.#interpreter.heap().subarray(copy, copy + length));
    this.#interpreter.free(copy);
    return result;
  }

  /** Returns the UTF-8 bytes of a JSON-encoded string. */
  #parseText(json: Uint8Array): Uint8Array {
    this.#interpreter.charge(json.length * FuelCost.textByte);
    return new TextEncoder().encode(JSON.parse(new TextDecoder().decode(json)) as string);
  }

  #writeText(context: number, stream: number, value: number, read: (text: Uint8Array) => Uint8Array): number {
    this.#takeText(context, value, (text) => this.#write(stream, read(text)));
    return 0;
  }

  #encode(context: number, value: number, read: (text: Uint8Array) => Uint8Array): number {
    // The text is in memory that may move when the buffer is allocated.
    return this.#newBuffer(
      context,
      this.#takeText(context, value, (text) => read(text).slice()),
    );
  }

  #decode(context: number, value: number, how: number): number {
    const bytes = this.#takeBytes(context, value, (given) => given.slice());
    this.#interpreter.charge(bytes.length * FuelCost.textByte);
    if ((how & Decoding.MustBeUtf8) !== 0 && !isUtf8(bytes)) return this.#newNumber(context, 0);
    this.#pieces = decodeInChunks(bytes, (how & Decoding.KeepsMark) !== 0);
    return 0;
  }

  #write(stream: number, bytes: Uint8Array): void {
    this.#interpreter.charge(bytes.length * FuelCost.copiedByte);
    const { output, diagnostics, log } = this.#streams;

    if (stream >= FIRST_FILE_STREAM) this.#written.write(stream - FIRST_FILE_STREAM, bytes);
    else if (stream === 1) {
      output.write(bytes);
      if (output.length > 0) log.discard();
    } else {
      diagnostics.write(bytes);
      if (stream === LOG_STREAM) log.write(bytes);
      else log.writeError(bytes);
    }
  }
}

/** Converts a program's exit status. Anything but a 32-bit integer counts as a failure instead of being truncated. */
function toExitCode(code: number): number {
  return code === code >>> 0 || code === (code | 0) ? code >>> 0 : 1;
}

function toHex(bytes: Uint8Array): string {
  let hex = "";
  for (const byte of bytes) hex += byte.toString(16).padStart(2, "0");
  return hex;
}

/** Checks an address from the interpreter, where 0 means out of memory. */
function assertAllocated(address: number): number {
  if (address === 0) throw new MemoryExceeded();
  return address;
}

/** Decodes a file in chunks to save host memory. Invalid UTF-8 becomes U+FFFD. */
function* decodeInChunks(bytes: Uint8Array, keepsMark: boolean): Generator<string, void> {
  const decoder = new TextDecoder("utf-8", { ignoreBOM: keepsMark });
  for (let at = 0; at < bytes.length; at += TEXT_CHUNK_BYTES) {
    const end = at + TEXT_CHUNK_BYTES;
    yield decoder.decode(bytes.subarray(at, end), { stream: end < bytes.length });
  }
}
