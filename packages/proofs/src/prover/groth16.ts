// Groth16 over BN254 with snarkjs proving keys. The curve and FFTs come from snarkjs' WebAssembly, and this file
// evaluates the constraints. snarkjs calls into WebAssembly for each coefficient, which takes an eighth of its time for
// circuits with wide hashes. Here, the rows are bigints, evaluated while the workers add points. The caller verifies
// each proof, so a bug here can cause a rejected proof, but never a proof of a false statement.
import { bn254_Fr } from "@noble/curves/bn254.js";
import type { Curve } from "./curve.ts";
import { multiScalarMul } from "./multi-scalar-mul.ts";

/** A proof in snarkjs' format: projective points as decimal strings. */
export type Groth16Proof = {
  readonly pi_a: readonly string[];
  readonly pi_b: readonly (readonly string[])[];
  readonly pi_c: readonly string[];
  readonly protocol: string;
  readonly curve: string;
};

/** A coefficient of a row. */
type Term = {
  readonly signal: number;
  /** Signed, within half the modulus, since most are small. */
  readonly coefficient: bigint;
};
/** A matrix of the constraint system, row by row. */
type Matrix = readonly (readonly Term[])[];

/** A parsed proving key. */
export type ProvingKey = {
  readonly variables: number;
  readonly publicSignals: number;
  /** Size of the domain, a power of two. */
  readonly domain: number;
  readonly alpha1: Uint8Array;
  readonly beta1: Uint8Array;
  readonly beta2: Uint8Array;
  readonly delta1: Uint8Array;
  readonly delta2: Uint8Array;
  readonly a: Matrix;
  readonly b: Matrix;
  /** Each variable's point for matrix A. */
  readonly pointsA: Uint8Array;
  /** The variables that appear in matrix B. About 40% don't, and their points are zero. */
  readonly variablesB: readonly number[];
  /** Points of {@link variablesB}, in G1 and in G2. */
  readonly pointsB1: Uint8Array;
  readonly pointsB2: Uint8Array;
  /** Points of each private variable. */
  readonly pointsC: Uint8Array;
  /** Points of the quotient. */
  readonly pointsH: Uint8Array;
};

const FIELD_MODULUS = bn254_Fr.ORDER;
const WORD = 32;
const G1_BYTES = 64;
const G2_BYTES = 128;
/** The Montgomery factor R. */
const MONTGOMERY = (1n << 256n) % FIELD_MODULUS;
const HALF = FIELD_MODULUS >> 1n;

/**
 * Parses a snarkjs `.zkey` for Groth16 over BN254. Declared sizes are checked against the file, so memory use stays
 * within a few times its length.
 *
 * @throws Error if the file isn't such a key.
 */
export function readProvingKey(file: Uint8Array): ProvingKey {
  const sections = readSections(file, "zkey");
  const section = (type: number, bytes?: number): Uint8Array => {
    const found = sections.get(type);
    if (found === undefined) throw new Error(`the proving key has no section ${type}`);
    if (bytes !== undefined && found.length !== bytes) {
      throw new Error(`section ${type} of the proving key has ${found.length} bytes instead of ${bytes}`);
    }
    return found;
  };
  if (toDataView(section(1, 4)).getUint32(0, true) !== 1) throw new Error("the proving key is not for Groth16");
  const header = section(2);
  // Two moduli, each after its length, then three counts, then the points.
  if (
    header.length !== 660 ||
    toDataView(header).getUint32(36, true) !== WORD ||
    readWord(header, 40) !== FIELD_MODULUS
  ) {
    throw new Error("the proving key is not for BN254");
  }
  const [variables = 0, publicSignals = 0, domain = 0] = [72, 76, 80].map((at) =>
    toDataView(header).getUint32(at, true),
  );
  const one = (offset: number): Uint8Array => header.slice(offset, offset + G1_BYTES);
  const two = (offset: number): Uint8Array => header.slice(offset, offset + G2_BYTES);
  // alpha1, beta1, beta2, gamma2, delta1, delta2.
  const points = { alpha1: one(84), beta1: one(148), beta2: two(212), delta1: one(468), delta2: two(532) };
  const pointsH = section(9, domain * G1_BYTES);
  const [a, b] = readMatrices(section(4), domain, variables);
  const onRight = new Set(b.flatMap((row) => row.map(({ signal }) => signal)));
  const variablesB = [...onRight].sort((left, right) => left - right);
  return {
    variables,
    publicSignals,
    domain,
    ...points,
    a,
    b,
    pointsA: section(5, variables * G1_BYTES),
    variablesB,
    pointsB1: gather(section(6, variables * G1_BYTES), variablesB, G1_BYTES),
    pointsB2: gather(section(7, variables * G2_BYTES), variablesB, G2_BYTES),
    pointsC: section(8, (variables - publicSignals - 1) * G1_BYTES),
    pointsH,
  };
}

/** Copies the fixed-size items at the given indices into one buffer. */
function gather(items: Uint8Array, indices: readonly number[], bytes: number): Uint8Array {
  const result = new Uint8Array(indices.length * bytes);
  for (const [n, index] of indices.entries()) result.set(items.subarray(index * bytes, (index + 1) * bytes), n * bytes);
  return result;
}

/** Splits a snarkjs binary file into its sections, by type. */
function readSections(file: Uint8Array, magic: string): ReadonlyMap<number, Uint8Array> {
  const view = toDataView(file);
  if (file.length < 12 || new TextDecoder().decode(file.subarray(0, 4)) !== magic) {
    throw new Error(`the file isn't a valid ${magic}`);
  }
  const sections = new Map<number, Uint8Array>();
  let offset = 12;
  for (let left = view.getUint32(8, true); left > 0; left--) {
    const start = offset + 12;
    const end = start <= file.length ? start + Number(view.getBigUint64(offset + 4, true)) : Number.POSITIVE_INFINITY;
    if (end > file.length) throw new Error(`the ${magic} ends within a section`);
    // Copy, because posting a view to a worker sends its whole underlying buffer.
    sections.set(view.getUint32(offset, true), new Uint8Array(file.subarray(start, end)));
    offset = end;
  }
  return sections;
}

/** Reads matrices A and B from unordered entries of matrix, row, signal and coefficient. */
function readMatrices(section: Uint8Array, rows: number, variables: number): readonly [Matrix, Matrix] {
  const view = toDataView(section);
  const entryBytes = 12 + WORD;
  const entries = (section.length - 4) / entryBytes;
  if (entries < 0 || view.getUint32(0, true) !== entries) {
    throw new Error("the proving key doesn't have as many coefficients as it says");
  }
  // Coefficients are stored multiplied by R².
  const unscale = inverse((MONTGOMERY * MONTGOMERY) % FIELD_MODULUS);
  const matrices = [0, 1].map(() => Array.from({ length: rows }, (): Term[] => []));
  for (let n = 0, at = 4; n < entries; n++, at += entryBytes) {
    const row = matrices[view.getUint32(at, true)]?.[view.getUint32(at + 4, true)];
    const signal = view.getUint32(at + 8, true);
    if (row === undefined || signal >= variables) {
      throw new Error("the proving key has a coefficient outside of its matrices");
    }
    const number = (readWord(section, at + 12) * unscale) % FIELD_MODULUS;
    row.push({ signal, coefficient: number > HALF ? number - FIELD_MODULUS : number });
  }
  const [a = [], b = []] = matrices;
  return [a, b];
}

/**
 * Generates a proof, with its public signals, in snarkjs' format.
 *
 * @param witnessFile A `.wtns` file for the key's circuit.
 * @throws Error if the witness is for another circuit.
 */
export async function proveGroth16(
  curve: Curve,
  key: ProvingKey,
  witnessFile: Uint8Array,
): Promise<{ readonly proof: Groth16Proof; readonly publicSignals: readonly string[] }> {
  const { G1, G2 } = curve;
  const scalars = readSections(witnessFile, "wtns").get(2);
  if (scalars?.length !== key.variables * WORD) throw new Error("the witness is for another circuit");
  // The workers add points while this thread evaluates the constraints.
  const scalarsB = gather(scalars, key.variablesB, WORD);
  const sums = Promise.all([
    multiScalarMul(curve, G1, key.pointsA, scalars),
    multiScalarMul(curve, G1, key.pointsB1, scalarsB),
    multiScalarMul(curve, G2, key.pointsB2, scalarsB),
  ]);
  const witness = Array.from({ length: key.variables }, (_, n) => readWord(scalars, n * WORD));
  const onDomain = evaluate(key, witness);
  const onCoset = Promise.all(onDomain.map((values) => evaluateOnCoset(curve, values, key.domain)));
  const [[sumA, sumB1, sumB2], [a, b, c]] = await Promise.all([sums, onCoset]);
  if (a === undefined || b === undefined || c === undefined) throw new Error("three polynomials are transformed");
  const privateSum = multiScalarMul(curve, G1, key.pointsC, scalars.slice((key.publicSignals + 1) * WORD));
  const quotientSum = multiScalarMul(curve, G1, key.pointsH, quotient(a, b, c));

  const [r, s] = [randomScalar(), randomScalar()];
  const add = (group: typeof G1 | typeof G2, ...points: readonly Uint8Array[]): Uint8Array =>
    points.reduce((sum, point) => group.add(sum, point));
  const proofA = add(G1, sumA, key.alpha1, G1.timesScalar(key.delta1, r));
  const proofB = add(G2, sumB2, key.beta2, G2.timesScalar(key.delta2, s));
  const proofB1 = add(G1, sumB1, key.beta1, G1.timesScalar(key.delta1, s));
  const proofC = add(
    G1,
    await privateSum,
    await quotientSum,
    G1.timesScalar(proofA, s),
    G1.timesScalar(proofB1, r),
    G1.timesScalar(key.delta1, FIELD_MODULUS - ((r * s) % FIELD_MODULUS)),
  );
  const texts = (numbers: readonly bigint[]): readonly string[] => numbers.map(String);
  return {
    proof: {
      pi_a: texts(G1.toObject(G1.toAffine(proofA))),
      pi_b: G2.toObject(G2.toAffine(proofB)).map(texts),
      pi_c: texts(G1.toObject(G1.toAffine(proofC))),
      protocol: "groth16",
      curve: "bn128",
    },
    publicSignals: texts(witness.slice(1, 1 + key.publicSignals)),
  };
}

/** Evaluates A·w, B·w and their product for each constraint. */
function evaluate({ a, b, domain }: ProvingKey, witness: readonly bigint[]): readonly Uint8Array[] {
  const left = new Uint8Array(domain * WORD);
  const right = new Uint8Array(domain * WORD);
  const product = new Uint8Array(domain * WORD);
  const evaluateRow = (terms: readonly Term[] = []): bigint => {
    let sum = 0n;
    for (const { signal, coefficient } of terms) sum += coefficient * (witness[signal] ?? 0n);
    return reduce(sum);
  };
  for (let row = 0; row < domain; row++) {
    const [x, y] = [evaluateRow(a[row]), evaluateRow(b[row])];
    writeWord(left, row, x);
    writeWord(right, row, y);
    writeWord(product, row, reduce(x * y));
  }
  return [left, right, product];
}

/**
 * Evaluates a polynomial on the coset half a step from the domain. There, the vanishing polynomial is a constant that
 * the key's points include. Every step is linear, so values needn't be converted to Montgomery form.
 */
async function evaluateOnCoset({ Fr }: Curve, values: Uint8Array, domain: number): Promise<Uint8Array> {
  const step = Fr.w[Math.log2(domain) + 1];
  if (step === undefined) throw new Error("the domain is too large for the field");
  return await Fr.fft(await Fr.batchApplyKey(await Fr.ifft(values), Fr.e(1n), step));
}

/** `a · b − c`, element-wise. */
function quotient(a: Uint8Array, b: Uint8Array, c: Uint8Array): Uint8Array {
  const result = new Uint8Array(a.length);
  for (let n = 0; n < a.length / WORD; n++) {
    writeWord(result, n, reduce(readWord(a, n * WORD) * readWord(b, n * WORD) - readWord(c, n * WORD)));
  }
  return result;
}

function reduce(number: bigint): bigint {
  const rest = number % FIELD_MODULUS;
  return rest < 0n ? rest + FIELD_MODULUS : rest;
}

/** Returns a uniformly random field element, by rejection sampling. */
function randomScalar(): bigint {
  for (;;) {
    // The modulus has 254 bits.
    const number = readWord(crypto.getRandomValues(new Uint8Array(WORD)), 0) >> 2n;
    if (number < FIELD_MODULUS) return number;
  }
}

/** Modular inverse, by Fermat's little theorem. */
function inverse(number: bigint): bigint {
  let [result, base] = [1n, number];
  for (let rest = FIELD_MODULUS - 2n; rest > 0n; rest >>= 1n) {
    if ((rest & 1n) === 1n) result = (result * base) % FIELD_MODULUS;
    base = (base * base) % FIELD_MODULUS;
  }
  return result;
}

/** Reads a 32-byte little-endian integer. */
function readWord(bytes: Uint8Array, offset: number): bigint {
  const view = toDataView(bytes);
  return (
    view.getBigUint64(offset, true) |
    (view.getBigUint64(offset + 8, true) << 64n) |
    (view.getBigUint64(offset + 16, true) << 128n) |
    (view.getBigUint64(offset + 24, true) << 192n)
  );
}

function writeWord(bytes: Uint8Array, index: number, value: bigint): void {
  if (value === 0n) return;
  const view = toDataView(bytes);
  const offset = index * WORD;
  view.setBigUint64(offset, value & 0xffff_ffff_ffff_ffffn, true);
  view.setBigUint64(offset + 8, (value >> 64n) & 0xffff_ffff_ffff_ffffn, true);
  view.setBigUint64(offset + 16, (value >> 128n) & 0xffff_ffff_ffff_ffffn, true);
  view.setBigUint64(offset + 24, value >> 192n, true);
}

function toDataView(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
