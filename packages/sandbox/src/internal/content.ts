/** Size of the pieces of a file that has more than one, bytes. */
const PIECE = 65_536;
/** Smallest piece, bytes. */
const SMALLEST = 4_096;

/**
 * Bytes of a file: those that it came with until they change, then in pieces, so that the host takes little more than
 * the file has.
 */
export class FileContent {
  #length: number;
  #pieces: Uint8Array[];
  /** Bytes of a piece; what the file came with is one, however long. */
  #piece: number;

  /** @param bytes What it came with; never changed. */
  constructor(bytes: Uint8Array) {
    this.#length = bytes.length;
    this.#pieces = [bytes];
    this.#piece = Number.POSITIVE_INFINITY;
  }

  get length(): number {
    return this.#length;
  }

  /** Whether these are still the bytes that it came with. */
  get isGiven(): boolean {
    return this.#piece === Number.POSITIVE_INFINITY;
  }

  /**
   * Memory that so many bytes take.
   *
   * @param length Of a file that was changed.
   */
  static memoryOf(length: number): number {
    if (length > PIECE) return Math.ceil(length / PIECE) * PIECE;
    return length === 0 ? 0 : Math.max(SMALLEST, 2 ** Math.ceil(Math.log2(length)));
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
    const kept = this.isGiven ? this.#pieces[0]?.subarray(0, length) : undefined;
    if (kept !== undefined) {
      this.#pieces = [];
      this.#piece = PIECE;
      this.#length = 0;
    }
    const count = Math.ceil(length / PIECE);
    this.#pieces.length = Math.min(this.#pieces.length, count);
    // The first grows by doubling, until there are others.
    this.#fitFirst(count > 1 ? PIECE : FileContent.memoryOf(length));
    while (this.#pieces.length < count) this.#pieces.push(new Uint8Array(PIECE));
    if (length < this.#length) this.#pieces.at(-1)?.fill(0, length - (count - 1) * PIECE);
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
    const [piece] = this.#pieces;
    if (size === 0 || piece?.length === size) return;
    const fitting = new Uint8Array(size);
    if (piece !== undefined) fitting.set(piece.subarray(0, size));
    this.#pieces[0] = fitting;
  }

  #each(position: number, count: number, use: (part: Uint8Array, done: number) => void): void {
    for (let done = 0; done < count; ) {
      const at = position + done;
      const piece = this.#pieces[Math.floor(at / this.#piece)] as Uint8Array;
      const from = at % this.#piece;
      const part = piece.subarray(from, from + count - done);
      use(part, done);
      done += part.length;
    }
  }
}
