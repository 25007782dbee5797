// Step 4: the findings as a verdict. Only here do they get their words.
import { visibleText, withJson } from "@quorate/core/internal";
import { getAddress } from "viem";
import type { RequiredLink } from "../compare/link.ts";
import type { Settlement } from "../compare/settlement.ts";
import type { Caveat, Failure } from "../findings.ts";
import { isDraw } from "../parse/announcement.ts";
import { certificateToJson, packageToJson } from "../parse/certificate.ts";
import type { CertificateWording } from "../wording/wording.ts";
import { type CertificateCaveat, describeCaveat } from "./describe-caveat.ts";
import { describeDraw } from "./describe-draw.ts";
import { describeFailure } from "./describe-failure.ts";
import { listFacts, listRuleFacts } from "./describe-job.ts";
import { describeOrigins } from "./describe-origins.ts";
import { type Found, listSteps } from "./describe-steps.ts";
import { listTableFacts } from "./describe-tables.ts";
import { formatTime } from "./format-time.ts";
import type { CertificateStep, CheckedCertificate } from "./types.ts";

type Accepted = Found & { readonly link: RequiredLink | undefined; readonly caveats: readonly Caveat[] };

type Stage = "here" | "chain" | "draw" | "origin" | "link" | "again";

const STEPS: Readonly<Record<Stage, Pick<CertificateStep, "id" | "isOrigin">>> = {
  here: { id: "here" },
  chain: { id: "chain" },
  draw: { id: "draw" },
  origin: { id: "chain", isOrigin: true },
  link: { id: "chain" },
  again: { id: "again" },
};

/** The caveats that the job's link would answer. */
const ANSWERED_BY_LINK: readonly Caveat["code"][] = ["rulesUnconfirmed", "tableChosen", "otherColumns", "drawAccount"];

/** The verdict on a check that ended at a step. It repeats none of the certificate's claims. */
export function rejectJob(
  found: Found | Partial<Pick<Found, "job">>,
  step: Stage,
  failure: Failure,
  wording: CertificateWording,
): CheckedCertificate {
  const words = describeFailure(failure, wording);
  const verdict = failure.state === "unknown" ? "unknown" : "refused";
  const passed = "chain" in found ? listSteps(found, wording) : [];

  return {
    ...describeFound(found, wording),
    verdict,
    isVerified: false,
    ...(failure.state === "incomparable" && { isIncomparable: true }),
    findings: [failure],
    sentence: wording[failure.state](words),
    caveats: [],
    explanation: [],
    facts: [],
    steps: [...passed, { ...STEPS[step], state: verdict, words }],
  };
}

/** The verdict on a job that met every requirement. */
export function acceptJob(found: Accepted, wording: CertificateWording): CheckedCertificate {
  const { job, compared, chain, link } = found;
  const { certificate, pkg, program } = job;
  const { settlement, origins } = chain;

  const described = describeFound(found, wording);
  const caveats = found.caveats.map((caveat) => describeCaveat(caveat, wording, described.draw?.words));
  const steps = [...listSteps(found, wording)];
  const isPassed = origins?.state === "passed";
  const explanation = [
    ...new Set([...caveats, ...steps].map(({ words }) => words)),
    ...(link === undefined ? [] : listOtherResults(link, wording)),
    ...(certificate.evidence === undefined ? [wording.chain.noEvidence] : []),
    isPassed && origins.isAllFromChain ? wording.origin.disclaimer : wording.disclaimer,
  ];

  // A certificate that was given as an object hasn't been through the schema.
  const title = certificate.title && visibleText(certificate.title.replaceAll(/\s+/g, " "));
  return {
    ...described,
    verdict: settlement === undefined ? "unanchored" : "accepted",
    isVerified: settlement !== undefined && caveats.length === 0,
    findings: found.caveats.map((caveat) => ({ ...caveat, state: "caveat" })),
    sentence: settlement === undefined ? wording.unanchored : describeAccepted(found, settlement, caveats, wording),
    caveats,
    explanation,
    facts: listFacts(certificate.request, pkg, program, wording),
    ruleFacts: [
      ...compared.tables.tables.flatMap((table) => listTableFacts(table, wording.tables)),
      ...listRuleFacts(compared, wording),
    ],
    title: title === undefined ? undefined : { label: wording.titleLabel, text: title },
    program,
    steps,
    ...(isPassed && { origins: describeOrigins(origins, wording.origin) }),
  };
}

function describeFound(
  { job, chain }: Partial<Found>,
  wording: CertificateWording,
): Pick<CheckedCertificate, "certificate" | "jobId" | "package" | "shows" | "settlement" | "draw"> {
  if (job === undefined) return {};

  const { certificate, jobId, pkg, shows } = job;
  return {
    certificate: withJson(certificate, certificateToJson),
    jobId,
    package: pkg && withJson(pkg, packageToJson),
    shows,
    ...(chain?.settlement && { settlement: chain.settlement }),
    ...(job.draw && chain?.draw && { draw: describeDraw(job.draw, chain.draw, wording) }),
  };
}

/** It never includes the title or a file name, because the owner could phrase those to look like a verdict. */
function describeAccepted(
  found: Accepted,
  { agreeing, seats, settledAt }: Settlement,
  caveats: readonly CertificateCaveat[],
  wording: CertificateWording,
): string {
  const { program } = found.job;
  const days = new Intl.DateTimeFormat(wording.locale, { dateStyle: "long", timeZone: "UTC" });
  let text = wording.accepted(agreeing, seats, settledAt === undefined ? undefined : days.format(settledAt * 1_000));
  if (program.kind === "ready") text = wording.resultOf(text, wording.readyProgram(program));
  // A hash doesn't say which language a file is in.
  if (program.kind === "custom" && found.compared.rules.accepts.program !== undefined)
    text = wording.resultOf(text, wording.programs.required(program.language));

  const clauses = caveats.map(({ clause }) => clause);
  const [first = "", second = ""] = clauses;
  // Clauses have commas of their own, so a longer list needs semicolons.
  if (clauses.length > 0)
    text = wording.but(text, clauses.length === 2 ? wording.and(first, second) : clauses.join("; "));

  return [`${text}.`, ...listAdvice(found, wording)].filter(Boolean).join(" ");
}

/** Who ran the job, and what the reader still has to compare. */
function* listAdvice(
  { job, compared, chain, link, caveats }: Accepted,
  wording: CertificateWording,
): Generator<string> {
  const account = getAddress(job.certificate.request.requester);
  if (link === undefined) {
    yield wording.account[compared.rules.accepts.requester === undefined ? "open" : "required"](account);
    const hasLink = job.program.kind === "ready" && caveats.some(({ code }) => ANSWERED_BY_LINK.includes(code));
    if (hasLink) yield wording.compareWithLink;
    return;
  }

  const { announcement, results, place } = link;
  const { deadline = 0, isSeenInTime } = chain.timing ?? {};
  const kind = announcement.program.name === "stv" ? "count" : "other";
  yield wording.account.link(account);
  yield wording.link.publicBy[isDraw(announcement.program) ? "draw" : kind](formatTime(deadline, wording));
  if (isSeenInTime && chain.draw !== undefined) yield wording.link.seenInTime;
  if (results.length > 1) yield wording.link.position(Number(place) + 1, results.length);
}

function listOtherResults({ results, place }: RequiredLink, wording: CertificateWording): readonly string[] {
  return results.flatMap((result, at) => {
    if (at === place) return [];

    const time = formatTime(result.recordedAt, wording);
    return result.state === "found"
      ? wording.link.otherResult(at + 1, result.jobId, time)
      : wording.link.unseenResult(at + 1, time);
  });
}
