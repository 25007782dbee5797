import * as quickjsPackage from "@jitl/quickjs-wasmfile-release-sync";
import {
  newQuickJSWASMModuleFromVariant,
  type QuickJSSyncVariant,
  type QuickJSWASMModule,
} from "quickjs-emscripten-core";
import { PAGE_BYTES } from "../engine.ts";
import { FuelExhausted, HostFailed, MemoryExceeded } from "../stops.ts";
import { FUEL_EXPORT, TABLE_EXPORT } from "../wasm/instrument.ts";
import { ClockReads } from "./clock-reads.ts";
import { RejectionTracker } from "./rejections.ts";

/** Pages that the interpreter itself needs for its data, its stack and an empty heap. */
export const QUICKJS_INITIAL_PAGES = 256;
/** Pages that the interpreter can use at most. */
const QUICKJS_MAX_PAGES = 32_768;

/** The virtual clock starts at 2000-01-01T00:00:00Z. */
const CLOCK_START_MS = 946_684_800_000;
const CLOCK_STEP_MS = 0.001;
/** Fuel cost of reading the clock, and of splitting a date into fields. */
const FUEL_PER_CLOCK = 5_000;
const FUEL_PER_DATE = 20_000;

/**
 * Handles the interpreter's host calls. Values are passed by address, and 0 is `undefined`. The interpreter can't catch
 * exceptions from these functions, so they end the run.
 */
export type HostCalls = {
  /** The single host function. */
  call(context: number, count: number, values: number): number;
  /**
   * Returns the address of a module's source, which the interpreter frees, or 0 after throwing inside the interpreter.
   */
  loadModule(context: number, name: string): number;
};

/** A fresh interpreter and the host's handles to it. */
export type Interpreter = {
  readonly quickjs: QuickJSWASMModule;
  readonly memory: WebAssembly.Memory;
  /** Remaining fuel. A negative value stops the interpreter at the next function or loop. */
  readonly fuel: WebAssembly.Global<"i64">;
  readonly rejections: RejectionTracker;
  /** Whether the program was denied memory beyond its limit. */
  growthRefused(): boolean;
  /** The heap size that the program last asked for, if its stated limit would have refused that. */
  requestedInHeadroom(): number | undefined;
  /** Installs the host call handlers. */
  serve(calls: HostCalls): void;
  /** Charges fuel for host work. */
  charge(amount: number): void;
  /** Advances the virtual clock to a time in milliseconds, if that's later. */
  wait(until: number): void;
  /** Starts to count the reads of the clock. */
  watchClock(): ClockReads;
  /** Allocates interpreter memory. Never returns address 0, where the interpreter's own data starts. */
  allocate(bytes: number): number;
  free(address: number): void;
  /** A view of the interpreter's current memory. */
  heap(): Uint8Array;
};

const compiled = new Map<boolean, Promise<WebAssembly.Module>>();

/** The parts of Node that {@link unpack} uses. */
type Host = {
  readonly process?: {
    getBuiltinModule?(name: "node:zlib"): { inflateSync(bytes: Uint8Array, options: object): Uint8Array };
  };
  readonly Buffer?: { from(text: string, encoding: "base64"): Uint8Array };
};

/** Decodes base64 and inflates it. For the portable way, Node would load and compile its whole HTTP client. */
function unpack(text: string): Uint8Array | Promise<ArrayBuffer> {
  const host = globalThis as unknown as Host;
  const zlib = host.process?.getBuiltinModule?.("node:zlib");
  if (zlib && host.Buffer) return zlib.inflateSync(host.Buffer.from(text, "base64"), { chunkSize: 2 ** 20 });

  const letters = atob(text);
  const packed = new Uint8Array(letters.length);
  for (let at = 0; at < packed.length; at += 1) packed[at] = letters.charCodeAt(at);
  return new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream("deflate"))).arrayBuffer();
}

/**
 * Compiles the interpreter, once per process.
 *
 * @param isEarlier Whether to use legacy fuel counting.
 */
function compileInterpreter(isEarlier: boolean): Promise<WebAssembly.Module> {
  const compile = async (): Promise<WebAssembly.Module> => {
    const text = isEarlier
      ? (await import("../../generated/quickjs-module-earlier.ts")).QUICKJS_MODULE
      : (await import("../../generated/quickjs-module.ts")).QUICKJS_MODULE;
    return WebAssembly.compile((await unpack(text)) as BufferSource);
  };
  const compiling = compiled.get(isEarlier) ?? compile();
  compiled.set(isEarlier, compiling);
  return compiling;
}

// The package's types describe its CommonJS form, in which the default export is one level deeper.
const baseVariant = quickjsPackage.default as unknown as QuickJSSyncVariant;

/** The parts of Emscripten's module that the host calls directly. The binding allocates with the same function. */
type Support = { _malloc(bytes: number): number; _free(address: number): void };

/** Emscripten's loader, with documented options that the package's types omit. */
type Loader = (options: {
  readonly wasmMemory: WebAssembly.Memory;
  instantiateWasm(imports: WebAssembly.Imports, done: (instance: WebAssembly.Instance) => void): object;
  print(text: string): void;
  printErr(text: string): void;
}) => Promise<Support>;

/**
 * Starts a deterministic interpreter. Emscripten's imports for the clock, time zone, locale and timers are replaced. So
 * are those for host calls, because the binding would let the program catch host errors.
 *
 * @param isEarlier Whether to use legacy fuel counting.
 * @param statedBytes In a run with headroom, the maximum that a provider would have.
 * @param shiftMs What a preview adds to the clock.
 */
export async function startInterpreter(
  maxMemoryBytes: number,
  isEarlier: boolean,
  statedBytes: number = maxMemoryBytes,
  shiftMs = 0,
): Promise<Interpreter> {
  const maximum = Math.min(Math.floor(maxMemoryBytes / PAGE_BYTES), QUICKJS_MAX_PAGES);
  const statedPages = Math.min(Math.floor(statedBytes / PAGE_BYTES), maximum);
  const hasHeadroom = statedPages < maximum;
  const memory = new WebAssembly.Memory({ initial: QUICKJS_INITIAL_PAGES, maximum });
  const module = await compileInterpreter(isEarlier);
  let growthRefused = false;
  let requestedInHeadroom: number | undefined;
  let calls: HostCalls | undefined;
  const served = (): HostCalls => {
    if (calls === undefined) throw new HostFailed("the interpreter calls before it is served");
    return calls;
  };
  let instance: WebAssembly.Instance | undefined;
  let fuel: WebAssembly.Global<"i64"> | undefined;
  const charge = (amount: number): void => {
    if (fuel === undefined) throw new HostFailed("the interpreter works before it is metered");
    const left = fuel.value - BigInt(amount);
    fuel.value = left;
    if (left < 0n) throw new FuelExhausted();
  };
  let clockMs = CLOCK_START_MS;
  let reads: ClockReads | undefined;
  const instantiateWasm = (imports: WebAssembly.Imports, done: (instance: WebAssembly.Instance) => void): object => {
    const original = imports.a as Record<string, WebAssembly.ImportValue>;
    const grow = original.k as (size: number) => boolean;
    const view = (): DataView => new DataView(memory.buffer);
    const replaced: Record<string, WebAssembly.ImportValue> = {
      // environ_get, environ_sizes_get: no environment.
      e: () => 0,
      f: (count: number, size: number) => {
        view().setUint32(count, 0, true);
        view().setUint32(size, 0, true);
        return 0;
      },
      // Source of a module that the program imports.
      h: (_runtime: number, context: number, name: number) =>
        served().loadModule(context, new TextDecoder().decode(readCString(new Uint8Array(memory.buffer), name))),
      // _setitimer_js: no timers.
      j: () => 0,
      // emscripten_resize_heap
      k: (size: number) => {
        const current = memory.buffer.byteLength;
        let expected = grownSize(size >>> 0, current, statedPages);
        if (expected === undefined && hasHeadroom) {
          requestedInHeadroom = size >>> 0;
          expected = grownSizeInHeadroom(requestedInHeadroom, current, maximum);
        }
        if (expected === undefined) {
          growthRefused = true;
          return 0;
        }
        if (hasHeadroom) setNextGrowth(memory, (expected - current) / PAGE_BYTES);
        if (!grow(size) || memory.buffer.byteLength !== expected) throw new HostFailed("out of memory");
        return 1;
      },
      // _localtime_js: local time is UTC.
      m: (time: bigint, result: number) => {
        charge(FUEL_PER_DATE);
        writeBrokenDownTime(view(), result, Number(time) * 1_000);
      },
      // _tzset_js: names are "UTC", offset and daylight saving 0.
      n: (timezone: number, daylight: number, standardName: number, daylightName: number) => {
        charge(FUEL_PER_DATE);
        view().setInt32(timezone, 0, true);
        view().setInt32(daylight, 0, true);
        for (const name of [standardName, daylightName]) new Uint8Array(memory.buffer).set([0x55, 0x54, 0x43, 0], name);
      },
      // emscripten_date_now: each read advances the clock.
      p: () => {
        charge(FUEL_PER_CLOCK);
        clockMs += CLOCK_STEP_MS;
        reads?.read(clockMs);
        // A larger number would round its fraction differently. The program only sees whole milliseconds.
        return shiftMs === 0 ? clockMs : Math.floor(clockMs) + shiftMs;
      },
      // A call to the host function.
      s: (context: number, _self: number, count: number, values: number) => served().call(context, count, values),
      // Releases a host function, which is a no-op since there is only one.
      t: () => {},
    };
    void WebAssembly.instantiate(module, { a: { ...original, ...replaced } }).then((created) => {
      instance = created;
      fuel = created.exports[FUEL_EXPORT] as WebAssembly.Global<"i64">;
      done(created);
    });
    return {};
  };
  const load = (await baseVariant.importModuleLoader()) as unknown as Loader;
  let support: Support | undefined;
  const variant: QuickJSSyncVariant = {
    ...baseVariant,
    importModuleLoader: async () => async (options) => {
      support = await load({ ...options, wasmMemory: memory, instantiateWasm, print: () => {}, printErr: () => {} });
      const take = support._malloc;
      // The binding would mistake the 0 of a failed allocation for an address.
      support._malloc = (bytes) => {
        const address = take(bytes);
        if (address === 0) throw new MemoryExceeded();
        return address;
      };
      return support as never;
    },
  };
  const quickjs = await newQuickJSWASMModuleFromVariant(variant);
  if (fuel === undefined || instance === undefined || support === undefined)
    throw new HostFailed("the interpreter did not start");
  const { _malloc, _free } = support;
  const interpreter: Interpreter = {
    quickjs,
    memory,
    fuel,
    rejections: new RejectionTracker(instance.exports[TABLE_EXPORT] as WebAssembly.Table),
    growthRefused: () => growthRefused,
    requestedInHeadroom: () => requestedInHeadroom,
    serve: (given) => {
      calls = given;
    },
    charge,
    wait: (until) => {
      reads?.wait(until - shiftMs);
      if (until - shiftMs > clockMs) clockMs = until - shiftMs;
    },
    watchClock: () => {
      reads = new ClockReads();
      return reads;
    },
    allocate: _malloc,
    free: _free,
    heap: () => new Uint8Array(memory.buffer),
  };
  return interpreter;
}

/** Reads a NUL-terminated string's bytes. */
export function readCString(heap: Uint8Array, address: number): Uint8Array {
  return heap.subarray(address, heap.indexOf(0, address));
}

/**
 * The size that Emscripten grows memory to: it tries 20%, 10% and 5% extra, and takes the first that fits the maximum.
 * Any other size means that the host refused an allocation, which the program must not observe.
 */
function grownSize(requested: number, current: number, maximumPages: number): number | undefined {
  const most = QUICKJS_MAX_PAGES * PAGE_BYTES;
  if (requested > most) return undefined;
  for (let divisor = 1; divisor <= 4; divisor *= 2) {
    const generous = Math.min(current * (1 + 0.2 / divisor), requested + 100_663_296);
    const pages = Math.min(QUICKJS_MAX_PAGES, Math.ceil(Math.max(requested, generous) / PAGE_BYTES));
    if (pages <= maximumPages) return pages * PAGE_BYTES;
  }
  return undefined;
}

/** Beyond the stated limit, memory only grows by 1% extra, so that the last request is close to the program's need. */
function grownSizeInHeadroom(requested: number, current: number, maximumPages: number): number | undefined {
  if (requested > maximumPages * PAGE_BYTES) return undefined;
  return Math.min(maximumPages, Math.ceil(Math.max(requested, 1.01 * current) / PAGE_BYTES)) * PAGE_BYTES;
}

/** Overrides the amount that Emscripten grows by, since it only knows the memory's real maximum. */
function setNextGrowth(memory: WebAssembly.Memory, pages: number): void {
  memory.grow = () => WebAssembly.Memory.prototype.grow.call(memory, pages);
}

/** Writes a C `struct tm` in UTC. */
function writeBrokenDownTime(view: DataView, pointer: number, timeMs: number): void {
  const date = new Date(timeMs);
  const firstDay = Date.UTC(date.getUTCFullYear(), 0, 1);
  const fields = [
    date.getUTCSeconds(),
    date.getUTCMinutes(),
    date.getUTCHours(),
    date.getUTCDate(),
    date.getUTCMonth(),
    date.getUTCFullYear() - 1_900,
    date.getUTCDay(),
    Math.floor((timeMs - firstDay) / 86_400_000),
    0,
    0,
  ];
  for (const [index, value] of fields.entries()) view.setInt32(pointer + index * 4, value, true);
}
