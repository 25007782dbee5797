import { ProgramExit } from "../stops.ts";
import { HashRefusal } from "./compat-operations.ts";
import {
  FUEL_PER_HASHED_BYTE,
  findHashAlgorithm,
  type HashAlgorithm,
  type HashProvider,
  type HashState,
} from "./hash-algorithms.ts";

/** Unfinished hashes live in the host's memory, which the program's limit doesn't cover. */
const MAX_OPEN_HASHES = 4_096;

/** Fuel cost of creating a state, including its final block. */
const FUEL_PER_STATE = 20_000;

type OpenHash = { readonly algorithm: HashAlgorithm; state: HashState; isHmac: boolean };

/** The hashes that a program has started and not finished. */
export class OpenHashes {
  readonly #provider: HashProvider;
  readonly #charge: (fuel: number) => void;
  readonly #hashes = new Map<number, OpenHash>();
  #lastHandle = 0;

  constructor(provider: HashProvider, charge: (fuel: number) => void) {
    this.#provider = provider;
    this.#charge = charge;
  }

  /** Returns a handle, or a {@link HashRefusal}. */
  open(name: string): number {
    const algorithm = findHashAlgorithm(name);
    if (algorithm === undefined) return HashRefusal.UnknownAlgorithm;
    return this.#add(algorithm, () => this.#provider.createHash(algorithm));
  }

  /** Returns a handle, or a {@link HashRefusal}. */
  copy(handle: number): number {
    const { algorithm, state, isHmac } = this.#get(handle);
    if (isHmac) return HashRefusal.UnknownAlgorithm;
    return this.#add(algorithm, () => this.#provider.copy(state));
  }

  /** Restarts a hash as an HMAC. */
  setKey(handle: number, key: Uint8Array): void {
    const hash = this.#get(handle);
    this.#charge(2 * FUEL_PER_STATE + key.length * FUEL_PER_HASHED_BYTE[hash.algorithm]);
    hash.state = this.#provider.createHmac(hash.algorithm, key);
    hash.isHmac = true;
  }

  /** Charges first, so that the host never does work that the fuel doesn't cover. */
  update(handle: number, bytes: Uint8Array): void {
    const { algorithm, state } = this.#get(handle);
    this.#charge(bytes.length * FUEL_PER_HASHED_BYTE[algorithm]);
    state.update(bytes);
  }

  /** Finishes a hash, and frees its handle. */
  digest(handle: number): Uint8Array {
    const { state } = this.#get(handle);
    this.#hashes.delete(handle);
    return state.digest();
  }

  #add(algorithm: HashAlgorithm, create: () => HashState): number {
    if (this.#hashes.size >= MAX_OPEN_HASHES) return HashRefusal.TooMany;

    this.#charge(FUEL_PER_STATE);
    this.#lastHandle += 1;
    this.#hashes.set(this.#lastHandle, { algorithm, state: create(), isHmac: false });
    return this.#lastHandle;
  }

  /** A program can reach a stale handle by tampering with built-ins. That must be its own failure, on every host. */
  #get(handle: number): OpenHash {
    const hash = this.#hashes.get(handle);
    if (hash === undefined) throw new ProgramExit(1);
    return hash;
  }
}
