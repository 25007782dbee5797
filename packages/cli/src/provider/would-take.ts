import { existsSync } from "node:fs";
import {
  FatalError,
  type Hex,
  jobIdOf,
  type Request,
  type Requirements,
  requirementsSchema,
} from "@quorate/core/internal";
import { REQUESTS_TOPIC, requestSchema } from "@quorate/wire/internal";
import { readKeyAddress } from "../account/key-files.ts";
import { readToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { parseFile } from "../input/json-file.ts";
import { chooseJobId } from "../job/store/saved-jobs.ts";
import { getRelayClient } from "../network/relay-client.ts";
import { agentConfig, loadAgent } from "./agent-config.ts";

/** Evaluates a request as the agent would. */
export async function wouldTake(context: Context, what: string): Promise<void> {
  const { home, output, signal } = context;
  const { request, requirements } = existsSync(what) ? readRequestFile(what) : await findRequest(context, what);
  const { agentKey, ...config } = agentConfig(context);
  const { judgeOnce } = await loadAgent();
  // A request may name an address that isn't a token.
  const token = await readToken(context, request.token).catch(() => undefined);
  const format = token?.format ?? String;
  const { takes, price, reasons, offer } = await judgeOnce(
    config,
    readKeyAddress(home, agentKey),
    { request, requirements },
    signal,
    format,
  );

  const now = takes ? `Would offer${price === undefined ? "" : ` at ${format(price)}`}.` : "Would not offer.";
  const out = offer && `Has offered at ${format(offer.price)} until ${new Date(offer.expiry * 1_000).toISOString()}.`;
  const lines = out === undefined ? [] : [out];
  if (out === undefined || !takes) lines.push(now);
  output.result({ takes, price, reasons, offer }, [
    ...lines,
    ...reasons.map(({ code, message }) => `  ${code}: ${message}`),
  ]);
}

function readRequestFile(file: string): { request: Request; requirements: Requirements } {
  try {
    const value = parseFile(file) as { request: unknown; requirements: unknown };
    return { request: requestSchema.parse(value.request), requirements: requirementsSchema.parse(value.requirements) };
  } catch (error) {
    throw new FatalError(
      "USAGE_REQUEST",
      `${file} doesn't contain {"request", "requirements"} in the relays' format. Check the file.`,
      { cause: error },
    );
  }
}

async function findRequest(context: Context, job: string): Promise<{ request: Request; requirements: Requirements }> {
  const { network } = context.network();
  const domain = { chainId: network.chainId, market: network.market };
  const found = new Map<Hex, { request: Request; requirements: Requirements }>();
  for (const envelope of await getRelayClient(context).list(REQUESTS_TOPIC, { signal: context.signal })) {
    if (envelope.kind === "request") found.set(jobIdOf(envelope.body.request, domain), envelope.body);
  }
  const jobId = chooseJobId([...found.keys()], job, "the relays' requests");
  const body = found.get(jobId);
  if (body !== undefined) return { request: body.request, requirements: body.requirements };
  throw new FatalError(
    "JOB_UNKNOWN",
    `No relay has a request with job ID ${jobId}. It may have expired. Check the ID and the network's relays.`,
  );
}
