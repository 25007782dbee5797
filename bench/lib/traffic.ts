// Counts what a party exchanges with a server on this machine.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** Bytes are HTTP's in both directions, without TCP and TLS. Calls are JSON-RPC's. */
export type Traffic = { bytes: number; calls: number };

export type Meter = Disposable & {
  readonly url: string;
  /** Returns the traffic since the last call. */
  take(): Traffic;
};

const CALL = '"jsonrpc"';

/** Starts a proxy in front of a loopback server. */
export async function startMeter(target: string): Promise<Meter> {
  let traffic: Traffic = { bytes: 0, calls: 0 };
  const sockets = new Set<Socket>();

  const forward = (from: Socket, to: Socket): void => {
    sockets.add(from);
    from.setNoDelay().pipe(to);
    from.on("data", ({ length }) => {
      traffic.bytes += length;
    });
    from.on("error", () => to.destroy()).on("close", () => sockets.delete(from));
  };

  const server = createServer((client) => {
    const upstream = connect(Number(new URL(target).port), "127.0.0.1");
    forward(client, upstream);
    forward(upstream, client);

    let rest = "";
    client.on("data", (chunk) => {
      const text = rest + chunk.toString("latin1");
      traffic.calls += text.split(CALL).length - 1;
      rest = text.slice(1 - CALL.length);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");

  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    take() {
      const taken = traffic;
      traffic = { bytes: 0, calls: 0 };
      return taken;
    },
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
