import type { ComparedChain } from "../compare/compare-chain.ts";
import type { ComparedJob } from "../compare/compare-job.ts";
import { isFailure } from "../findings.ts";
import type { ParsedJob } from "../parse/parse-job.ts";
import type { Rerun } from "../rerun.ts";
import type { CertificateWording } from "../wording/wording.ts";
import { describeDraw } from "./describe-draw.ts";
import { listMet } from "./describe-job.ts";
import { describeOriginProblem, describeOrigins } from "./describe-origins.ts";
import type { CertificateStep } from "./types.ts";

/** Everything that a check has found. */
export type Found = {
  readonly job: ParsedJob;
  readonly compared: ComparedJob;
  readonly chain: ComparedChain;
  readonly run?: Rerun | undefined;
};

/** The steps that didn't end the check. */
export function* listSteps(
  { job, compared, chain, run }: Found,
  wording: CertificateWording,
): Generator<CertificateStep> {
  const { settlement, draw, origins, stop } = chain;
  const shown = wording.shows[job.shows === "program" ? "partial" : job.shows];
  yield { id: "here", state: "passed", words: [shown, ...listMet(compared, wording)].join(" ") };
  if (stop?.step === "chain") return;

  if (settlement === undefined) yield { id: "chain", state: "skipped", words: wording.chain.skipped };
  else {
    const sentences = [wording.chain.settled];
    if (settlement.isFinal === false) sentences.push(wording.chain.notFinal);
    if (!settlement.confirmed) sentences.push(wording.chain.oneNode);
    yield { id: "chain", state: "passed", words: sentences.join(" ") };
  }

  if (job.draw !== undefined && draw !== undefined && !isFailure(draw))
    yield { id: "draw", state: draw.state, words: describeDraw(job.draw, draw, wording).words };

  if (origins !== undefined) {
    const words =
      origins.state === "passed"
        ? describeOrigins(origins, wording.origin)
            .flatMap(({ sentence, description }) => [sentence, description])
            .join(" ")
        : describeOriginProblem(origins.problem, wording.origin);
    yield { id: "chain", isOrigin: true, state: origins.state, words };
  }

  if (run !== undefined) yield { id: "again", ...describeRerun(run, wording) };
}

function describeRerun(run: Rerun, { again }: CertificateWording): Pick<CertificateStep, "state" | "words"> {
  if (run.outcome === "unfinished") return { state: "unknown", words: `${again.unfinished} ${run.detail}` };
  if (run.outcome === "same") return { state: "passed", words: again.same };
  return run.outcome === "hidden"
    ? { state: "skipped", words: again.hidden }
    : { state: "unknown", words: again.browserFault };
}
