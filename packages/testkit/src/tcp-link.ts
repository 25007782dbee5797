import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** A way to servers on loopback that can be cut. */
export type TcpLink = Disposable & {
  /** The first server's URL, with the link's port. */
  readonly url: string;
  /** Nothing passes from now on, and neither end is told. */
  cut(): void;
  /** What was held back arrives, late. */
  mend(): void;
};

/**
 * Starts a link that gives each connection to the next server, as a load balancer does.
 *
 * @param targets URLs of the servers, read at each connection.
 */
export async function startTcpLink(targets: readonly string[]): Promise<TcpLink> {
  const sockets = new Set<Socket>();
  let held: (() => void)[] | undefined;
  let count = 0;
  const pass = (deliver: () => void): unknown => (held === undefined ? deliver() : held.push(deliver));
  const forward = (from: Socket, to: Socket): void => {
    sockets.add(from.setNoDelay());
    from.on("error", () => {}).on("data", (bytes) => pass(() => to.write(bytes)));
    from.on("close", () => sockets.delete(from) && pass(() => to.destroySoon()));
  };
  const server = createServer((near) => {
    const far = connect(Number(new URL(targets[count++ % targets.length] as string).port), "127.0.0.1");
    forward(near, far);
    forward(far, near);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = new URL(targets[0] as string);
  url.port = String((server.address() as AddressInfo).port);
  return {
    url: url.href.replace(/\/$/, ""),
    cut() {
      held ??= [];
    },
    mend() {
      for (const deliver of held ?? []) deliver();
      held = undefined;
    },
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
