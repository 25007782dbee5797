/**
 * The offset in the QuickJS runtime of the promise rejection tracker and its argument. This build doesn't export the
 * setter, so a test for each kind of rejection pins these offsets.
 */
const TRACKER_OFFSET = 160;

/** (func (param i32 i64 i64 i32 i32)), imported as `h.f` and exported as `f`, so that it can go in a table. */
const ADAPTER = Uint8Array.of(
  ...[0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00, 0x01, 0x09, 0x01, 0x60, 0x05, 0x7f, 0x7e, 0x7e, 0x7f, 0x7f, 0x00],
  ...[0x02, 0x07, 0x01, 0x01, 0x68, 0x01, 0x66, 0x00, 0x00, 0x07, 0x05, 0x01, 0x01, 0x66, 0x00, 0x00],
);

/** Retains the reason of an unhandled rejection. */
export type ReasonKeeper = {
  /** Retains an interpreter value, and returns its address. */
  keep(context: number, reason: bigint): number;
  release(context: number, address: number): void;
};

/**
 * Tracks unhandled promise rejections.
 *
 * It tracks errors rather than promises: a module that throws also rejects an internal promise that nobody can handle,
 * besides the one from the `import`.
 */
export class RejectionTracker {
  readonly #table: WebAssembly.Table;
  /** Addresses of the retained errors, by value. A retained value is unique. */
  readonly #uncaught = new Map<bigint, number>();

  constructor(table: WebAssembly.Table) {
    this.#table = table;
  }

  /**
   * Installs the tracker.
   *
   * @param runtime The address of the interpreter's runtime.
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

    // WebKit can't call a slot that `grow` itself has filled.
    const index = this.#table.grow(1);
    this.#table.set(index, exports.f);
    new DataView(memory.buffer).setUint32(runtime + TRACKER_OFFSET, index, true);
  }

  /** The address of the first unhandled error, if any. */
  first(): number | undefined {
    return this.#uncaught.values().next().value;
  }
}
