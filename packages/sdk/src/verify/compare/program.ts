import { findProgram } from "@quorate/programs";
import { listOwnVariables } from "../../chain/origins/variables.ts";
import { type Caveat, type Failure, incomparable, refused } from "../findings.ts";
import type { CertificateAccepts } from "../parse/accepts.ts";
import type { ShownJob } from "../parse/parse-job.ts";

/** Undefined if a job has the required market, account and program. */
export function findUnmetRequirement(accepts: CertificateAccepts, job: ShownJob): Failure | undefined {
  const { chainId, market, requester, program, pkg } = job;
  if (chainId !== accepts.chainId || market.toLowerCase() !== accepts.market.toLowerCase())
    return refused({ code: "otherMarket", market, chainId });
  if (accepts.requester !== undefined && requester.toLowerCase() !== accepts.requester.toLowerCase())
    return refused({ code: "otherRequester", requester });

  if (accepts.program === undefined) return undefined;
  if (program.kind === "hidden") return incomparable({ code: "programHidden" });
  if (program.kind === "unidentified") return refused({ code: "programUnidentified" });

  const names = program.kind === "ready" ? [program.name, `${program.name}@${program.version}`] : [];
  const hasHash = accepts.program.toLowerCase().replace(/^0x/, "") === program.sha256;
  if (!names.includes(accepts.program) && !hasHash) return refused({ code: "otherProgram" });

  // A rules hash covers the environment and all other code.
  if (program.kind === "ready" || accepts.rules !== undefined) return undefined;
  if (listOwnVariables(pkg?.manifest).length > 0) return refused({ code: "programEnvironment" });

  const isReplaceable = program.loadsModules && (program.mayHaveHiddenFiles || program.otherCode.length > 0);
  return isReplaceable ? refused({ code: "programModules" }) : undefined;
}

/** What a reader can't know about the program and data. */
export function* listProgramCaveats(
  accepts: CertificateAccepts,
  { pkg, program, isWhole }: ShownJob,
): Generator<Caveat> {
  if (program.kind === "hidden") yield { code: "programHidden" };
  else if (program.kind === "unidentified") yield { code: "programUnidentified", alteration: program.reason };
  else if (program.kind === "ready") {
    if (!isWhole) yield { code: "dataHidden" };
    // The organizer picks the version, unless the reader requires one.
    const isOld = program.version === "1.0" && findProgram(program.name)?.version !== "1.0";
    if (isOld && (accepts.program ?? program.name) === program.name) yield { code: "oldVersion" };
  } else if (accepts.program !== undefined) {
    // The reader vouches for this file, and nothing else can run in its place.
    if (program.mayHaveHiddenFiles) yield { code: "dataHidden" };
  } else {
    yield { code: "programCustom" };
    if (listOwnVariables(pkg?.manifest).length > 0) yield { code: "environment" };
    if (program.mayHaveHiddenFiles) yield { code: "hiddenFiles" };
    if (program.otherCode.length > 0) yield { code: "otherCode", files: program.otherCode };
  }
}
