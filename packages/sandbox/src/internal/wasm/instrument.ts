import { ByteReader, ByteWriter, ModuleRejected } from "./bytes.ts";
import { limit, moduleLimits } from "./limits.ts";
import { decodeCode, type ModulePatch, NO_PATCH, patchBody } from "./patch.ts";
import { FunctionRewriter } from "./rewrite-function.ts";
import { I32, I64, readLimits, referenceType, valueType, valueTypes } from "./types.ts";

/**
 * Checks that a module keeps to the accepted subset of WebAssembly and builds the engine's rules into it:
 *
 * - fuel: each instruction costs one unit, charged at the end of each straight run of code; a function's entry and a
 *   loop's head trap when it is used up, so that every endless run ends at the same instruction on every host;
 * - NaN: every arithmetic instruction yields the canonical NaN, the only bits that the standard leaves to the host;
 * - memory and tables: growth ends at a limit of the engine, never at what the host happens to have.
 *
 * Accepted is WebAssembly 2.0 with one memory. Threads, 64-bit and multiple memories, relaxed vectors, exceptions, tail
 * calls, garbage collection and start functions are refused: either they let hosts differ or not every host has them.
 * Types of operands are left to the compiler.
 *
 * @param source Module in the binary format.
 * @param policy What to accept beside the instruction set.
 * @throws {ModuleRejected} If the module is malformed as far as it is read, or outside the subset.
 */
export function instrumentModule(
  source: Uint8Array,
  policy: InstrumentPolicy,
  patch: ModulePatch = NO_PATCH,
): InstrumentedModule {
  return new Instrumenter(source, policy, patch).run();
}

/** Limits and options for instrumenting a module. */
export type InstrumentPolicy = {
  /** Maximum linear memory in 64 KiB pages. The module's own maximum is lowered to this. */
  readonly maxMemoryPages: number;
  /** Allows an imported memory and a start function, and exports the first table. Only for the engine's own modules. */
  readonly trusted?: boolean;
  /**
   * Legacy behavior: charges for block instructions, of which an interpreter passes hundreds per step, and doesn't
   * limit branches.
   */
  readonly isEarlier?: boolean;
  /**
   * Counts fuel in a local per function, which halves the overhead. Counts are the same, except that a trap misses what
   * the function spent since its last call or exit. Also tracks floats through locals.
   */
  readonly inLocals?: boolean;
};

/** An instrumented module and its metadata. */
export type InstrumentedModule = {
  readonly bytes: Uint8Array;
  readonly imports: readonly ImportedFunction[];
  readonly exports: ReadonlyMap<string, "function" | "table" | "memory" | "global">;
  /** Initial pages of the module's own memory; undefined if it declares none. */
  readonly initialPages: number | undefined;
  /** The most locals times branches of any function. */
  readonly complexity: number;
};

/** A function that the module imports, with the signature it declares. */
export type ImportedFunction = {
  readonly module: string;
  readonly name: string;
  /** Value types in the binary format, one byte each. */
  readonly params: Uint8Array;
  readonly results: Uint8Array;
};

/** Exported `i64` global: fuel that is left; negative once exhausted. */
export const FUEL_EXPORT = "quorate.fuel";

/** Exported `i32` global with the {@link StateBit} flags. */
export const STATE_EXPORT = "quorate.state";

/** The first table, which is only exported for the engine's own modules. */
export const TABLE_EXPORT = "quorate.table";

type FunctionType = Pick<ImportedFunction, "params" | "results">;

class Instrumenter {
  readonly #source: Uint8Array;
  readonly #policy: InstrumentPolicy;
  readonly #patch: ModulePatch;
  readonly #out: ByteWriter;
  readonly #section = new ByteWriter(1 << 16);

  readonly #types: FunctionType[] = [];
  readonly #imports: ImportedFunction[] = [];
  readonly #functionTypes: number[] = [];
  readonly #tableMaxima: number[] = [];
  readonly #exports = new Map<string, "function" | "table" | "memory" | "global">();
  #globals = 0;
  #memoryMax: number | undefined;
  #initialPages: number | undefined;
  #globalsWritten = false;
  #exportsWritten = false;
  #codeSeen = false;
  #complexity = 0;

  constructor(source: Uint8Array, policy: InstrumentPolicy, patch: ModulePatch) {
    this.#source = source;
    this.#policy = policy;
    this.#patch = patch;
    this.#out = new ByteWriter(Math.ceil(source.length * 1.5) + 1024);
  }

  run(): InstrumentedModule {
    const source = this.#source;
    limit(source.length, moduleLimits.moduleBytes, "module bytes");
    const reader = new ByteReader(source);
    for (const expected of [0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00]) {
      if (reader.byte() !== expected)
        throw new ModuleRejected(
          "not a WebAssembly module of version 1: assemble text first, and build for wasip1 in place of a component",
        );
    }
    this.#out.copy(source, 0, 8);
    let lastOrder = 0;
    while (!reader.done) {
      const id = reader.byte();
      const size = reader.u32();
      const start = reader.pos;
      reader.skip(size);
      const section = new ByteReader(source, start, reader.pos);
      if (id === 0) {
        // Custom sections hold names and debug information, which the engine ignores.
        section.name();
        continue;
      }
      // Data count (12) comes between element (9) and code (10).
      const order = id === 12 ? 9.5 : id;
      if (order <= lastOrder) throw new ModuleRejected(`section ${id} out of order or twice`);
      lastOrder = order;
      if (id > 6) this.#ensureGlobals();
      if (id > 7) this.#ensureExports();
      const rewritten = this.#readSection(id, section);
      if (!section.done) throw new ModuleRejected(`section ${id} has bytes left over`);
      this.#out.byte(id);
      if (rewritten) {
        this.#out.u32(this.#section.length);
        this.#out.raw(this.#section.view());
        this.#section.reset();
      } else {
        this.#out.u32(size);
        this.#out.copy(source, start, start + size);
      }
    }
    this.#ensureGlobals();
    this.#ensureExports();
    if (!this.#codeSeen && this.#functionTypes.length > this.#imports.length) {
      throw new ModuleRejected("functions without code");
    }
    return {
      bytes: this.#out.view(),
      imports: this.#imports,
      exports: this.#exports,
      initialPages: this.#initialPages,
      complexity: this.#complexity,
    };
  }

  /** Reads a section. Returns true if its rewritten content is in the section buffer. */
  #readSection(id: number, section: ByteReader): boolean {
    switch (id) {
      case 1:
        this.#readTypes(section);
        return false;
      case 2:
        this.#readImports(section);
        return false;
      case 3:
        this.#readFunctions(section);
        return this.#appendFunctionTypes();
      case 4:
        this.#rewriteTables(section);
        return true;
      case 5:
        this.#rewriteMemory(section);
        return true;
      case 6:
        this.#rewriteGlobals(section);
        return true;
      case 7:
        this.#rewriteExports(section);
        return true;
      case 8:
        // It would run before the host can serve its imports; command modules start at `_start`.
        if (this.#policy.trusted !== true) throw new ModuleRejected("a start function is not accepted");
        section.u32();
        return false;
      case 9:
        this.#readElements(section);
        return false;
      case 12:
        limit(section.u32(), moduleLimits.dataSegments, "data segments");
        return false;
      case 10:
        this.#rewriteCode(section);
        return true;
      case 11:
        this.#readData(section);
        return false;
      case 13:
        throw new ModuleRejected("exceptions are not accepted: build without them");
      default:
        throw new ModuleRejected(`section ${id} is not accepted`);
    }
  }

  #readTypes(section: ByteReader): void {
    const count = limit(section.u32(), moduleLimits.types, "types");
    for (let index = 0; index < count; index += 1) {
      if (section.byte() !== 0x60) throw new ModuleRejected("only function types are accepted");
      const params = valueTypes(section, moduleLimits.parameters, "parameters");
      const results = valueTypes(section, moduleLimits.results, "results");
      this.#types.push({ params, results });
    }
  }

  #typeAt(index: number): FunctionType {
    const type = this.#types[index];
    if (type === undefined) throw new ModuleRejected(`unknown type ${index}`);
    return type;
  }

  #readImports(section: ByteReader): void {
    const count = limit(section.u32(), moduleLimits.imports, "imports");
    for (let index = 0; index < count; index += 1) {
      const module = section.name();
      const name = section.name();
      const kind = section.byte();
      if (kind === 0) {
        const type = section.u32();
        this.#functionTypes.push(type);
        this.#imports.push({ module, name, ...this.#typeAt(type) });
      } else if (kind === 2 && this.#policy.trusted === true && this.#memoryMax === undefined) {
        this.#memoryMax = Math.min(readLimits(section, "memory").max ?? 65_536, this.#policy.maxMemoryPages);
      } else {
        const why = "only functions can be imported; memory and tables have to be the module's own";
        throw new ModuleRejected(`import ${module}.${name} is no function: ${why}`);
      }
    }
  }

  #readFunctions(section: ByteReader): void {
    const count = limit(section.u32(), moduleLimits.functions, "functions");
    for (let index = 0; index < count; index += 1) {
      const type = section.u32();
      this.#typeAt(type);
      this.#functionTypes.push(type);
    }
  }

  /** Rewrites the function section, and returns true, if the patch adds functions. */
  #appendFunctionTypes(): boolean {
    const added = this.#patch.functions.map(({ type }) => type);
    if (added.length === 0) return false;

    const types = [...this.#functionTypes.slice(this.#imports.length), ...added];
    this.#section.u32(types.length);
    for (const type of types) this.#section.u32(type);
    return true;
  }

  #rewriteTables(section: ByteReader): void {
    const out = this.#section;
    const count = limit(section.u32(), moduleLimits.tables, "tables");
    const tables = Array.from({ length: count }, () => ({
      type: referenceType(section),
      ...readLimits(section, "table"),
    }));
    const entries = tables.reduce((sum, { min }) => sum + min, 0);
    limit(entries, moduleLimits.tableEntries, "table entries");
    // Divide the remainder, so that all tables together stay within the limit.
    const growth = Math.floor((moduleLimits.tableEntries - entries) / Math.max(count, 1));
    out.u32(count);
    for (const { type, min, max } of tables) {
      const ceiling = Math.min(max ?? Number.POSITIVE_INFINITY, min + growth);
      this.#tableMaxima.push(ceiling);
      out.byte(type);
      out.byte(1);
      out.u32(min);
      out.u32(ceiling);
    }
  }

  #rewriteMemory(section: ByteReader): void {
    const out = this.#section;
    const count = section.u32();
    if (count > 1 || (count === 1 && this.#memoryMax !== undefined)) {
      throw new ModuleRejected("more than one memory is not accepted");
    }
    out.u32(count);
    if (count === 0) return;
    const { min, max } = readLimits(section, "memory");
    limit(max ?? min, 65_536, "memory pages");
    this.#initialPages = min;
    // The caller handles a minimum above the limit, but the maximum must not be below the minimum.
    const ceiling = Math.max(min, Math.min(max ?? 65_536, this.#policy.maxMemoryPages));
    this.#memoryMax = ceiling;
    out.byte(1);
    out.u32(min);
    out.u32(ceiling);
  }

  #rewriteGlobals(section: ByteReader): void {
    const out = this.#section;
    const count = limit(section.u32(), moduleLimits.globals, "globals");
    const start = section.pos;
    for (let index = 0; index < count; index += 1) {
      valueType(section);
      if (section.byte() > 1) throw new ModuleRejected("a shared global is not accepted");
      this.#skipConstant(section);
      this.#globals += 1;
    }
    out.u32(count + 2);
    out.copy(section.bytes, start, section.pos);
    this.#writeOwnGlobals(out);
    this.#globalsWritten = true;
  }

  #writeOwnGlobals(out: ByteWriter): void {
    // (global $fuel (mut i64) (i64.const 2^52)) (global $state (mut i32) (i32.const 0))
    out.raw([I64, 1, 0x42]);
    out.signed(2 ** 52);
    out.raw([0x0b, I32, 1, 0x41, 0, 0x0b]);
  }

  #ensureGlobals(): void {
    if (this.#globalsWritten) return;
    const content = new ByteWriter();
    content.u32(2);
    this.#writeOwnGlobals(content);
    this.#out.byte(6);
    this.#out.u32(content.length);
    this.#out.raw(content.view());
    this.#globalsWritten = true;
  }

  #rewriteExports(section: ByteReader): void {
    const out = this.#section;
    const count = limit(section.u32(), moduleLimits.exports, "exports");
    const start = section.pos;
    for (let index = 0; index < count; index += 1) {
      const name = section.name();
      const kind = (["function", "table", "memory", "global"] as const)[section.byte()];
      if (kind === undefined) throw new ModuleRejected(`export ${name} is of an unknown kind`);
      if (this.#exports.has(name) || name === FUEL_EXPORT || name === STATE_EXPORT) {
        throw new ModuleRejected(`export ${name} is there twice or reserved`);
      }
      const target = section.u32();
      if (kind === "global" && target >= this.#globals) throw new ModuleRejected(`unknown global ${target}`);
      this.#exports.set(name, kind);
    }
    out.u32(count + this.#ownExports);
    out.copy(section.bytes, start, section.pos);
    this.#writeOwnExports(out);
    this.#exportsWritten = true;
  }

  get #ownExports(): number {
    return this.#policy.trusted === true ? 3 : 2;
  }

  #writeOwnExports(out: ByteWriter): void {
    out.name(FUEL_EXPORT);
    out.byte(3);
    out.u32(this.#globals);
    out.name(STATE_EXPORT);
    out.byte(3);
    out.u32(this.#globals + 1);
    if (this.#policy.trusted !== true) return;
    out.name(TABLE_EXPORT);
    out.byte(1);
    out.u32(0);
  }

  #ensureExports(): void {
    if (this.#exportsWritten) return;
    const content = new ByteWriter();
    content.u32(this.#ownExports);
    this.#writeOwnExports(content);
    this.#out.byte(7);
    this.#out.u32(content.length);
    this.#out.raw(content.view());
    this.#exportsWritten = true;
  }

  #readElements(section: ByteReader): void {
    const count = limit(section.u32(), moduleLimits.elementSegments, "element segments");
    for (let index = 0; index < count; index += 1) {
      const flags = section.u32();
      if (flags > 7) throw new ModuleRejected(`element segment with flags ${flags}`);
      const passiveOrDeclared = (flags & 1) !== 0;
      const explicit = (flags & 2) !== 0;
      const expressions = (flags & 4) !== 0;
      if (!passiveOrDeclared) {
        if (explicit) section.u32();
        this.#skipConstant(section);
      }
      if (passiveOrDeclared || explicit) {
        if (expressions) referenceType(section);
        else if (section.byte() !== 0) throw new ModuleRejected("element kind is not accepted");
      }
      const entries = limit(section.u32(), moduleLimits.tableEntries, "entries of an element segment");
      for (let entry = 0; entry < entries; entry += 1) {
        if (expressions) this.#skipConstant(section);
        else section.u32();
      }
    }
  }

  #readData(section: ByteReader): void {
    const count = limit(section.u32(), moduleLimits.dataSegments, "data segments");
    for (let index = 0; index < count; index += 1) {
      const flags = section.u32();
      if (flags > 2) throw new ModuleRejected(`data segment with flags ${flags}`);
      if (flags === 2 && section.u32() !== 0) throw new ModuleRejected("more than one memory is not accepted");
      if (flags !== 1) this.#skipConstant(section);
      section.skip(section.u32());
    }
  }

  /** A constant expression of the standard without extensions: one constant and `end`. */
  #skipConstant(section: ByteReader): void {
    const op = section.byte();
    switch (op) {
      case 0x41:
        section.skipSigned(5);
        break;
      case 0x42:
        section.skipSigned(10);
        break;
      case 0x43:
        section.skip(4);
        break;
      case 0x44:
        section.skip(8);
        break;
      case 0xd0:
        referenceType(section);
        break;
      case 0xd2:
        section.u32();
        break;
      case 0xfd:
        if (section.u32() !== 12) throw new ModuleRejected("constant expression is not accepted");
        section.skip(16);
        break;
      default:
        throw new ModuleRejected(`constant expression with 0x${op.toString(16)} is not accepted`);
    }
    if (section.byte() !== 0x0b) throw new ModuleRejected("constant expression of more than one constant");
  }

  #rewriteCode(section: ByteReader): void {
    const out = this.#section;
    const count = section.u32();
    if (count !== this.#functionTypes.length - this.#imports.length) {
      throw new ModuleRejected("functions and code do not match");
    }
    out.reserve(3 * (section.end - section.pos));
    out.u32(count + this.#patch.functions.length);
    this.#codeSeen = true;
    const functions = new FunctionRewriter(
      {
        globals: this.#globals,
        tableMaxima: this.#tableMaxima,
        memoryMax: this.#memoryMax,
        maxPages: this.#policy.maxMemoryPages,
        isEarlier: this.#policy.isEarlier === true,
        inLocals: this.#policy.inLocals === true,
      },
      section.end - section.pos,
    );
    for (let index = this.#imports.length; index < this.#functionTypes.length; index += 1) {
      const size = section.u32();
      const start = section.pos;
      section.skip(size);
      const type = this.#typeAt(this.#functionTypes[index] as number);
      const body = patchBody(this.#patch, index, new ByteReader(section.bytes, start, start + size));
      functions.rewrite(body, type.params.length, out);
    }
    for (const { type, body } of this.#patch.functions) {
      functions.rewrite(new ByteReader(decodeCode(body)), this.#typeAt(type).params.length, out);
    }
    this.#complexity = functions.complexity;
  }
}
