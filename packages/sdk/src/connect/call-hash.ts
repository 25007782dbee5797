// Saved runs hold these hashes. Never change the hash of a call that was valid before.
import type { JobClient } from "../jobs/client.ts";
import { isFreeTerm } from "../jobs/engine/changed-terms.ts";
import { hashFiles, hashForAccount, hashJson } from "../jobs/engine/identity.ts";
import type { JobDraft } from "../jobs/prepare/types.ts";
import { hashSource } from "../load/hash-source.ts";
import type { WithFrontEnd } from "./front-end.ts";
import type { BatchRequest, JobRequest } from "./job-request.ts";

/**
 * Hashes the inputs of a job, and the terms that its caller set. No default counts, and neither does the price limit.
 * Undefined if the inputs can't be read.
 */
export async function hashJobCall(
  client: JobClient,
  request: WithFrontEnd<JobRequest>,
  { priceCeiling: _, ...options }: JobDraft["options"],
): Promise<string | undefined> {
  const { frontEnd, label, replication, draw } = request;
  const inputs = await hashInputs(request);

  const terms = Object.entries(options)
    .filter(([name]) => !isFreeTerm(name) && !frontEnd?.defaultTerms?.includes(name))
    .map(([name, value]) => [name, String(value).toLowerCase()]);
  const call = {
    inputs,
    terms: Object.fromEntries(terms),
    label,
    replication,
    public: request.public === true,
    draw: draw && { name: draw.name, seedFrom: draw.seedFrom },
  };
  return inputs && hashForAccount(client, hashJson(call));
}

/** Like {@link hashJobCall}. A batch's terms don't count, because they're compared with each of its jobs. */
export async function hashBatchCall(
  client: JobClient,
  request: WithFrontEnd<BatchRequest>,
): Promise<string | undefined> {
  const inputs = await hashInputs(request);
  const tasks = request.tasks.map(({ args = [], stdin, files }) => ({ args, stdin, files: hashFiles(files) }));
  return inputs && hashForAccount(client, hashJson({ inputs, tasks }));
}

async function hashInputs(request: WithFrontEnd<JobRequest>): Promise<string | undefined> {
  if (request.frontEnd !== undefined) return request.frontEnd.inputsHash;

  const source = await hashSource(request);
  return source && hashJson({ source, origins: request.origins });
}
