import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";

const LONG_RESPONSE = "HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ncontent-length: 60000\r\n\r\n{";

/** What each kind of dead server does with a request. */
const FAILURES: Readonly<Record<string, (socket: Socket) => void>> = {
  "resets the connection": (socket) => socket.resetAndDestroy(),
  "closes the connection": (socket) => socket.end(),
  "never answers": () => {},
  "stalls after its headers": (socket) => socket.write(LONG_RESPONSE),
  "cuts off its response": (socket) => socket.end(LONG_RESPONSE),
  "drips its response": (socket) => {
    socket.write(LONG_RESPONSE);
    const timer = setInterval(() => socket.write(" "), 50);
    socket.on("close", () => clearInterval(timer));
  },
  "has only its proxy left": (socket) => socket.end("HTTP/1.1 502 Bad Gateway\r\nconnection: close\r\n\r\n<html>"),
  "serves a parking page": (socket) => socket.end("HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n<html>"),
  "doesn't speak HTTP": (socket) => socket.end("SSH-2.0-OpenSSH\r\n"),
};

/** Loopback servers, one for each way to be dead. */
export type DeadServers = Disposable & {
  /** By what the server does, such as "never answers". */
  readonly urls: Readonly<Record<string, string>>;
};

/** Starts the servers that every HTTP client has to cope with. */
export async function startDeadServers(): Promise<DeadServers> {
  const cleanups: (() => void)[] = [];
  const listen = async (fail: (socket: Socket) => void) => {
    const server = createServer((socket) => {
      cleanups.push(() => socket.destroy());
      socket.on("error", () => {}).once("data", () => fail(socket));
    });
    cleanups.push(() => server.close());

    await once(server.listen(0, "127.0.0.1"), "listening");
    return { server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  };

  const urls: Record<string, string> = {};
  for (const [name, fail] of Object.entries(FAILURES)) urls[name] = (await listen(fail)).url;

  const stopped = await listen(() => {});
  stopped.server.close();

  return {
    urls: { ...urls, "refuses the connection": stopped.url },
    [Symbol.dispose]() {
      for (const cleanup of cleanups) cleanup();
    },
  };
}
