import type { EngineInput } from "../engine.ts";
import { Errno } from "./abi.ts";
import type { DescriptorTable } from "./descriptors.ts";
import { FuelCost, type Guest, unsigned } from "./guest.ts";

/** The virtual clock starts at 2000-01-01T00:00:00Z. */
export const CLOCK_START_NS = 946_684_800_000_000_000n;
/** One second in nanoseconds. */
export const SECOND_NS = 1_000_000_000n;
/** Each read advances the clock, so that busy-waiting programs make progress. */
const CLOCK_STEP_NS = 1_000n;
const CLOCKS = 4;
const MAX_SUBSCRIPTIONS = 1_024;
/** The write capacity that output streams report. */
const PIPE_BYTES = 65_536;

type PollEvent = {
  readonly kind: "clock" | "stream" | "failed";
  readonly userdata: bigint;
  readonly type: number;
  readonly errno: number;
  readonly available: bigint;
  /** Real-time clock value in nanoseconds. */
  readonly time: bigint;
};

/** The deterministic clock behind the `clock_*` calls and `poll_oneoff`. */
export class VirtualClock {
  readonly #guest: Guest;
  readonly #descriptors: DescriptorTable;
  #now = CLOCK_START_NS;
  #shift = 0n;
  #isSeedNext = false;
  #onObserve: EngineInput["onObserve"];

  constructor(guest: Guest, descriptors: DescriptorTable) {
    this.#guest = guest;
    this.#descriptors = descriptors;
  }

  /** From now on, reports and shifts what the program reads from the wall clock. */
  watch({ onObserve, timeShift }: Pick<EngineInput, "onObserve" | "timeShift">): void {
    this.#onObserve = onObserve;
    this.#shift = BigInt(timeShift?.clock ?? 0) * SECOND_NS;
  }

  /** Leaves the next read as providers have it. SQLite seeds itself that way when it finds no `/dev/urandom`. */
  expectSeed(): void {
    this.#isSeedNext = true;
  }

  getResolution(clock: number, result: number): number {
    if (unsigned(clock) >= CLOCKS) return Errno.Invalid;
    this.#guest.view(result, 8).setBigUint64(0, CLOCK_STEP_NS, true);
    return Errno.Success;
  }

  getTime(clock: number, result: number): number {
    if (unsigned(clock) >= CLOCKS) return Errno.Invalid;
    this.#now += CLOCK_STEP_NS;
    const time = unsigned(clock) === 0 ? this.#readWallClock() : this.#now - CLOCK_START_NS;
    this.#guest.view(result, 8).setBigUint64(0, time, true);
    return Errno.Success;
  }

  /** Never blocks. Files and streams are always ready, and a timer advances the virtual clock instead of waiting. */
  poll(subscriptions: number, events: number, count: number, result: number): number {
    const length = unsigned(count);
    if (length === 0 || length > MAX_SUBSCRIPTIONS) return Errno.Invalid;
    const source = this.#guest.view(subscriptions, length * 48);
    const target = this.#guest.view(events, length * 32);
    const view = this.#guest.view(result, 4);
    this.#guest.charge(length * FuelCost.subscription);
    // Subscriptions and events may overlap in memory: read all before the first is written.
    const parsed = Array.from({ length }, (_, index) => this.#subscription(source, index * 48));
    const streams = parsed.filter(({ kind }) => kind !== "clock");
    // If a stream is ready, no timer fires.
    const fired = streams.length > 0 ? streams : parsed.toSorted(byTime).slice(0, 1);
    const [first] = fired;
    if (first?.kind === "clock" && first.time > this.#now) this.#now = first.time;
    for (const [index, event] of fired.entries()) {
      const offset = index * 32;
      for (let word = 0; word < 32; word += 8) target.setBigUint64(offset + word, 0n, true);
      target.setBigUint64(offset, event.userdata, true);
      target.setUint16(offset + 8, event.errno, true);
      target.setUint8(offset + 10, event.type);
      target.setBigUint64(offset + 16, event.available, true);
    }
    view.setUint32(0, fired.length, true);
    return Errno.Success;
  }

  #readWallClock(): bigint {
    if (this.#isSeedNext) {
      this.#isSeedNext = false;
      return this.#now;
    }

    this.#onObserve?.("clock");
    return this.#now + this.#shift;
  }

  #subscription(source: DataView, offset: number): PollEvent {
    const userdata = source.getBigUint64(offset, true);
    const type = source.getUint8(offset + 8);
    const base = { userdata, type, errno: 0, available: 0n, time: 0n };
    if (type === 0) {
      const clock = source.getUint32(offset + 16, true);
      const timeout = source.getBigUint64(offset + 24, true);
      const absolute = (source.getUint16(offset + 40, true) & 1) !== 0;
      if (clock >= CLOCKS) return { ...base, kind: "failed", errno: Errno.Invalid };
      const zero = clock === 0 ? -this.#shift : CLOCK_START_NS;
      const time = absolute ? zero + timeout : this.#now + timeout;
      // The clock itself stays within 64 bits.
      return { ...base, kind: "clock", time: time < 2n ** 63n ? time : 2n ** 63n };
    }
    const descriptor = this.#descriptors.find(source.getUint32(offset + 16, true));
    if (type > 2) return { ...base, kind: "failed", errno: Errno.Invalid };
    if (descriptor === undefined) return { ...base, kind: "failed", errno: Errno.BadFileDescriptor };
    const fits = (type === 1 && descriptor.kind === "file") || (type === 2 && descriptor.kind === "output");
    if (!fits) return { ...base, kind: "failed", errno: Errno.NotCapable };

    const left =
      descriptor.kind === "file" ? BigInt(descriptor.node.content.length) - descriptor.position : BigInt(PIPE_BYTES);
    return { ...base, kind: "stream", available: left > 0n ? left : 0n };
  }
}

/** The sort is stable in every engine, so equal times keep their order. */
function byTime(a: PollEvent, b: PollEvent): number {
  if (a.time === b.time) return 0;
  return a.time < b.time ? -1 : 1;
}
