import express, { type ErrorRequestHandler, type Express } from "express";
import { type Connection, encodeCertificate, isQuorateError, type JobRequest, type Store } from "quorate/sdk";
import type { Hex } from "viem";

/** What this service needs from a connection. */
export type Jobs = Pick<Connection, "certify"> & {
  runJob(request: JobRequest): Promise<{
    readonly jobId: Hex;
    readonly text: string;
    readonly warnings: readonly string[];
    readonly tables: readonly { readonly description: string }[];
  }>;
};

export type Settings = {
  /** The published certificates, by job ID. */
  readonly certificates: Pick<Store, "get" | "put">;
  /** The most that one provider may charge, in whole tokens. */
  readonly maxPrice: string;
};

const BAD_TABLE = ["USAGE_FILE", "USAGE_PROGRAM", "TABLE_UNREADABLE", "PREVIEW_FAILED"];
const NO_RESULT = ["JOB_FAILED", "JOB_INCONCLUSIVE", "JOB_REPORTED", "RESULT_WRONG"];

export function createApp(quorate: Jobs, { certificates, maxPrice }: Settings): Express {
  async function publishCertificate(jobId: Hex): Promise<void> {
    if ((await certificates.get(jobId)) !== undefined) return;

    // It shows the program and its result, but not the data.
    const certificate = await quorate.certify(jobId, { shows: "program" });
    await certificates.put(jobId, encodeCertificate(certificate));
  }

  const app = express();

  app.get("/certificates/:jobId.json", async (request, response) => {
    // The store also holds the connection's own records, which aren't public.
    const { jobId } = request.params;
    const text = /^0x[0-9a-f]{64}$/.test(jobId) ? await certificates.get(jobId) : undefined;
    return text === undefined ? response.sendStatus(404) : response.type("json").send(text);
  });

  app.post("/reports", express.raw({ type: "text/csv", limit: "1mb" }), async (request, response) => {
    const key = request.get("Idempotency-Key") ?? "";
    if (!/^[\w-]{1,64}$/.test(key))
      return response.status(400).json({ error: "Send an Idempotency-Key of up to 64 letters, digits and dashes." });
    if (!request.body?.length) return response.status(400).json({ error: "Send a table as text/csv." });

    // Calls with one ID share one job and one payment, even after a restart.
    const { jobId, text, warnings, tables } = await quorate.runJob({
      id: `report-${key}`,
      program: "totals",
      files: { "table.csv": request.body },
      maxPrice,
    });

    // Only these tell the client which columns and rows were left out.
    const report = { jobId, result: text, warnings, tables: tables.map(({ description }) => description) };

    try {
      await publishCertificate(jobId);
      return response.json({ ...report, certificate: `/certificates/${jobId}.json` });
    } catch (error) {
      // The result is paid for, so don't withhold it.
      console.error(error);
      return response.json({ ...report, certificate: null });
    }
  });

  return app.use(handleError);
}

const handleError: ErrorRequestHandler = (error, _request, response, _next) => {
  if (isQuorateError(error, "RUN_ID_REUSED"))
    return response.status(409).json({ error: "This key belongs to another report. A new key pays for a new job." });
  if (isQuorateError(error, "RUN_ERASED")) return response.status(410).json({ error: "This report was erased." });
  if (BAD_TABLE.some((code) => isQuorateError(error, code))) return response.status(422).json({ error: error.message });
  // Express marks the errors that a client caused, such as a body that's too large.
  if (error.expose) return response.status(error.status).json({ error: error.message });

  console.error(error);
  if (NO_RESULT.some((code) => isQuorateError(error, code)))
    return response.status(424).json({ error: "The job ended without a result. A new key pays for a new job." });
  return response.status(503).json({ error: "The job didn't finish. It's safe to retry with the same key." });
};
