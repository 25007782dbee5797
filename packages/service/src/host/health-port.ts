// The HTTP side of a health server. A thread loads it too, so it imports little.
import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import { FatalError, isQuorateError } from "@quorate/core";
import { type ListeningServer, listenHttp } from "../http/listen.ts";

/** An answer to a request for `/health`, `/ready` or `/metrics`. */
export type HealthReply = { readonly status: number; readonly contentType: string; readonly text: string };

/** Answers a request for a path, and never throws. */
export type Respond = (path: string) => Promise<HealthReply>;

/** Monitoring needs only a few connections. */
const limits = { connections: 64, connectionsPerSource: 16 };

/** What other machines may read, if the port is open to them. */
const MONITORING_PATHS: ReadonlySet<string> = new Set(["/health", "/ready", "/metrics"]);

const HEADERS = {
  "cache-control": "no-store",
  "content-security-policy":
    "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "x-content-type-options": "nosniff",
};

export function toJsonReply(status: number, body: unknown): HealthReply {
  return { status, contentType: "application/json", text: `${JSON.stringify(body)}\n` };
}

/** @throws `PORT_BUSY`, `CANNOT_LISTEN`. */
export async function openHealthPort(
  { host = "127.0.0.1", port }: { readonly host?: string | undefined; readonly port: number },
  respond: Respond,
): Promise<ListeningServer> {
  const isLoopback = /^(127\.|::1$|localhost$)/.test(host);
  const answer = async (request: IncomingMessage): Promise<HealthReply> => {
    const { headers, method, url = "/" } = request;
    if (isLoopback && !isOwnName(headers.host)) return toJsonReply(421, { error: "HOST_UNKNOWN" });
    if (method !== "GET" && method !== "HEAD") return toJsonReply(405, { error: "METHOD_NOT_ALLOWED" });

    const path = url.split("?")[0] as string;
    if (MONITORING_PATHS.has(path) || isLocalRequest(request)) return await respond(path);
    return {
      status: 403,
      contentType: "text/plain",
      text: "Open this page at localhost, on its own machine or through an SSH tunnel.\n",
    };
  };
  return await listenHttp(
    async (request, response) => {
      const { status, contentType, text } = await answer(request);
      response.writeHead(status, { "content-type": contentType, ...HEADERS });
      response.end(request.method === "HEAD" ? undefined : text);
    },
    { host, port, ...limits },
  ).catch((error: unknown) => {
    if (!isQuorateError(error, "PORT_IN_USE")) throw error;
    throw new FatalError("PORT_BUSY", `Port ${port} of ${host} is in use. Choose another one for health and metrics.`, {
      cause: error,
      details: { host, port },
    });
  });
}

/** Guards against DNS rebinding: a malicious page would send its own host name, which contains a dot. */
function isOwnName(header = ""): boolean {
  const name = header.replace(/:\d+$/, "");
  return !name.includes(".") || isIP(name) !== 0 || name.endsWith(".localhost");
}

/** Whether a request comes from this machine, not through a proxy, and for a name that DNS can't rebind. */
export function isLocalRequest({
  headers,
  socket,
}: {
  readonly headers: IncomingMessage["headers"];
  readonly socket: Pick<IncomingMessage["socket"], "remoteAddress" | "localAddress">;
}): boolean {
  const { remoteAddress = "", localAddress } = socket;
  const isSameMachine = remoteAddress === localAddress || /^(::ffff:)?127\./.test(remoteAddress);
  const isProxied = ["forwarded", "x-forwarded-for", "x-real-ip"].some((header) => header in headers);
  const name = (headers.host ?? "").replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1");
  return isSameMachine && !isProxied && (name === "localhost" || isIP(name) !== 0);
}
