// A machine's connection to the internet, whose bandwidth all its downloads share.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { Mutex, pause } from "@quorate/core/internal";

/** Connections take turns in pieces of this size. */
const PIECE_BYTES = 8_192;

export class Downlink {
  /** Undefined for no limit. */
  bitsPerSecond: number | undefined;
  /** Bytes that have arrived, by the URL that they came from. */
  readonly received = new Map<string, number>();
  readonly #servers: Server[] = [];
  readonly #wire = new Mutex();

  /** Returns a URL that leads to a loopback server through this link. */
  async route(target: string): Promise<string> {
    const server = createServer({ noDelay: true }, (near) => {
      const far = connect({ host: "127.0.0.1", port: Number(new URL(target).port), noDelay: true });
      near.on("error", () => {}).on("close", () => far.destroy());
      near.pipe(far);
      this.#carry(target, far, near).then(
        () => near.end(),
        () => near.destroy(),
      );
    });
    this.#servers.push(server);

    await once(server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }

  async #carry(target: string, from: AsyncIterable<Buffer>, to: Socket): Promise<void> {
    for await (const chunk of from) {
      for (let start = 0; start < chunk.length && to.writable; start += PIECE_BYTES) {
        const piece = chunk.subarray(start, start + PIECE_BYTES);
        const rate = this.bitsPerSecond;
        if (rate !== undefined) await this.#wire.run(() => pause((piece.length * 8_000) / rate));

        this.received.set(target, (this.received.get(target) ?? 0) + piece.length);
        to.write(piece);
      }
    }
  }
}
