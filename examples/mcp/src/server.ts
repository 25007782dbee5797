import { isUtf8 } from "node:buffer";
import { McpServer } from "@modelcontextprotocol/server";
import { newestPrograms } from "quorate/programs";
import { type Connection, checkCertificate, encodeCertificate, type JobRequest, readProgramResult } from "quorate/sdk";
import type { Hex } from "viem";
import * as z from "zod";
import { toToolCall } from "./tool-call.ts";

export type Settings = {
  /** The most that one provider may charge, in whole tokens. */
  readonly maxPrice: string;
  /** How long a call waits before it says "running". Clients usually give up after a minute. */
  readonly waitMs?: number;
};

const texts = z.record(z.string(), z.string());

const jobInput = z.strictObject({
  program: z.string().describe("A ready program's name, or the name of a .js, .py, .lua or .sql script in files"),
  files: texts.describe("The content of each file, by name. A script opens its data by name, and prints its result"),
  args: z.array(z.string()).optional().describe("A script's arguments"),
  settings: texts.optional().describe("A ready program's settings"),
  table: z
    .looseObject({})
    .optional()
    .describe("How a ready program reads its table, such as { mapping } from a preview"),
});

const runInput = jobInput.extend({
  id: z.string().min(1).max(100).describe("Your name for this job. Calls with one id share one job and one payment"),
  drawName: z.string().optional().describe("For a draw: its public name. This locks the list on chain, for good"),
});

const certifyInput = z.strictObject({
  jobId: z.string().regex(/^0x[0-9a-f]{64}$/),
  shows: z.enum(["result", "program", "everything"]).describe("What readers see. Only everything includes the data"),
});

const checkInput = z.strictObject({
  certificate: z.string().describe("The certificate's text"),
  program: z.string().optional().describe("Require this ready program, or a script with this SHA-256"),
  rules: z.string().optional().describe("Require the rules hash that the organizer announced"),
});

export function createServer(quorate: Connection, { maxPrice, waitMs = 20_000 }: Settings): McpServer {
  const server = new McpServer({ name: "quorate", version: "1.0.0" });
  const toRequest = (job: z.infer<typeof jobInput>): JobRequest => ({ ...job, maxPrice, localFiles: false });

  async function listPrograms(): Promise<object> {
    const programs = newestPrograms.map(({ name, about, columns, options, example }) => ({
      name,
      about,
      columns,
      settings: options,
      example,
    }));
    return { programs };
  }

  async function previewJob(job: z.infer<typeof jobInput>): Promise<object> {
    const { text, likelyCost, maxTotal, providers, warnings, tables } = await quorate.estimateJob(toRequest(job));
    return {
      text,
      likelyCost: likelyCost === undefined ? "unknown" : quorate.formatAmount(likelyCost),
      maxTotal: quorate.formatAmount(maxTotal),
      declines: providers.reasons,
      warnings,
      tables: tables.map(({ description, mapping }) => ({ description, mapping })),
    };
  }

  async function runJob({ id, drawName, ...job }: z.infer<typeof runInput>): Promise<object> {
    const draw = drawName === undefined ? undefined : { name: drawName };
    const output = await quorate.runJob({ ...toRequest(job), id, draw });

    const { jobId, bytes, cost, verified, confirmed, recomputed, dishonest, warnings, tables } = output;
    return {
      jobId,
      ...decodeResult(bytes),
      cost: quorate.formatAmount(cost),
      verified,
      confirmed,
      recomputed,
      dishonest,
      warnings,
      tables: tables.map(({ description }) => description),
    };
  }

  async function certifyJob({ jobId, shows }: z.infer<typeof certifyInput>): Promise<object> {
    return { certificate: encodeCertificate(await quorate.certify(jobId as Hex, { shows })) };
  }

  async function check({ certificate: text, ...required }: z.infer<typeof checkInput>): Promise<object> {
    const { chainId, market, rpc } = quorate.network;
    const knownProviders = quorate.client.trustPolicy.allow.map(({ provider }) => provider);
    const checked = await checkCertificate(text, { accepts: { ...required, chainId, market }, rpc, knownProviders });

    const { verdict, sentence, explanation, facts, ruleFacts = [], certificate } = checked;
    const result = verdict === "accepted" && certificate ? decodeResult(certificate.result) : undefined;
    return { verdict, sentence, explanation, facts: [...facts, ...ruleFacts], result };
  }

  const readOnly = { readOnlyHint: true };
  server.registerTool(
    "list_programs",
    {
      description: "Lists the ready programs, with their columns and settings.",
      inputSchema: z.strictObject({}),
      annotations: readOnly,
    },
    toToolCall(waitMs, listPrograms),
  );
  server.registerTool(
    "preview_job",
    {
      description: "Runs a job here for free, and says what it would cost. Read its warnings.",
      inputSchema: jobInput,
      annotations: readOnly,
    },
    toToolCall(waitMs, previewJob),
  );
  server.registerTool(
    "run_job",
    {
      description:
        "Pays independent providers to run a job. They can read its files. " +
        "Report any warnings, dishonest providers, and a result that isn't verified or confirmed.",
      inputSchema: runInput,
      annotations: { idempotentHint: true },
    },
    toToolCall(waitMs, runJob),
  );
  server.registerTool(
    "certify_job",
    {
      description: "Makes a certificate of a job's result, which anyone can check.",
      inputSchema: certifyInput,
      annotations: readOnly,
    },
    toToolCall(waitMs, certifyJob),
  );
  server.registerTool(
    "check_certificate",
    {
      description: "Checks a certificate against the chain. Report its whole sentence, which has the caveats.",
      inputSchema: checkInput,
      annotations: readOnly,
    },
    toToolCall(waitMs, check),
  );
  return server;
}

/** What a program printed, and the files that it wrote. */
function decodeResult(bytes: Uint8Array): object {
  const { output, files } = readProgramResult(bytes);
  return { ...decode(output), files: [...files].map(([name, content]) => ({ name, ...decode(content) })) };
}

function decode(bytes: Uint8Array): object {
  const buffer = Buffer.from(bytes);
  return isUtf8(buffer) ? { text: buffer.toString() } : { base64: buffer.toString("base64") };
}
