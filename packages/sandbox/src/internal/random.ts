import { chacha20 } from "@noble/ciphers/chacha.js";
import type { EngineInput } from "./engine.ts";
import { getSeedVersion, isLikeNode } from "./engines.ts";

const BLOCK_BYTES = 4_096;
const NONCE = new Uint8Array(12);

/**
 * Deterministic random bytes: the ChaCha20 stream (RFC 8439, zero nonce) for a 32-byte seed derived from the package.
 * Anyone who can read the package can predict them, so programs must not use them as keys.
 */
export class DeterministicRandom {
  /** Whether the seed has had any effect. */
  wasUsed = false;
  readonly #key: Uint8Array;
  readonly #block = new Uint8Array(BLOCK_BYTES);
  #offset = BLOCK_BYTES;
  #counter = 0;

  constructor(seed: Uint8Array) {
    this.#key = seed;
  }

  fill(target: Uint8Array): void {
    let position = 0;
    while (position < target.length) {
      if (this.#offset === BLOCK_BYTES) this.#next();
      const count = Math.min(BLOCK_BYTES - this.#offset, target.length - position);
      target.set(this.#block.subarray(this.#offset, this.#offset + count), position);
      position += count;
      this.#offset += count;
    }
  }

  #next(): void {
    this.wasUsed = true;
    this.#block.fill(0);
    chacha20(this.#key, NONCE, this.#block, this.#block, this.#counter);
    this.#counter += BLOCK_BYTES / 64;
    this.#offset = 0;
  }
}

/** The SHA-256 of a package's program. */
export async function hashProgram({ manifest, files, metered }: EngineInput): Promise<Uint8Array> {
  return metered === undefined ? await sha256(files.get(manifest.program) as Uint8Array) : toBytes(metered.sha256);
}

/**
 * A package's random seed: the SHA-256 of everything that the program can see.
 *
 * @param programHash From {@link hashProgram}, if the caller has it already.
 */
export async function randomSeed(input: EngineInput, programHash?: Uint8Array): Promise<Uint8Array> {
  const { manifest, files } = input;
  const hashes: [string, number[]][] = [];
  for (const name of [...files.keys()].sort()) {
    const hash =
      name === manifest.program ? (programHash ?? hashProgram(input)) : sha256(files.get(name) as Uint8Array);
    hashes.push([name, [...(await hash)]]);
  }
  const { engine, program, args, env, stdin } = manifest;
  const limits = input.statedLimits ?? manifest.limits;
  const facts = [
    "quorate/random/v1",
    [engine.name, getSeedVersion(engine)],
    [program, args, Object.entries(env).sort(([a], [b]) => (a < b ? -1 : 1)), stdin ?? null],
    // A task's limits depend on the number of tasks in its job, so including them would prevent rerunning it alone.
    isLikeNode(engine) ? [] : [limits.fuel, limits.memoryBytes, limits.outputBytes],
    hashes,
  ];
  return sha256(new TextEncoder().encode(JSON.stringify(facts)));
}

async function sha256(bytes: Uint8Array): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>));
}

function toBytes(hex: string): Uint8Array {
  return Uint8Array.from({ length: hex.length / 2 }, (_, at) => Number.parseInt(hex.slice(2 * at, 2 * at + 2), 16));
}
