import type { Failure } from "../findings.ts";
import { getText } from "../wording/texts.ts";
import type { CertificateWording } from "../wording/wording.ts";
import { describeOriginProblem } from "./describe-origins.ts";

/** Why a check ended, in full sentences. */
export function describeFailure(failure: Failure, wording: CertificateWording): string {
  const { link } = wording;
  switch (failure.code) {
    case "origin":
      return describeOriginProblem(failure.problem, wording.origin);
    case "linkProgram":
      return link.otherProgram(wording.readyProgram(failure));
    case "linkTable":
      return link.otherTable(failure.topics.map((topic) => link.tableTopics[topic]).join(", "));
    default:
      return getText(wording.failures, failure);
  }
}
