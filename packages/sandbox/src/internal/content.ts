/** Size of the pieces of a file that has more than one, bytes. */
const CHUNK_BYTES = 65_536;
/** Smallest piece, bytes. */
const MIN_CHUNK_BYTES = 4_096;

/**
 * Bytes of a file: those that it came with until they change, then in pieces, so that the host takes little more than
 * the file has.
 */
export class FileContent {
  #length: number;
  #chunks: Uint8Array[];
  /** Bytes of a piece; what the file came with is one, however long. */
  #chunkBytes: number;

  /** @param bytes What it came with; never changed. */
  constructor(bytes: Uint8Array) {
    this.#length = bytes.length;
    this.#chunks = [bytes];
    this.#chunkBytes = Number.POSITIVE_INFINITY;
  }

  get length(): number {
    return this.#length;
  }

  /** Whether these are still the bytes that it came with. */
  get isUnchanged(): boolean {
    return this.#chunkBytes === Number.POSITIVE_INFINITY;
  }

  /**
   * Memory that so many bytes take.
   *
   * @param length Of a file that was changed.
   */
  static getAllocatedBytes(length: number): number {
    if (length > CHUNK_BYTES) return Math.ceil(length / CHUNK_BYTES) * CHUNK_BYTES;
    return length === 0 ? 0 : Math.max(MIN_CHUNK_BYTES, 2 ** Math.ceil(Math.log2(length)));
  }

  /** Copies from a position into the target, and says how much there was. */
  read(position: number, target: Uint8Array): number {
    const count = Math.max(0, Math.min(target.length, this.#length - position));
    this.#each(position, count, (part, done) => target.set(part, done));
    return count;
  }

  /** Copies the source to a position; the file has to be long enough, and its own. */
  write(position: number, source: Uint8Array): void {
    this.#each(position, source.length, (part, done) => part.set(source.subarray(done, done + part.length)));
  }

  /** Makes the file so long, with zeros for what it didn't have, and its bytes its own. */
  resize(length: number): void {
    const kept = this.isUnchanged ? this.#chunks[0]?.subarray(0, length) : undefined;
    if (kept !== undefined) {
      this.#chunks = [];
      this.#chunkBytes = CHUNK_BYTES;
      this.#length = 0;
    }
    const count = Math.ceil(length / CHUNK_BYTES);
    this.#chunks.length = Math.min(this.#chunks.length, count);
    // The first grows by doubling, until there are others.
    this.#fitFirst(count > 1 ? CHUNK_BYTES : FileContent.getAllocatedBytes(length));
    while (this.#chunks.length < count) this.#chunks.push(new Uint8Array(CHUNK_BYTES));
    if (length < this.#length) this.#chunks.at(-1)?.fill(0, length - (count - 1) * CHUNK_BYTES);
    this.#length = length;
    if (kept !== undefined) this.write(0, kept);
  }

  /** All of it, as a copy. */
  bytes(): Uint8Array {
    const whole = new Uint8Array(this.#length);
    this.read(0, whole);
    return whole;
  }

  #fitFirst(size: number): void {
    const [piece] = this.#chunks;
    if (size === 0 || piece?.length === size) return;
    const fitting = new Uint8Array(size);
    if (piece !== undefined) fitting.set(piece.subarray(0, size));
    this.#chunks[0] = fitting;
  }

  #each(position: number, count: number, use: (part: Uint8Array, done: number) => void): void {
    for (let done = 0; done < count; ) {
      const at = position + done;
      const piece = this.#chunks[Math.floor(at / this.#chunkBytes)] as Uint8Array;
      const from = at % this.#chunkBytes;
      const part = piece.subarray(from, from + count - done);
      use(part, done);
      done += part.length;
    }
  }
}
