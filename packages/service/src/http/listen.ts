import { createServer, type IncomingMessage, type RequestListener } from "node:http";
import { type AddressInfo, Socket } from "node:net";
import { FatalError } from "@quorate/core";
import { getNetwork } from "./callers.ts";
import { createConcurrencyLimiter } from "./places.ts";

/** Where a server listens and how many it serves. */
export type ListenOptions = {
  readonly host: string;
  /** 0 for any free port. */
  readonly port: number;
  /** Connections at once. */
  readonly connections: number;
  /** Connections of one source at once. Leave it out behind a proxy, which makes them all. */
  readonly connectionsPerSource?: number | undefined;
  /** Page that helps when it cannot listen. */
  readonly docsPath?: string | undefined;
};

/** An HTTP server that listens. */
export type ListeningServer = {
  readonly url: string;
  /** Lets requests end that are under way, for some seconds. */
  close(): Promise<void>;
};

/** How long open requests may still take when a server closes, milliseconds. */
const CLOSE_MS = 5_000;

/**
 * How much of a body is still read after the answer, and for how long: a connection that is cut at once takes the
 * answer along.
 */
const LINGER = { bytes: 1024 ** 2, steps: 20, stepMs: 50 };

/** Ends the connection of a request that was answered before its body was read, unless the rest comes soon. */
function closeIfUnread(request: IncomingMessage): void {
  const { socket } = request;
  const max = socket.bytesRead + LINGER.bytes;
  let steps = 0;
  const timer = setInterval(() => {
    steps += 1;
    const isOver = request.complete ? socket.writableEnded : steps === LINGER.steps || socket.bytesRead > max;
    if (isOver) socket.destroy();
    if (request.complete || socket.destroyed) clearInterval(timer);
  }, LINGER.stepMs);
}

/**
 * Serves requests on the open internet: callers that send or read drop by drop are cut, and no few of them take every
 * connection.
 *
 * @param listener Answers requests.
 * @param options Address and limits.
 * @throws FatalError `PORT_IN_USE`, `CANNOT_LISTEN`.
 */
export async function listenHttp(listener: RequestListener, options: ListenOptions): Promise<ListeningServer> {
  const { host, port, connections, connectionsPerSource, docsPath } = options;
  const server = createServer({ maxHeaderSize: 8_192, connectionsCheckingInterval: 2_000 }, (request, response) => {
    const { socket } = request;
    // Node calls this after an answer with `Connection: close`.
    socket.destroySoon = () => {
      if (request.complete) Socket.prototype.destroySoon.call(socket);
      else socket.end();
    };
    response.once("finish", () => {
      if (!request.complete) closeIfUnread(request);
    });
    listener(request, response);
  });
  server.headersTimeout = 10_000;
  server.requestTimeout = 30_000;
  // Load balancers reuse a connection for 60 s. A server that closes it first turns the next request into a 502.
  server.keepAliveTimeout = 75_000;
  server.maxHeadersCount = 64;
  server.maxRequestsPerSocket = 10_000;
  server.maxConnections = connections;
  // Without a byte in either direction. Long polls are shorter, event streams send comments.
  server.setTimeout(90_000, (socket) => socket.destroy());
  if (connectionsPerSource !== undefined) {
    const places = createConcurrencyLimiter({ most: connections, mostOfSource: connectionsPerSource });
    server.on("connection", (socket) => {
      const leave = places.take(getNetwork(socket.remoteAddress));
      if (leave === undefined) socket.destroy();
      else socket.once("close", leave);
    });
  }
  try {
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen({ host, port }, resolve);
    });
  } catch (cause) {
    const isTaken = (cause as NodeJS.ErrnoException).code === "EADDRINUSE";
    throw new FatalError(
      isTaken ? "PORT_IN_USE" : "CANNOT_LISTEN",
      isTaken
        ? `Port ${port} of ${host} is taken. Choose another port, or stop the program that's using it.`
        : `Can't listen on ${host}:${port}: ${(cause as Error).message}.`,
      { cause, docsPath, details: { host, port } },
    );
  }
  const taken = (server.address() as AddressInfo).port;
  return {
    url: `http://${host.includes(":") ? `[${host}]` : host}:${taken}`,
    async close() {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      // Connections fall idle one by one as their last answers go out.
      const idle = setInterval(() => server.closeIdleConnections(), 20);
      const force = setTimeout(() => server.closeAllConnections(), CLOSE_MS);
      await closed;
      clearInterval(idle);
      clearTimeout(force);
    },
  };
}
