import express, { type ErrorRequestHandler, type Express } from "express";
import { type Connection, encodeCertificate, isQuorateError, type StartRequest, type Store } from "quorate/sdk";
import type { Hex } from "viem";

type Reading = { readonly warnings: readonly string[]; readonly tables: readonly { readonly description: string }[] };

/** What this service needs from a connection. */
export type Jobs = Pick<Connection, "certify" | "getRun"> & {
  startJob(request: StartRequest): Promise<Reading & { readonly status: string }>;
  resumeRun(id: string): Promise<Reading & { readonly jobId: Hex; readonly text: string }>;
};

export type Settings = {
  /** The published certificates, by job ID. */
  readonly certificates: Pick<Store, "get" | "put">;
  /** The most that one provider may charge, in whole tokens. */
  readonly maxPrice: string;
};

const KEY = /^[\w-]{1,64}$/;
const BAD_TABLE = ["USAGE_FILE", "USAGE_PROGRAM", "TABLE_UNREADABLE", "PREVIEW_FAILED"];

/** It waits for the chain's finality, so no HTTP request should wait for it. */
export async function publishCertificate(
  quorate: Pick<Jobs, "certify">,
  certificates: Settings["certificates"],
  jobId: Hex,
): Promise<void> {
  if ((await certificates.get(jobId)) !== undefined) return;

  // It shows the program and its result, but not the data.
  const certificate = await quorate.certify(jobId, { shows: "program" });
  await certificates.put(jobId, encodeCertificate(certificate));
}

export function createApp(quorate: Jobs, { certificates, maxPrice }: Settings): Express {
  const app = express();

  app.get("/certificates/:jobId.json", async (request, response) => {
    // The store also holds the connection's own records, which aren't public.
    const { jobId } = request.params;
    const text = /^0x[0-9a-f]{64}$/.test(jobId) ? await certificates.get(jobId) : undefined;
    return text === undefined ? response.sendStatus(404) : response.type("json").send(text);
  });

  app.post("/reports", express.raw({ type: "text/csv", limit: "1mb" }), async (request, response) => {
    const key = request.get("Idempotency-Key") ?? "";
    if (!KEY.test(key))
      return response.status(400).json({ error: "Send an Idempotency-Key of up to 64 letters, digits and dashes." });
    if (!request.body?.length) return response.status(400).json({ error: "Send a table as text/csv." });

    // Calls with one ID share one job and one payment, even after a restart.
    const started = await quorate.startJob({
      id: `report-${key}`,
      program: "totals",
      files: { "table.csv": request.body },
      maxPrice,
    });

    const url = `/reports/${key}`;
    return response
      .status(202)
      .location(url)
      .json({ status: started.status, url, ...describeReading(started) });
  });

  app.get("/reports/:key", async (request, response) => {
    const id = `report-${request.params.key}`;
    const { status } = (await quorate.getRun(id)) ?? {};

    if (status === undefined) return response.sendStatus(404);
    if (status === "erased") return response.status(410).json({ error: "This report was erased." });
    if (status === "failed" || status === "canceled")
      return response.status(424).json({ error: "The job ended without a result. A new key pays for a new job." });
    if (status !== "finished") return response.status(202).json({ status });

    // A finished run's result comes from the store.
    const { jobId, text, ...reading } = await quorate.resumeRun(id);
    const certificate = (await certificates.get(jobId)) === undefined ? null : `/certificates/${jobId}.json`;
    return response.json({ status, jobId, result: text, ...describeReading(reading), certificate });
  });

  return app.use(handleError);
}

/** Only these tell the client which columns and rows were left out. */
function describeReading({ warnings, tables }: Reading): object {
  return { warnings, tables: tables.map(({ description }) => description) };
}

const handleError: ErrorRequestHandler = (error, _request, response, _next) => {
  if (isQuorateError(error, "RUN_ID_REUSED"))
    return response.status(409).json({ error: "This key belongs to another report. A new key pays for a new job." });
  if (isQuorateError(error, "RUN_ERASED")) return response.status(410).json({ error: "This report was erased." });
  if (isQuorateError(error, "RESULT_EXPIRED"))
    return response.status(410).json({ error: "This report wasn't collected in time. A new key pays for a new job." });
  if (BAD_TABLE.some((code) => isQuorateError(error, code))) return response.status(422).json({ error: error.message });
  // Express marks the errors that a client caused, such as a body that's too large.
  if (error.expose) return response.status(error.status).json({ error: error.message });

  console.error(error);
  return response.status(503).json({ error: "That didn't work. It's safe to retry with the same key." });
};
