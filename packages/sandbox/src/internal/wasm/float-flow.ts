import { ABS_AND_NEG, COPYSIGN, countOperands, getCanonicalNan, REINTERPRET } from "./nan.ts";

const LOCAL_GET = 0x20;
const LOCAL_SET = 0x21;
const LOCAL_TEE = 0x22;
const SELECT: readonly number[] = [0x1b, 0x1c];

/** The group of all values whose bits can be seen. */
const SEEN = 0;

/**
 * Follows the results of arithmetic through the locals of a function. Values that are copied into each other form a
 * group. A group that only ever goes into arithmetic and comparisons, as the sum of a loop does, needs no canonical
 * NaN: any NaN gives the same there.
 */
export class FloatFlow {
  /** For each group the one that it has joined, or itself. */
  readonly #joined: number[] = [SEEN];
  readonly #ofLocal = new Map<number, number>();
  /** By the end of its instruction. */
  readonly #ofResult = new Map<number, number>();
  /** The top of the stack. What lies below it has joined those that are seen. */
  readonly #stack: number[] = [];

  /** @param locals Indexes of those that hold floats. */
  constructor(locals: Iterable<number>) {
    for (const local of locals) this.#ofLocal.set(local, this.#newGroup());
  }

  /**
   * Goes on by an instruction.
   *
   * @param op Its first byte.
   * @param end Where it ends.
   * @param local The one that it names, if it does.
   */
  follow(op: number, end: number, local: number): void {
    const stack = this.#stack;
    // A number that isn't followed has a group of its own, or it would make each local that it's put into a seen one.
    const pop = (): number => stack.pop() ?? this.#newGroup();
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
        while (stack.length > 0) this.#join(pop(), SEEN);
        return;
      }
      stack.length = Math.max(0, stack.length - operands);
      const group = this.#newGroup();
      if (getCanonicalNan(op) !== undefined) this.#ofResult.set(end, group);
      stack.push(group);
    }
  }

  /**
   * Whether the bits of a result can be seen, once the function has ended.
   *
   * @param end Where its instruction ends.
   */
  isSeen(end: number): boolean {
    return this.#find(this.#ofResult.get(end) ?? SEEN) === SEEN;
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
