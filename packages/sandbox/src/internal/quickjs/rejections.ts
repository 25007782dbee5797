/**
 * Where QuickJS keeps the function that it tells of rejected promises, counted from its runtime, and what it hands to
 * it. The C function that sets it is not part of the build; a test of each kind of rejection holds these numbers.
 */
const TRACKER_OFFSET = 160;

/** (func (param i32 i64 i64 i32 i32)): imported as `h.f`, exported as `f`, which makes it fit for a table. */
const ADAPTER = Uint8Array.of(
  ...[0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00, 0x01, 0x09, 0x01, 0x60, 0x05, 0x7f, 0x7e, 0x7e, 0x7f, 0x7f, 0x00],
  ...[0x02, 0x07, 0x01, 0x01, 0x68, 0x01, 0x66, 0x00, 0x00, 0x07, 0x05, 0x01, 0x01, 0x66, 0x00, 0x00],
);

/** How the reason of a rejection is kept while nobody has handled it. */
export type ReasonKeeper = {
  /** Keeps a value of the interpreter; gives its address. */
  keep(context: number, reason: bigint): number;
  release(context: number, address: number): void;
};

/**
 * Keeps the errors with which promises were rejected and that nothing has caught yet.
 *
 * Errors are told apart, not promises: a module that throws rejects a promise of the interpreter's own, which nobody
 * can handle, beside the one that the program imports it by.
 */
export class RejectionTracker {
  readonly #table: WebAssembly.Table;
  /** Addresses where they are kept, by value: while one is kept, no other has its value. */
  readonly #uncaught = new Map<bigint, number>();

  /** @param table Functions of the interpreter. */
  constructor(table: WebAssembly.Table) {
    this.#table = table;
  }

  /**
   * Starts to listen.
   *
   * @param memory The interpreter's memory.
   * @param runtime Address of its runtime.
   * @param keeper Keeps reasons.
   */
  listen(memory: WebAssembly.Memory, runtime: number, keeper: ReasonKeeper): void {
    const told = (context: number, _promise: bigint, reason: bigint, isHandled: number): void => {
      const kept = this.#uncaught.get(reason);
      if (isHandled === 0) {
        if (kept === undefined) this.#uncaught.set(reason, keeper.keep(context, reason));
      } else if (kept !== undefined) {
        this.#uncaught.delete(reason);
        keeper.release(context, kept);
      }
    };
    const { exports } = new WebAssembly.Instance(new WebAssembly.Module(ADAPTER), { h: { f: told } });
    const index = this.#table.grow(1, exports.f);
    new DataView(memory.buffer).setUint32(runtime + TRACKER_OFFSET, index, true);
  }

  /** Address of the first error that nothing caught; undefined if there is none. */
  first(): number | undefined {
    return this.#uncaught.values().next().value;
  }
}
