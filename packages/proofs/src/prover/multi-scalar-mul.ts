// Multi-scalar multiplication with Pippenger's bucket method, which is most of a proof's work. This thread only plans
// the additions. The curve's workers perform them, thousands of pairs at a time.
import type { Curve, Group, Point, Step } from "./curve.ts";

const SCALAR_BYTES = 32;
/** A scalar's bits, plus one for the carry of signed digits. */
const SCALAR_BITS = 255;
/** Larger tasks need more memory, and smaller ones need more field inversions. */
const DIGITS_PER_TASK = 65_536;
const NONE = -1;

/**
 * Computes `Σ scalar · point`.
 *
 * @param points Concatenated affine points.
 * @param scalars Concatenated 32-byte little-endian integers below 2^254.
 */
export async function multiScalarMul(
  curve: Curve,
  group: Group,
  points: Uint8Array,
  scalars: Uint8Array,
): Promise<Point> {
  const count = scalars.length / SCALAR_BYTES;
  if (count === 0) return group.zero;
  const width = Math.min(16, Math.max(2, Math.round(Math.log2(count)) - 3));
  const windows = Math.ceil(SCALAR_BITS / width);
  const windowsPerTask = Math.ceil(DIGITS_PER_TASK / count);
  const parts: Promise<readonly Point[]>[] = [];
  for (let first = 0; first < windows; first += windowsPerTask)
    parts.push(
      execute(curve, group, points, planWindows(scalars, width, first, Math.min(windowsPerTask, windows - first))),
    );
  const byBit = (await Promise.all(parts)).flat();
  return byBit.reduceRight((sum, point) => group.add(group.double(sum), point), group.zero);
}

/** Point additions, scheduled in rounds. Points are numbered: the inputs, their negatives, zero, and then each sum. */
class Plan {
  /** Two point indices for each sum. */
  readonly pairs: Int32Array<ArrayBuffer>;
  /** The number of sums in each round. Sums within a round are independent. */
  readonly rounds: number[] = [];
  readonly zero: number;
  sums = 0;
  /** Pending points, as pairs of bucket and point index. */
  readonly #waiting: Int32Array;
  #length = 0;

  constructor(points: number, maxSums: number) {
    this.zero = 2 * points;
    this.pairs = new Int32Array(2 * maxSums);
    this.#waiting = new Int32Array(2 * maxSums);
  }

  put(bucket: number, point: number): void {
    if (point === NONE) return;
    this.#waiting[this.#length++] = bucket;
    this.#waiting[this.#length++] = point;
  }

  /** Sums the points in each bucket, and returns each bucket's resulting point. */
  sumBuckets(buckets: number): Int32Array {
    const single = new Int32Array(buckets).fill(NONE);
    while (this.#length > 0) {
      const length = this.#length;
      this.#length = 0;
      for (let at = 0; at < length; at += 2) {
        const bucket = this.#waiting[at] as number;
        const point = this.#waiting[at + 1] as number;
        const other = single[bucket] as number;
        single[bucket] = other === NONE ? point : NONE;
        if (other !== NONE) this.put(bucket, this.#add(other, point));
      }
      if (this.#length > 0) this.rounds.push(this.#length / 2);
    }
    return single;
  }

  /** Adds a final round that outputs these points. */
  finish(points: Int32Array): void {
    for (const point of points) this.#add(this.zero, point === NONE ? this.zero : point);
    this.rounds.push(points.length);
  }

  #add(a: number, b: number): number {
    this.pairs[2 * this.sums] = a;
    this.pairs[2 * this.sums + 1] = b;
    return this.zero + ++this.sums;
  }
}

/** Plans one point for each bit of the given windows, with the weight `2^bit`. A bucket's weight is its index. */
function planWindows(scalars: Uint8Array, width: number, first: number, windows: number): Plan {
  const count = scalars.length / SCALAR_BYTES;
  const buckets = windows << width;
  const plan = new Plan(count, windows * count + 3 * buckets);
  for (let window = 0; window < windows; window++) {
    for (let n = 0; n < count; n++) {
      const digit = getBoothDigit(scalars, n, (first + window) * width, width);
      if (digit !== 0) plan.put((window << width) + Math.abs(digit), digit > 0 ? n : count + n);
    }
  }
  // Add each bucket to one for the low half of its bits and one for the high half. Then add those few to each of their
  // bits.
  const all = (1 << width) - 1;
  const lower = (1 << (width >> 1)) - 1;
  plan.sumBuckets(buckets).forEach((point, bucket) => {
    if ((bucket & lower) !== 0) plan.put(bucket & ~(all - lower), point);
    if ((bucket & (all - lower)) !== 0) plan.put(bucket & ~lower, point);
  });
  plan.sumBuckets(buckets).forEach((point, bucket) => {
    for (let bit = 0; point !== NONE && bit < width; bit++)
      if ((bucket & (1 << bit)) !== 0) plan.put((bucket >> width) * width + bit, point);
  });
  plan.finish(plan.sumBuckets(windows * width));
  return plan;
}

/** Returns a scalar's Booth digit, within ±`2^(width − 1)`. Its top bit is negative, and the next digit compensates. */
function getBoothDigit(scalars: Uint8Array, n: number, from: number, width: number): number {
  const start = (from - 1) >> 3;
  let bits = 0;
  for (let byte = start + 2; byte >= start; byte--)
    bits = (bits << 8) | (byte < 0 || byte >= SCALAR_BYTES ? 0 : (scalars[n * SCALAR_BYTES + byte] as number));
  bits = (bits >> ((from - 1) & 7)) & ((2 << width) - 1);
  return (bits >> 1) + (bits & 1) - (bits & (1 << width));
}

/** Runs the additions on a worker, and returns the last round's sums. */
async function execute({ tm }: Curve, group: Group, points: Uint8Array, plan: Plan): Promise<readonly Point[]> {
  const { prefix, zeroAffine } = group;
  const bytes = zeroAffine.length;
  const [POINTS, PAIRS, RESULTS] = [0, 1, 2];
  const point = (number: number) => ({ var: POINTS, offset: number * bytes });
  const [count, results] = [points.length / bytes, plan.rounds.at(-1) ?? 0];
  const steps: Step[] = [
    { cmd: "ALLOC", var: POINTS, len: (plan.zero + 1 + plan.sums) * bytes },
    { cmd: "SET", var: POINTS, buff: points },
    { cmd: "ALLOCSET", var: PAIRS, buff: new Uint8Array(plan.pairs.buffer, 0, 8 * plan.sums) },
    { cmd: "ALLOC", var: RESULTS, len: results * bytes },
    { cmd: "CALL", fnName: `${prefix}_negateAll`, params: [point(0), { val: count }, point(count)] },
    { cmd: "CALL", fnName: `${prefix}_zeroAffine`, params: [point(plan.zero)] },
  ];
  let done = 0;
  for (const sums of plan.rounds) {
    const target = done + sums === plan.sums ? { var: RESULTS } : point(plan.zero + 1 + done);
    const params = [point(0), { var: PAIRS, offset: 8 * done }, { val: sums }, target];
    steps.push({ cmd: "CALL", fnName: `${prefix}_addPairs`, params });
    done += sums;
  }
  steps.push({ cmd: "GET", var: RESULTS, len: results * bytes, out: 0 });
  const [all] = await tm.queueAction(steps, [plan.pairs.buffer]);
  return Array.from({ length: results }, (_, n) => (all as Uint8Array).subarray(n * bytes, (n + 1) * bytes));
}
