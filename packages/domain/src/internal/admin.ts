import { createHmac, timingSafeEqual } from "node:crypto";
import { chmodSync, existsSync, rmSync } from "node:fs";
import { createServer, request } from "node:http";
import { join } from "node:path";
import { FatalError, isQuorateError, type Logger, RetryableError } from "@quorate/core";
import { decodeState, encodeState, type KeyAccount } from "@quorate/service/internal";
import type { RowProblem } from "./import/mapper.ts";
import { ImportError, type ImportProgress } from "./import/report.ts";
import { type SocketPath, shortenSocketPath } from "./socket-path.ts";

/** A command that a running agent executes for a local caller who has its key. */
export type AdminCommand =
  | "import-source"
  | "settle"
  | "register"
  | "codes"
  | "rename"
  | "erase"
  | "auditPage"
  | "status"
  | "earnings"
  | "work";

/** The handler for each command. `parts` comes from the same version of this package. */
export type AdminHandlers = Readonly<
  Record<AdminCommand, (parts: never, signal: AbortSignal, onProgress: ImportProgress) => unknown>
>;

type Reply =
  | { readonly result: unknown }
  | {
      readonly error: {
        readonly code: string;
        readonly message: string;
        readonly problems?: readonly RowProblem[];
        readonly details?: FatalError["details"];
        readonly docsPath?: string | undefined;
      };
    };

const MAX_BODY_BYTES = 1_048_576;
/** Maximum age of a command. */
const MAX_AGE_MS = 60_000;

const CALLER_OUTDATED: Reply = {
  error: {
    code: "STATE_NEWER",
    message: "Your server runs a newer version. Nothing was changed. Upgrade Quorate here.",
  },
};

const getSocketPath = (dataDir: string): string => join(dataDir, "admin.sock");

function serverStopped(): RetryableError {
  return new RetryableError(
    "SERVER_STOPPED",
    "Your server stopped before it answered, so the command took effect either completely or not at all. Run it again.",
  );
}

/** Commands are authenticated with the agent's key. Being the same OS user isn't enough. */
function computeMac(account: KeyAccount, body: Uint8Array): Buffer {
  return createHmac("sha256", account.deriveSecret("domain-admin")).update(body).digest();
}

/**
 * Listens for commands on a Unix socket in the data folder, which only its owner can access. Returns a handle to close
 * it, or logs and returns undefined if the socket can't be created.
 */
export async function serveAdmin(input: {
  readonly dataDir: string;
  readonly account: KeyAccount;
  readonly handlers: AdminHandlers;
  readonly now: () => number;
  readonly logger: Logger;
}): Promise<{ close(): Promise<void> } | undefined> {
  const { dataDir, account, handlers, now, logger } = input;
  const path = getSocketPath(dataDir);
  let short: SocketPath;
  try {
    if (process.platform === "win32") throw new Error("Windows has no Unix sockets");
    short = shortenSocketPath(path);
  } catch (error) {
    logger.warn("admin_unavailable", { reason: (error as Error).message });
    return undefined;
  }
  const stop = new AbortController();
  const seen = new Map<string, number>();

  const perform = async (
    body: Uint8Array,
    mac: string,
    left: AbortSignal,
    onProgress: ImportProgress,
  ): Promise<Reply> => {
    const expected = computeMac(account, body);
    const given = Buffer.from(mac, "hex");
    const refused: Reply = {
      error: { code: "STATE_KEY_WRONG", message: "The command wasn't made with the agent's key, or it's too old." },
    };
    // Checked before the body is parsed.
    if (given.length !== expected.length || !timingSafeEqual(given, expected)) return refused;
    const {
      order: command,
      parts,
      at,
    } = decodeState(Buffer.from(body).toString()) as {
      order: AdminCommand;
      parts: never;
      at: number;
    };
    for (const [earlier, time] of seen) if (time < now() - 2 * MAX_AGE_MS) seen.delete(earlier);
    if (Math.abs(now() - at) > MAX_AGE_MS || seen.has(mac)) return refused;
    seen.set(mac, now());
    if (!Object.hasOwn(handlers, command)) return CALLER_OUTDATED;
    return { result: await handlers[command](parts, AbortSignal.any([stop.signal, left]), onProgress) };
  };

  const server = createServer((incoming, response) => {
    const chunks: Buffer[] = [];
    let size = 0;
    // A caller who disconnects doesn't expect the command to run later.
    const left = new AbortController();
    response.on("close", () => left.abort(new Error("the caller left")));
    incoming.on("data", (chunk: Buffer) => {
      size += chunk.length;
      if (size > MAX_BODY_BYTES) incoming.destroy();
      else chunks.push(chunk);
    });
    // Lines of progress precede the reply.
    const onProgress: ImportProgress = (...progress) => {
      if (!left.signal.aborted) response.write(`${JSON.stringify(progress)}\n`);
    };
    incoming.on("end", () => {
      // Every caller that can read those lines says so.
      if (incoming.headers["x-progress"] === undefined) return void response.end(encodeState(CALLER_OUTDATED));

      perform(Buffer.concat(chunks), String(incoming.headers["x-mark"] ?? ""), left.signal, onProgress)
        .catch((error: unknown): Reply => {
          const code = isQuorateError(error) ? error.code : "INTERNAL";
          if (!isQuorateError(error) && !left.signal.aborted) logger.error("admin_failed", { error });
          const problems = error instanceof ImportError ? { problems: error.problems } : {};
          const details = isQuorateError(error) && error.details !== undefined ? { details: error.details } : {};
          const docsPath = isQuorateError(error) ? error.docsPath : undefined;
          const message = error instanceof Error ? error.message : String(error);
          return { error: { code, message, docsPath, ...problems, ...details } };
        })
        .then((reply) => response.end(encodeState(reply)));
    });
    incoming.on("error", () => response.destroy());
  });
  // A killed agent may have left the socket behind. The state lock guarantees that no other agent is running.
  rmSync(path, { force: true });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(short.path, resolve);
  }).catch((error: unknown) => {
    short.release();
    throw error;
  });
  chmodSync(path, 0o600);
  return {
    async close() {
      stop.abort(serverStopped());
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      server.closeIdleConnections();
      await closed;
      short.release();
    },
  };
}

/**
 * Sends a command to the agent that holds the state lock.
 *
 * @param otherwise Thrown if no agent is listening, which means that another process holds the lock.
 * @throws The agent's error, with its code.
 */
export async function callAdmin(
  { dataDir, account }: { readonly dataDir: string; readonly account: KeyAccount },
  command: AdminCommand,
  parts: unknown,
  otherwise: Error,
  signal?: AbortSignal,
  onProgress?: ImportProgress,
): Promise<unknown> {
  if (!existsSync(getSocketPath(dataDir))) throw otherwise;
  const body = Buffer.from(encodeState({ order: command, parts, at: Date.now(), id: crypto.randomUUID() }));
  const short = shortenSocketPath(getSocketPath(dataDir));
  const text = await new Promise<string>((resolve, reject) => {
    const call = request(
      {
        socketPath: short.path,
        method: "POST",
        headers: {
          "x-mark": computeMac(account, body).toString("hex"),
          "x-progress": 1,
          "content-length": body.length,
        },
        ...(signal === undefined ? {} : { signal }),
      },
      (response) => {
        let rest = "";
        response.setEncoding("utf8").on("data", (chunk: string) => {
          const lines = chunk.split("\n");
          lines[0] = rest + lines[0];
          rest = lines.pop() as string;
          for (const line of lines) onProgress?.(...(JSON.parse(line) as Parameters<ImportProgress>));
        });
        response.on("end", () => resolve(rest));
        response.on("error", (error) => reject(signal?.aborted ? error : serverStopped()));
      },
    );
    call.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "ECONNREFUSED" || error.code === "ENOENT") reject(otherwise);
      else reject(error.code === "ECONNRESET" && !signal?.aborted ? serverStopped() : error);
    });
    call.end(body);
  }).finally(short.release);
  const reply = decodeState(text) as Reply;
  if ("result" in reply) return reply.result;
  const { code, message, problems, details, docsPath = "operate/data-provider.md" } = reply.error;
  if (code === "SERVER_STOPPED") throw serverStopped();
  if (problems !== undefined) throw new ImportError(problems, problems.length);
  throw new FatalError(code, message, {
    docsPath,
    ...(details === undefined ? {} : { details }),
  });
}
