import {
  ABS_AND_NEG,
  type CanonicalNan,
  COPYSIGN,
  countOperands,
  getCanonicalNan,
  getCanonicalVectorNan,
  getVectorArithmetic,
  REINTERPRET,
} from "./nan.ts";

const LOCAL_GET = 0x20;
const LOCAL_SET = 0x21;
const LOCAL_TEE = 0x22;
const SELECT: readonly number[] = [0x1b, 0x1c];
const VECTOR_CONST = 12;
/** Loads and splats, which make a vector from one scalar. */
const isVectorSource = (op: number): boolean => op <= 10 || (op >= 15 && op <= 20) || op === 0x5c || op === 0x5d;

/** The group of all values whose bits are observable. */
const SEEN = 0;

/**
 * Tracks arithmetic results through a function's locals, grouping values that are copied into each other. A group that
 * only feeds arithmetic and comparisons, such as a loop's sum, needs no NaN canonicalization, since any NaN behaves the
 * same there.
 */
export class FloatFlow {
  /** Each group's parent in the union-find structure. */
  readonly #joined: number[] = [SEEN];
  readonly #ofLocal = new Map<number, number>();
  /** Keyed by the instruction's end offset. */
  readonly #ofResult = new Map<number, number>();
  /** The top of the operand stack. Everything below it counts as observable. */
  readonly #stack: number[] = [];
  /** The shapes in which groups of vectors are written or read. */
  readonly #shapes: { readonly group: number; readonly shape: CanonicalNan }[] = [];

  /** @param locals The indexes of the float and vector locals. */
  constructor(locals: Iterable<number>) {
    for (const local of locals) this.#ofLocal.set(local, this.#newGroup());
  }

  /**
   * Processes one instruction.
   *
   * @param end Its end offset.
   * @param local Its local index, if any.
   */
  follow(op: number, end: number, local: number): void {
    const stack = this.#stack;
    const pop = (): number => this.#pop();
    if (op >= LOCAL_GET && op <= LOCAL_TEE) {
      const group = this.#ofLocal.get(local) ?? SEEN;
      if (op !== LOCAL_GET) this.#join(pop(), group);
      if (op !== LOCAL_SET) stack.push(group);
    } else if (SELECT.includes(op)) {
      pop();
      stack.push(this.#join(pop(), pop()));
    } else if (COPYSIGN.includes(op)) {
      this.#join(pop(), SEEN);
    } else if (!ABS_AND_NEG.includes(op)) {
      const operands = REINTERPRET.includes(op) ? undefined : countOperands(op);
      if (operands === undefined) {
        this.#seeStack();
        return;
      }
      stack.length = Math.max(0, stack.length - operands);
      const group = this.#newGroup();
      if (getCanonicalNan(op) !== undefined) this.#ofResult.set(end, group);
      stack.push(group);
    }
  }

  /** Processes one vector instruction, given by the number after its prefix. */
  followVector(op: number, end: number): void {
    const arithmetic = getVectorArithmetic(op);
    if (arithmetic !== undefined) {
      for (let operand = 0; operand < arithmetic.operands; operand += 1)
        this.#shapes.push({ group: this.#pop(), shape: arithmetic.reads });
    } else if (isVectorSource(op)) {
      this.#join(this.#pop(), SEEN);
    } else if (op !== VECTOR_CONST) {
      this.#seeStack();
      return;
    }

    const group = this.#newGroup();
    this.#stack.push(group);

    const shape = getCanonicalVectorNan(op);
    if (shape === undefined) return;
    this.#ofResult.set(end, group);
    this.#shapes.push({ group, shape });
  }

  /** Ends the function. A group that is used in two shapes is observable, since a NaN in one is a number in the other. */
  finish(): void {
    const firstShapes = new Map<number, CanonicalNan>();
    const mixed: number[] = [];
    for (const { group, shape } of this.#shapes) {
      const root = this.#find(group);
      if (!firstShapes.has(root)) firstShapes.set(root, shape);
      if (firstShapes.get(root) !== shape) mixed.push(root);
    }

    for (const group of mixed) this.#join(group, SEEN);
  }

  /** Whether the bits of the result that ends at this offset are observable. Only valid after {@link finish}. */
  isSeen(end: number): boolean {
    return this.#find(this.#ofResult.get(end) ?? SEEN) === SEEN;
  }

  /** An untracked value gets its own group, or it would make every local that it's stored in observable. */
  #pop(): number {
    return this.#stack.pop() ?? this.#newGroup();
  }

  #seeStack(): void {
    while (this.#stack.length > 0) this.#join(this.#pop(), SEEN);
  }

  #newGroup(): number {
    return this.#joined.push(this.#joined.length) - 1;
  }

  #join(one: number, other: number): number {
    const [a, b] = [this.#find(one), this.#find(other)];
    this.#joined[Math.max(a, b)] = Math.min(a, b);
    return Math.min(a, b);
  }

  #find(group: number): number {
    const joined = this.#joined;
    let at = group;
    while (joined[at] !== at) {
      joined[at] = joined[joined[at] as number] as number;
      at = joined[at] as number;
    }
    return at;
  }
}
