import { createHash } from "node:crypto";
import { McpServer, type ServerContext } from "@modelcontextprotocol/server";
import { newestPrograms } from "quorate/programs";
import { type Connection, checkCertificate, encodeCertificate, type JobRequest } from "quorate/sdk";
import { type Hex, parseUnits } from "viem";
import * as z from "zod";
import { showContent, showMessage, showResult } from "./replies.ts";
import { Tasks } from "./tasks.ts";

export type Settings = {
  /** The most that one provider may charge, in whole tokens. */
  readonly maxPrice: string;
  /** How long a call waits before it says "running". Clients usually give up after a minute. */
  readonly waitMs?: number;
};

const CLEANUP_TIMEOUT_MS = 30_000;

const texts = z.record(z.string(), z.string());

const jobInput = z.strictObject({
  program: z.string().describe("A ready program's name, or the name of a .js, .ts, .py, .lua or .sql script in files"),
  files: texts.describe("The content of each file, by name. A script opens its data by name, and prints its result"),
  args: z.array(z.string()).optional().describe("A script's arguments"),
  settings: texts.optional().describe("A ready program's settings"),
  table: z
    .looseObject({})
    .optional()
    .describe("How a ready program reads its table, such as { mapping } from a preview's error"),
});

const runInput = jobInput.extend({
  id: z.string().min(1).max(100).describe("Your name for this job. Calls with one id share one job and one payment"),
  draw: z
    .strictObject({ name: z.string().describe("The public name that participants were told") })
    .optional()
    .describe("For a draw, instead of a seed. This locks the list on chain, for good"),
});

const pollInput = z.strictObject({
  id: z.string().min(1).describe("The id that you gave run_job, or that of a running call. Not a jobId"),
});

const certifyInput = z.strictObject({
  jobId: z.string().regex(/^0x[0-9a-f]{64}$/),
  shows: z.enum(["result", "program", "everything"]).describe("What readers see. Only everything includes the data"),
});

const checkInput = z.strictObject({
  certificate: z.string().describe("The certificate's text"),
  program: z.string().optional().describe("Require this ready program, or a script with this SHA-256"),
  rules: z.string().optional().describe("Require the rules hash that the organizer announced"),
  requester: z
    .templateLiteral(["0x", z.string()])
    .optional()
    .describe("Require the organizer's account. Anyone can run a job with the same rules"),
});

export function createServer(quorate: Connection, { maxPrice, waitMs = 20_000 }: Settings): McpServer {
  const server = new McpServer({ name: "quorate", version: "1.0.0" });
  const tasks = new Tasks(waitMs);
  server.server.onclose = () => tasks.stop();

  const toRequest = (job: z.infer<typeof jobInput>): JobRequest => ({ ...job, maxPrice, localFiles: false });

  async function listPrograms(): Promise<object> {
    const programs = newestPrograms.map(({ name, about, columns, options, example }) => {
      // Nobody can verify a draw whose seed was typed.
      const drawn = options.filter(({ comesLater }) => comesLater).map((option) => option.name);
      const typed = Object.entries(example.options).filter(([setting]) => !drawn.includes(setting));
      const draw = drawn.length > 0 ? { name: "May raffle" } : undefined;
      return {
        name,
        about,
        columns,
        settings: options,
        example: { ...example, options: Object.fromEntries(typed), draw },
      };
    });
    return { programs };
  }

  async function previewJob(job: z.infer<typeof jobInput>, signal: AbortSignal): Promise<object> {
    const estimate = await quorate.estimateJob(toRequest(job), { signal });

    const { text, likelyCost, maxTotal, providers, warnings, tables } = estimate;
    return {
      ...(text !== undefined && showContent(Buffer.from(text))),
      likelyCost: likelyCost === undefined ? "unknown" : quorate.formatAmount(likelyCost),
      maxTotal: quorate.formatAmount(maxTotal),
      declines: providers.reasons,
      warnings: warnings.map(showMessage),
      tables: tables.map(({ description, mapping }) => ({ description: showMessage(description), mapping })),
    };
  }

  function runJob({ id, ...job }: z.infer<typeof runInput>, { mcpReq }: ServerContext) {
    const input = { ...toRequest(job), id };
    const run = (signal: AbortSignal) => quorate.runJob(input, { signal }).then(showOutput);
    return tasks.call({ id, input, run, onCanceled: () => cancelUnpaid(id) }, mcpReq.signal);
  }

  function waitForResult({ id }: z.infer<typeof pollInput>, { mcpReq }: ServerContext) {
    const run = (signal: AbortSignal) => quorate.resumeRun(id, { signal, confirm: isWithinMaxPrice }).then(showOutput);
    return tasks.call({ id, run, onCanceled: () => cancelUnpaid(id) }, mcpReq.signal);
  }

  /** A request from before a restart may have had a higher limit. */
  function isWithinMaxPrice({ request }: { readonly request: { readonly priceCeiling: bigint } }): boolean {
    return request.priceCeiling <= parseUnits(maxPrice, quorate.token?.decimals ?? 0);
  }

  /** Providers then release their offers, and no later poll pays for the job. */
  async function cancelUnpaid(id: string): Promise<void> {
    const options = { signal: AbortSignal.timeout(CLEANUP_TIMEOUT_MS) };
    if ((await quorate.getRun(id, options))?.status === "unpaid") await quorate.cancelRun(id, options);
  }

  function showOutput(output: Awaited<ReturnType<Connection["runJob"]>>): object {
    const { jobId, bytes, cost, verified, confirmed, recomputed, dishonest, warnings, tables } = output;
    return {
      jobId,
      ...showResult(bytes),
      cost: quorate.formatAmount(cost),
      verified,
      confirmed,
      recomputed,
      dishonest,
      warnings: warnings.map(showMessage),
      tables: tables.map(({ description }) => showMessage(description)),
    };
  }

  async function certifyJob({ jobId, shows }: z.infer<typeof certifyInput>, signal: AbortSignal): Promise<object> {
    const certificate = await quorate.certify(jobId as Hex, { shows, signal });
    const warning =
      certificate.evidence === undefined
        ? "It has no evidence, so readers can only tell who agreed while their RPC endpoints keep the job's logs."
        : undefined;
    return { certificate: encodeCertificate(certificate), warning };
  }

  async function check(
    { certificate: text, ...required }: z.infer<typeof checkInput>,
    signal: AbortSignal,
  ): Promise<object> {
    const { chainId, market, rpc } = quorate.network;
    const knownProviders = quorate.client.trustPolicy.allow.map(({ provider }) => provider);
    const checked = await checkCertificate(text, {
      accepts: { ...required, chainId, market },
      rpc,
      knownProviders,
      signal,
    });

    const { verdict, sentence, caveats, explanation, facts, ruleFacts = [], certificate } = checked;
    const isVerified = verdict === "accepted" && caveats.length === 0;
    const result = verdict === "accepted" && certificate ? showResult(certificate.result) : undefined;
    return { isVerified, verdict, sentence, explanation, facts: [...facts, ...ruleFacts], result };
  }

  /** A call that pays nothing has no ID of its own, so it gets one from its arguments. */
  function toFreeCall<Input extends object>(work: (input: Input, signal: AbortSignal) => Promise<object>) {
    return (input: Input, { mcpReq }: ServerContext) => {
      const id = `call-${createHash("sha256").update(JSON.stringify(input)).digest("hex").slice(0, 16)}`;
      return tasks.call({ id, input, run: (signal) => work(input, signal) }, mcpReq.signal);
    };
  }

  const readOnly = { readOnlyHint: true };
  server.registerTool(
    "list_programs",
    {
      description: "Lists the ready programs, with their columns and settings.",
      inputSchema: z.strictObject({}),
      annotations: readOnly,
    },
    toFreeCall(listPrograms),
  );
  server.registerTool(
    "preview_job",
    {
      description: "Runs a job here for free, and says what it would cost. Read its warnings.",
      inputSchema: jobInput,
      annotations: readOnly,
    },
    toFreeCall(previewJob),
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
    runJob,
  );
  server.registerTool(
    "wait_for_result",
    {
      description:
        "Waits for a call that is running. It also continues a job that was interrupted, and returns a finished one " +
        "again. It pays for no job twice.",
      inputSchema: pollInput,
      annotations: { idempotentHint: true },
    },
    waitForResult,
  );
  server.registerTool(
    "certify_job",
    {
      description: "Makes a certificate of a job's result, which anyone can check.",
      inputSchema: certifyInput,
      annotations: readOnly,
    },
    toFreeCall(certifyJob),
  );
  server.registerTool(
    "check_certificate",
    {
      description:
        "Checks a certificate against the chain. Call it good only if isVerified is true. Report its whole sentence, which has the caveats.",
      inputSchema: checkInput,
      annotations: readOnly,
    },
    toFreeCall(check),
  );
  return server;
}
