/** The chunk size of a file with several chunks. */
const CHUNK_BYTES = 65_536;
const MIN_CHUNK_BYTES = 4_096;

/**
 * A copy-on-write file buffer. Changed files are stored in chunks, so that the host uses little more memory than the
 * file's size.
 */
export class FileContent {
  #length: number;
  #chunks: Uint8Array[];
  /** The original content counts as one chunk of any size. */
  #chunkBytes: number;

  /** The initial bytes are never modified. */
  constructor(bytes: Uint8Array) {
    this.#length = bytes.length;
    this.#chunks = [bytes];
    this.#chunkBytes = Number.POSITIVE_INFINITY;
  }

  get length(): number {
    return this.#length;
  }

  /** Whether the file still has its initial bytes. */
  get isUnchanged(): boolean {
    return this.#chunkBytes === Number.POSITIVE_INFINITY;
  }

  /** The memory that a modified file of this length uses. */
  static getAllocatedBytes(length: number): number {
    if (length > CHUNK_BYTES) return Math.ceil(length / CHUNK_BYTES) * CHUNK_BYTES;
    return length === 0 ? 0 : Math.max(MIN_CHUNK_BYTES, 2 ** Math.ceil(Math.log2(length)));
  }

  /** Copies from a position into the target, and returns the byte count. */
  read(position: number, target: Uint8Array): number {
    const count = Math.max(0, Math.min(target.length, this.#length - position));
    this.#each(position, count, (part, done) => target.set(part, done));
    return count;
  }

  /** Copies the source to a position. Call `resize` first, so that the file is long enough and owns its bytes. */
  write(position: number, source: Uint8Array): void {
    this.#each(position, source.length, (part, done) => part.set(source.subarray(done, done + part.length)));
  }

  /** Resizes the file, padding it with zeros. Afterward it owns its bytes. */
  resize(length: number): void {
    const kept = this.isUnchanged ? this.#chunks[0]?.subarray(0, length) : undefined;
    if (kept !== undefined) {
      this.#chunks = [];
      this.#chunkBytes = CHUNK_BYTES;
      this.#length = 0;
    }
    const count = Math.ceil(length / CHUNK_BYTES);
    this.#chunks.length = Math.min(this.#chunks.length, count);
    // The first chunk doubles until it's full size.
    this.#fitFirst(count > 1 ? CHUNK_BYTES : FileContent.getAllocatedBytes(length));
    while (this.#chunks.length < count) this.#chunks.push(new Uint8Array(CHUNK_BYTES));
    if (length < this.#length) this.#chunks.at(-1)?.fill(0, length - (count - 1) * CHUNK_BYTES);
    this.#length = length;
    if (kept !== undefined) this.write(0, kept);
  }

  /** Returns a copy of the content. */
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
