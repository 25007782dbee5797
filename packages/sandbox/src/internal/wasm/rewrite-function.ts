import { type ByteReader, ByteWriter, ModuleRejected } from "./bytes.ts";
import { FloatFlow } from "./float-flow.ts";
import { limit, moduleLimits } from "./limits.ts";
import { findLoopSums, type Instruction } from "./loop-sums.ts";
import { ArithmeticResults, type CanonicalNan, getCanonicalVectorNan } from "./nan.ts";
import { F32, F64, I32, I64, referenceType, V128, valueType } from "./types.ts";

/** Bits of the exported state. */
export const StateBit = {
  /** The program was denied memory beyond its limit, which is deterministic. */
  GrowthRefused: 1,
  /** The host couldn't allocate memory within the limit, which is host-specific. */
  HostOutOfMemory: 2,
} as const;

/** The state's upper bits hold the pages that the host uses for files, which count toward the memory limit. */
export const HELD_PAGES_SHIFT = 8;

/** The fuel cost of growing a memory or table. */
type GrowthCost = {
  /** Per attempt, successful or not. */
  readonly call: number;
  /** Per page or entry, as a power of two. */
  readonly shift: number;
};

/** Each growth creates a buffer for the host to garbage collect, and each page is zeroed on first use. */
const MEMORY_GROWTH: GrowthCost = { call: 240_000, shift: 14 };

const EARLIER_MEMORY_GROWTH: GrowthCost = { call: 20_000, shift: 12 };

/** Fuel for creating a function reference, or storing one in a table. */
const FUEL_PER_REFERENCE = 200;

/** Fuel per table entry created or written, as a power of two. */
const FUEL_PER_ENTRY_SHIFT = 5;

const TABLE_GROWTH: GrowthCost = { call: 20_000, shift: FUEL_PER_ENTRY_SHIFT };

/** Bytes per unit of fuel in bulk operations, as a power of two. */
const FUEL_BULK_BYTES_SHIFT = 3;

/** Floats aren't tracked through locals in longer functions, since that takes memory per instruction. */
const MAX_ANALYZED_BYTES = 2 ** 17;
/**
 * Only such small functions guard vectors with a branch. In others, the branches could exhaust a compiler's memory, or
 * the longer guards could change which functions are accepted.
 */
const MAX_BRANCHING_FUNCTION = { bytes: 2 ** 15, locals: 256 } as const;
const BLOCK = 0x02;
const LOOP = 0x03;
const END = 0x0b;
const BR_IF = 0x0d;
/** Opcodes up to `return` are control flow. */
const LAST_CONTROL = 0x0f;
const VECTOR = 0xfd;

/** What the instructions of a module refer to. */
type ModuleInfo = {
  /** The number of the module's own globals. The fuel and state globals come after them. */
  readonly globals: number;
  readonly tableMaxima: readonly number[];
  readonly memoryMax: number | undefined;
  /** Maximum pages of linear memory and host-held memory together. */
  readonly maxPages: number;
  readonly isEarlier: boolean;
  /** Whether each function counts fuel in a local, and writes it back wherever it's observable. */
  readonly inLocals: boolean;
};

/** Instruments functions one at a time. */
export class FunctionRewriter {
  readonly #module: ModuleInfo;
  readonly #header = new ByteWriter();
  readonly #body: ByteWriter;
  /** The source offset written so far. Unchanged instructions are copied in bulk. */
  #written = 0;
  /** Instructions since the last charge. */
  #pending = 0;
  readonly #results = new ArithmeticResults();
  #flow: FloatFlow | undefined;
  /** The NaN canonicalizations in the body, by the producing instruction's end offset. */
  #guards: { readonly result: number; readonly start: number; readonly end: number }[] = [];
  /** The instructions since the head of a loop, until there's other control flow. */
  #loop: Instruction[] | undefined;
  /** For each result whose guard has moved behind its loop, where that guard starts. */
  readonly #moved = new Map<number, number>();
  #temporaries: number[] = [];
  #localCount = 0;
  #mayBranch = false;
  /** The most locals times branches of any function so far. The optimizer's memory grows with it. */
  complexity = 0;

  /** @param codeBytes The total size of the module's functions. */
  constructor(module: ModuleInfo, codeBytes: number) {
    this.#module = module;
    // Untouched capacity uses no memory, but every buffer that growth leaves behind does.
    this.#body = new ByteWriter(Math.min(moduleLimits.bodyBytes, 64 * codeBytes));
  }

  /** Rewrites a function's locals and instructions, and writes its size and new body to `out`. */
  rewrite(reader: ByteReader, parameters: number, out: ByteWriter): void {
    const groupCount = reader.u32();
    const groupsStart = reader.pos;
    let locals = parameters;
    const floats: number[] = [];
    const bytes = reader.end - reader.pos;
    const isFollowed = this.#module.inLocals && bytes <= MAX_ANALYZED_BYTES;
    for (let group = 0; group < groupCount; group += 1) {
      const first = locals;
      locals += reader.u32();
      limit(locals, moduleLimits.locals, "locals");
      const type = valueType(reader);
      if (!isFollowed || (type !== F32 && type !== F64 && type !== V128)) continue;
      for (let local = first; local < locals && floats.length < bytes; local += 1) floats.push(local);
    }
    this.#flow = floats.length > 0 ? new FloatFlow(floats) : undefined;
    this.#guards = [];
    this.#moved.clear();
    const groupsEnd = reader.pos;
    this.#localCount = locals;
    this.#mayBranch = isFollowed && bytes <= MAX_BRANCHING_FUNCTION.bytes && locals <= MAX_BRANCHING_FUNCTION.locals;
    this.#temporaries = this.#module.inLocals ? [I64] : [];
    const body = this.#body;
    body.reset();
    this.#reload();
    // Charge for zeroing the locals.
    this.#charge(1 + (locals >> 3));
    this.#check();
    this.#rewriteInstructions(reader);
    this.#flow?.finish();

    const header = this.#header;
    header.reset();
    header.u32(groupCount + this.#temporaries.length);
    header.copy(reader.bytes, groupsStart, groupsEnd);
    for (const temporary of this.#temporaries) {
      header.byte(1);
      header.byte(temporary);
    }
    limit(locals + this.#temporaries.length, moduleLimits.locals, "locals with those that metering adds");
    // Count all guards, so that every build of an engine rejects the same functions.
    const size = limit(header.length + body.length, moduleLimits.bodyBytes, "bytes of a function");
    const needless = this.#guards.filter(
      ({ result, start }) => !this.#flow?.isSeen(result) || start < (this.#moved.get(result) ?? 0),
    );
    out.u32(needless.reduce((rest, { start, end }) => rest - (end - start), size));
    out.raw(header.view());
    const code = body.view();
    let from = 0;
    for (const { start, end } of needless) {
      out.copy(code, from, start);
      from = end;
    }
    out.copy(code, from, code.length);
  }

  /** The index of a scratch local of this type. `which` selects among several. */
  #temporary(type: number, which = 0): number {
    let seen = 0;
    for (let index = 0; index < this.#temporaries.length; index += 1) {
      if (this.#temporaries[index] !== type) continue;
      if (seen === which) return this.#localCount + index;
      seen += 1;
    }
    this.#temporaries.push(type);
    return seen === which ? this.#localCount + this.#temporaries.length - 1 : this.#temporary(type, which);
  }

  #op(opcode: number, index: number): void {
    this.#body.byte(opcode);
    this.#body.u32(index);
  }

  /** Pushes the remaining fuel. */
  #getFuel(): void {
    if (this.#module.inLocals) this.#op(0x20, this.#localCount);
    else this.#op(0x23, this.#module.globals);
  }

  /** Pops the remaining fuel. */
  #setFuel(): void {
    if (this.#module.inLocals) this.#op(0x21, this.#localCount);
    else this.#op(0x24, this.#module.globals);
  }

  /** Writes the local fuel count to the global, where callers, callees and the host see it. */
  #spill(): void {
    if (!this.#module.inLocals) return;
    this.#op(0x20, this.#localCount);
    this.#op(0x24, this.#module.globals);
  }

  /** The same, before the instruction at this offset. */
  #spillBefore(source: Uint8Array, start: number): void {
    if (!this.#module.inLocals) return;
    this.#writeTo(source, start);
    this.#spill();
  }

  /** Loads the fuel count from the global. */
  #reload(): void {
    if (!this.#module.inLocals) return;
    this.#op(0x23, this.#module.globals);
    this.#op(0x21, this.#localCount);
  }

  /** fuel -= amount */
  #charge(amount: number): void {
    const body = this.#body;
    this.#getFuel();
    body.byte(0x42);
    body.signed(amount);
    body.byte(0x7d);
    this.#setFuel();
  }

  /** if (fuel < 0) trap */
  #check(): void {
    this.#getFuel();
    this.#body.raw([0x42, 0x00, 0x53, 0x04, 0x40]);
    this.#spill();
    this.#body.raw([0x00, 0x0b]);
  }

  /** Copies the pending instructions up to an offset. */
  #writeTo(source: Uint8Array, end: number): void {
    this.#results.takeSeen((resultEnd, canonical) => {
      this.#body.copy(source, this.#written, resultEnd);
      this.#written = resultEnd;
      const start = this.#body.length;
      this.#canonicalize(canonical);
      if (this.#flow !== undefined) this.#guards.push({ result: resultEnd, start, end: this.#body.length });
    });
    this.#body.copy(source, this.#written, end);
    this.#written = end;
  }

  /** Charges for the pending instructions, before the one at this offset. */
  #flush(source: Uint8Array, start: number): void {
    if (this.#pending === 0) return;
    this.#writeTo(source, start);
    this.#charge(this.#pending);
    this.#pending = 0;
  }

  /** Charges for a bulk operation on memory by the count of bytes on top of the stack, which stays there. */
  #chargeBytes(): void {
    // i64.shr_u
    this.#chargeCount(FUEL_BULK_BYTES_SHIFT, 0x88);
  }

  /** Charges for a bulk operation on a table by the count of entries on top of the stack, which stays there. */
  #chargeEntries(): void {
    // i64.shl
    this.#chargeCount(FUEL_PER_ENTRY_SHIFT, 0x86);
  }

  #chargeCount(shift: number, instruction: number): void {
    const body = this.#body;
    const count = this.#temporary(I32);
    this.#op(0x22, count);
    this.#getFuel();
    this.#op(0x20, count);
    // i64.extend_i32_u; i64.const shift; the instruction; i64.sub
    body.raw([0xad, 0x42, shift, instruction, 0x7d]);
    this.#setFuel();
    this.#check();
  }

  /**
   * Makes a grow instruction deterministic. A failure within the declared maximum is host-specific and ends the run.
   * One beyond it is flagged and returned to the program.
   *
   * @param together The limit including host-held memory.
   */
  #grow(emit: (opcode: "size" | "grow") => void, max: number, price: GrowthCost, together?: number): void {
    const body = this.#body;
    const delta = this.#temporary(I32, 0);
    const result = this.#temporary(I32, 1);
    this.#op(0x22, delta);
    this.#charge(price.call);
    this.#check();
    const isBeyond = (limit: number, withHeld: boolean): void => {
      emit("size");
      body.byte(0xad);
      this.#op(0x20, delta);
      body.raw([0xad, 0x7c]);
      if (withHeld) {
        this.#op(0x23, this.#module.globals + 1);
        // i32.const shift; i32.shr_u; i64.extend_i32_u; i64.add
        body.raw([0x41, HELD_PAGES_SHIFT, 0x76, 0xad, 0x7c]);
      }
      // i64.const limit; i64.gt_u
      body.byte(0x42);
      body.signed(limit);
      body.byte(0x56);
    };
    if (together !== undefined) {
      isBeyond(together, true);
      // i32.const -1; i32.mul; i32.or: asks for more than any memory has
      body.raw([0x41, 0x7f, 0x6c, 0x72]);
    }
    emit("grow");
    this.#op(0x22, result);
    // i32.const -1; i32.eq; if
    body.raw([0x41, 0x7f, 0x46, 0x04, 0x40]);
    isBeyond(max, false);
    if (together !== undefined) {
      isBeyond(together, true);
      body.byte(0x72);
    }
    // if
    body.raw([0x04, 0x40]);
    this.#op(0x23, this.#module.globals + 1);
    body.raw([0x41, StateBit.GrowthRefused, 0x72]);
    this.#op(0x24, this.#module.globals + 1);
    body.raw([0x05, 0x41, StateBit.HostOutOfMemory]);
    this.#op(0x24, this.#module.globals + 1);
    // unreachable; end; else
    body.raw([0x00, 0x0b, 0x05]);
    this.#getFuel();
    this.#op(0x20, delta);
    body.raw([0xad, 0x42, price.shift, 0x86, 0x7d]);
    this.#setFuel();
    body.byte(0x0b);
    this.#op(0x20, result);
  }

  /** Replaces a NaN on top of the stack by the canonical one. */
  #canonicalize({ type, nan, isNumber, select }: CanonicalNan): void {
    const body = this.#body;
    const temporary = this.#temporary(type);
    this.#op(0x22, temporary);
    body.raw(nan);
    this.#op(0x20, temporary);
    this.#op(0x20, temporary);
    body.raw(isNumber);
    body.raw(select);
  }

  /** The same for a vector, behind a branch. The next instruction then needn't wait for the comparison. */
  #canonicalizeIfNan(canonical: CanonicalNan): void {
    const body = this.#body;
    const temporary = this.#temporary(V128);
    const [, equal = 0] = canonical.isNumber;
    this.#op(0x22, temporary);
    this.#op(0x20, temporary);
    // ne, which follows eq; v128.any_true; if
    body.raw([VECTOR, equal + 1, VECTOR, 0x53, 0x04, 0x40]);

    this.#op(0x20, temporary);
    this.#canonicalize(canonical);
    this.#op(0x21, temporary);
    body.byte(END);
    this.#op(0x20, temporary);
  }

  /** Records the body of a loop without branches, and moves the guards of its sums behind it. */
  #followLoop(reader: ByteReader, op: number, operand: number): void {
    const loop = this.#loop;
    if (op > LAST_CONTROL) {
      loop?.push({ op, end: reader.pos, operand });
      return;
    }

    this.#loop = op === LOOP ? [] : undefined;
    const repeatsLoop = op === BR_IF && operand === 0;
    if (loop === undefined || !repeatsLoop) return;

    for (const { local, result, canonical } of findLoopSums(loop)) {
      this.#writeTo(reader.bytes, reader.pos);
      const start = this.#body.length;
      this.#op(0x20, local);
      this.#canonicalize(canonical);
      this.#op(0x21, local);

      this.#guards.push({ result, start, end: this.#body.length });
      this.#moved.set(result, start);
    }
  }

  #memoryMaximum(): number {
    const { memoryMax } = this.#module;
    if (memoryMax === undefined) throw new ModuleRejected("no memory");
    return memoryMax;
  }

  #rewriteInstructions(reader: ByteReader): void {
    const body = this.#body;
    const source = reader.bytes;
    let depth = 1;
    let branches = 0;
    this.#pending = 0;
    this.#written = reader.pos;
    while (depth > 0) {
      const start = reader.pos;
      const op = reader.byte();
      let operand = -1;
      if (this.#module.isEarlier || (op !== BLOCK && op !== END)) this.#pending += 1;
      switch (op) {
        case BLOCK:
          blockType(reader);
          depth += 1;
          break;
        case LOOP:
          blockType(reader);
          depth += 1;
          branches += 1;
          this.#flush(source, start);
          this.#writeTo(source, reader.pos);
          this.#check();
          break;
        case 0x04: // if
          blockType(reader);
          depth += 1;
          branches += 1;
          this.#flush(source, start);
          break;
        case END:
          depth -= 1;
          this.#flush(source, start);
          if (depth === 0) this.#spillBefore(source, start);
          break;
        case 0x05: // else
          this.#flush(source, start);
          break;
        case 0x00: // unreachable
        case 0x0f: // return
          this.#flush(source, start);
          this.#spillBefore(source, start);
          break;
        case 0x0c: // br
        case BR_IF: {
          operand = reader.u32();
          const leaves = operand >= depth - 1;
          branches += 1;
          this.#flush(source, start);
          if (leaves) this.#spillBefore(source, start);
          break;
        }
        case 0x0e: {
          // br_table
          const targets = limit(reader.u32(), moduleLimits.branchTargets, "branch targets");
          branches += targets + 1;
          let leaves = false;
          for (let target = 0; target <= targets; target += 1) leaves = reader.u32() >= depth - 1 || leaves;
          this.#flush(source, start);
          if (leaves) this.#spillBefore(source, start);
          break;
        }
        case 0x10: // call
        case 0x11: // call_indirect
          reader.u32();
          if (op === 0x11) reader.u32();
          if (this.#module.inLocals) {
            this.#spillBefore(source, start);
            this.#writeTo(source, reader.pos);
            this.#reload();
          }
          break;
        case 0x1c: {
          // select with types
          const types = limit(reader.u32(), 1, "types of a select");
          for (let index = 0; index < types; index += 1) valueType(reader);
          break;
        }
        case 0x20: // local.get
        case 0x21: // local.set
        case 0x22: // local.tee
          operand = reader.u32();
          if (operand >= this.#localCount) throw new ModuleRejected("unknown local");
          break;
        case 0x23: // global.get
        case 0x24: // global.set
          // The engine's globals come after the module's, and must stay out of its reach.
          if (reader.u32() >= this.#module.globals) throw new ModuleRejected("unknown global");
          break;
        case 0x26: // table.set
        case 0xd2: // ref.func
          this.#pending += FUEL_PER_REFERENCE;
          reader.u32();
          break;
        case 0x25: // table.get
          reader.u32();
          break;
        case 0x3f: // memory.size
          zeroIndex(reader);
          break;
        case 0x40: // memory.grow
          zeroIndex(reader);
          this.#writeTo(source, start);
          this.#written = reader.pos;
          this.#grow(
            (kind) => body.raw([kind === "size" ? 0x3f : 0x40, 0x00]),
            this.#memoryMaximum(),
            this.#module.isEarlier ? EARLIER_MEMORY_GROWTH : MEMORY_GROWTH,
            this.#module.maxPages,
          );
          break;
        case 0x41: // i32.const
          reader.skipSigned(5);
          break;
        case 0x42: // i64.const
          reader.skipSigned(10);
          break;
        case 0x43: // f32.const
          reader.skip(4);
          break;
        case 0x44: // f64.const
          reader.skip(8);
          break;
        case 0xd0: // ref.null
          referenceType(reader);
          break;
        case 0xfc:
          this.#rewriteMiscellaneous(reader, start);
          break;
        case VECTOR:
          operand = reader.u32();
          this.#rewriteVector(reader, operand);
          break;
        default:
          if (op >= 0x28 && op <= 0x3e) {
            memoryArgument(reader);
          } else if (op !== 0x01 && op !== 0x1a && op !== 0x1b && (op < 0x45 || op > 0xc4) && op !== 0xd1) {
            rejectInstruction(op);
          }
      }
      this.#results.follow(op, reader.pos);
      if (op !== VECTOR) this.#flow?.follow(op, reader.pos, operand);
      if (this.#mayBranch && this.#flow !== undefined) this.#followLoop(reader, op, operand);
      // Earlier engines reject a function that is too long once every result is canonicalized.
      if (this.#module.isEarlier) this.#writeTo(source, reader.pos);
    }
    this.#writeTo(source, reader.pos);
    if (!reader.done) throw new ModuleRejected("code after the end of a function");
    this.complexity = Math.max(this.complexity, this.#localCount * branches);
    if (!this.#module.isEarlier)
      limit(this.#localCount * branches, moduleLimits.localsByBranches, "locals times branches of a function");
  }

  #rewriteMiscellaneous(reader: ByteReader, start: number): void {
    const body = this.#body;
    const op = reader.u32();
    this.#writeTo(reader.bytes, start);
    switch (op) {
      case 8: // memory.init
        reader.u32();
        zeroIndex(reader);
        this.#chargeBytes();
        break;
      case 9: // data.drop
      case 13: // elem.drop
      case 16: // table.size
        reader.u32();
        break;
      case 10: // memory.copy
        zeroIndex(reader);
        zeroIndex(reader);
        this.#chargeBytes();
        break;
      case 11: // memory.fill
        zeroIndex(reader);
        this.#chargeBytes();
        break;
      case 12: // table.init
      case 14: // table.copy
        reader.u32();
        reader.u32();
        this.#chargeEntries();
        break;
      case 17: // table.fill
        reader.u32();
        this.#chargeEntries();
        break;
      case 15: {
        // table.grow
        const table = reader.u32();
        const max = this.#module.tableMaxima[table];
        if (max === undefined) throw new ModuleRejected(`unknown table ${table}`);
        this.#grow(
          (kind) => {
            body.byte(0xfc);
            body.u32(kind === "size" ? 16 : 15);
            body.u32(table);
          },
          max,
          TABLE_GROWTH,
        );
        this.#written = reader.pos;
        return;
      }
      default:
        if (op > 17) throw new ModuleRejected(`instruction 0xfc ${op} is not accepted`);
    }
  }

  #rewriteVector(reader: ByteReader, op: number): void {
    if (op > 0xff) throw new ModuleRejected("relaxed vector instructions are not accepted");
    if (VECTOR_HOLES.has(op)) throw new ModuleRejected(`instruction 0xfd ${op} is not accepted`);
    if (op <= 11 || op === 0x5c || op === 0x5d) {
      memoryArgument(reader);
    } else if (op === 12 || op === 13) {
      reader.skip(16);
    } else if (op >= 21 && op <= 34) {
      reader.byte();
    } else if (op >= 0x54 && op <= 0x5b) {
      memoryArgument(reader);
      reader.byte();
    }
    this.#flow?.followVector(op, reader.pos);

    const canonical = getCanonicalVectorNan(op);
    if (canonical === undefined) return;
    this.#writeTo(reader.bytes, reader.pos);

    const start = this.#body.length;
    if (this.#mayBranch) this.#canonicalizeIfNan(canonical);
    else this.#canonicalize(canonical);
    if (this.#flow !== undefined) this.#guards.push({ result: reader.pos, start, end: this.#body.length });
  }
}

/** An empty, single-value or indexed block type. */
function blockType(reader: ByteReader): void {
  const first = reader.bytes[reader.pos];
  if (first === 0x40) {
    reader.byte();
  } else if (first !== undefined && (first & 0xc0) === 0x40) {
    valueType(reader);
  } else {
    reader.skipSigned(5);
  }
}

function memoryArgument(reader: ByteReader): void {
  // Bit 6 of the alignment would name another memory.
  if (reader.u32() >= 64) throw new ModuleRejected("more than one memory is not accepted");
  reader.u32();
}

function zeroIndex(reader: ByteReader): void {
  if (reader.byte() !== 0) throw new ModuleRejected("more than one memory is not accepted");
}

/** Vector instructions that the standard leaves unassigned in the fixed-width range. */
const VECTOR_HOLES: ReadonlySet<number> = new Set([
  0x9a, 0xa2, 0xa5, 0xa6, 0xaf, 0xb0, 0xb2, 0xb3, 0xb4, 0xbb, 0xc2, 0xc5, 0xc6, 0xcf, 0xd0, 0xd2, 0xd3, 0xd4, 0xe2,
  0xee,
]);

/** Compilers' names for newer features, so that the error can say which to disable. */
const FEATURES: readonly (readonly [name: string, opcodes: readonly number[]])[] = [
  ["exceptions", [0x06, 0x07, 0x08, 0x09, 0x0a, 0x18, 0x19, 0x1f]],
  ["tail calls", [0x12, 0x13]],
  ["garbage collection", [0x14, 0x15, 0xd3, 0xd4, 0xd5, 0xd6, 0xfb]],
  ["threads", [0xfe]],
];

function rejectInstruction(op: number): never {
  const feature = FEATURES.find(([, opcodes]) => opcodes.includes(op))?.[0];
  throw new ModuleRejected(
    `instruction 0x${op.toString(16)} is not accepted${feature === undefined ? "" : `: build without ${feature}`}`,
  );
}
