import { programHashOf } from "@quorate/core/internal";
import { getUnverifiedSeedSource, programOfHash } from "@quorate/programs/internal";
import { describeReport } from "@quorate/tables";
import { pickOptions } from "../common/pick-options.ts";
import type { JobClient } from "../jobs/client.ts";
import { hashJson } from "../jobs/engine/identity.ts";
import { fetchOriginsForRun } from "../jobs/fetch-origins-for-run.ts";
import { getAutoLimits } from "../jobs/limits.ts";
import { hashSource } from "../load/hash-source.ts";
import { loadProgram, PROGRAM_SOURCE } from "../load/load-program.ts";
import type { LoadContext, LoadedProgram, LoadOptions } from "../load/types.ts";
import type { LoadedWork, WithFrontEnd } from "./front-end.ts";
import type { BatchRequest, JobRequest, TableReading } from "./job-request.ts";

type LoadCall = {
  /** Whether a draw may lack its seed. */
  readonly rehearse: boolean;
  readonly signal: AbortSignal | undefined;
  readonly warn: (message: string) => void;
  readonly link?: LoadContext["link"];
};

const TYPED_SEED =
  "Nothing checks where your seed comes from, so a certificate will say that you could have chosen who wins. " +
  "For a draw that others can verify, leave out seed and from.";

/** Loads a request's program and data, with the front end's loader if it has one. */
export async function loadWork(
  client: JobClient,
  request: WithFrontEnd<JobRequest> & Partial<Pick<BatchRequest, "tasks">>,
  { rehearse, signal, warn, link }: LoadCall,
): Promise<LoadedWork> {
  const { frontEnd, origins, originRpc: rpc, id } = request;
  if (frontEnd !== undefined) return frontEnd.load(request.program);

  const fetched = origins && (await fetchOriginsForRun(client, origins, { id, rpc, signal, onWarning: warn }));
  const options: LoadOptions & Pick<LoadContext, "link"> = {
    rehearse,
    link,
    origins: fetched?.origins,
    preview: request.localRun !== false,
    tasks: request.tasks?.map(({ args = [], ...task }) => ({ ...task, args })),
  };
  const pkg = await loadProgram(pickOptions(request, PROGRAM_SOURCE), options);
  for (const warning of findWarnings(pkg)) warn(warning);

  return { pkg, autoLimits: getAutoLimits(request.limits, pkg.manifest.limits), snapshot: fetched?.snapshot };
}

/** Hashes a request's inputs without loading them. Saved runs depend on it. Undefined if they can't be read. */
export async function hashInputs(request: WithFrontEnd<JobRequest>): Promise<string | undefined> {
  if (request.frontEnd !== undefined) return request.frontEnd.inputsHash;

  const source = await hashSource(request);
  return source && hashJson({ source, origins: request.origins });
}

export function describeTables({ tables = [] }: LoadedProgram): TableReading[] {
  return tables.map((table) => ({ ...table, description: describeReport(table) }));
}

function findWarnings(pkg: LoadedProgram): readonly string[] {
  const mayHaveSeed = !pkg.isRehearsal && pkg.manifest.engine.name === "quickjs";
  const ready = mayHaveSeed ? programOfHash(programHashOf(pkg)) : undefined;
  const hasTypedSeed = ready !== undefined && getUnverifiedSeedSource(ready, pkg.manifest.args) !== undefined;

  return [...(pkg.sends === undefined ? [] : [pkg.sends]), ...(pkg.notes ?? []), ...(hasTypedSeed ? [TYPED_SEED] : [])];
}
