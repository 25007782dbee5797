import { type Package, Verdict } from "@quorate/core/internal";
import { findProgram, parseSeedSource, settingsOf } from "@quorate/programs/internal";
import { listOwnVariables } from "../../chain/origins/variables.ts";
import type { IdentifiedProgram } from "../../programs/identify/identify-program.ts";
import type { CertificateAccepts } from "../parse/accepts.ts";
import type { CertificateShows } from "../parse/certificate.ts";
import { isSurelyAfter } from "../parse/not-before.ts";
import type { OriginFindings } from "../read/check-origins.ts";
import { getAgreeingProviders, type Settlement } from "../read/read-settlement.ts";
import type { CaveatWords, CertificateWording } from "../verdict/wording.ts";
import type { VerifiedDraw } from "../verify-draw.ts";
import type { RuleFindings } from "./check-rules.ts";
import type { TableFindings } from "./check-tables.ts";

/** Something that a check couldn't establish, and that a reader has to know before relying on the result. */
export type CertificateCaveat = CaveatWords & {
  /** Its category. Programs switch on it, so the list is fixed. */
  readonly id: keyof CertificateWording["caveats"] | "draw" | "originUnchecked" | "originPartial";
  /** A finer distinction within the category, if there is one. Later versions may add values. */
  readonly reason?: string;
};

/** What a check found, once every requirement is met. */
export type Findings = {
  readonly accepts: CertificateAccepts;
  readonly shows: CertificateShows;
  readonly pkg: Package | undefined;
  readonly program: IdentifiedProgram;
  readonly rules: RuleFindings;
  readonly tables: TableFindings;
  readonly draw: VerifiedDraw | undefined;
  readonly origin: OriginFindings | undefined;
  readonly settlement: Settlement | undefined;
  /** The reader asked to rerun the program, but it didn't run. */
  readonly isNotRunAgain: boolean;
};

/** Lists the caveats, most serious first. */
export function listCaveats(findings: Findings, wording: CertificateWording): readonly CertificateCaveat[] {
  return [
    ...listProgramCaveats(findings, wording),
    ...(findings.origin?.caveats ?? []),
    ...findings.tables.caveats,
    ...listDrawCaveats(findings, wording),
    ...findings.rules.listCaveats(findings.draw),
    ...listProviderCaveats(findings, wording),
    ...(findings.isNotRunAgain ? [{ id: "notRunAgain", ...wording.caveats.notRunAgain } as const] : []),
  ];
}

function* listProgramCaveats(
  { accepts, shows, pkg, program }: Findings,
  { caveats, alterations }: CertificateWording,
): Generator<CertificateCaveat> {
  if (program.kind === "hidden") yield { id: "programHidden", ...caveats.programHidden };
  else if (program.kind === "unidentified")
    yield { id: "programUnidentified", ...caveats.programUnidentified(alterations[program.reason]) };
  else if (program.kind === "ready") {
    if (shows !== "everything") yield { id: "dataHidden", ...caveats.dataHidden };
    // Like a typed seed, these stv settings are unverified input from the organizer.
    const areSettingsRequired = (accepts.rules ?? accepts.settings ?? accepts.args) !== undefined;
    if (!areSettingsRequired && program.args.some((arg) => /^(candidates|ties|withdrawn)=\s*\S/.test(arg)))
      yield { id: "typedChoice", ...caveats.typedChoice };
    // The organizer picks the version, unless the reader requires one.
    const isOld = program.version === "1.0" && findProgram(program.name)?.version !== "1.0";
    if (isOld && (accepts.program ?? program.name) === program.name) yield { id: "oldVersion", ...caveats.oldVersion };
  } else if (accepts.program !== undefined) {
    // The reader vouches for this file, and nothing else can run in its place.
    if (program.mayHaveHiddenFiles) yield { id: "dataHidden", ...caveats.dataHidden };
  } else {
    yield { id: "programCustom", ...caveats.programCustom };
    if (listOwnVariables(pkg?.manifest).length > 0) yield { id: "environment", ...caveats.environment };
    if (program.mayHaveHiddenFiles) yield { id: "hiddenFiles", ...caveats.hiddenFiles };
    if (program.otherCode.length > 0) yield { id: "otherCode", ...caveats.otherCode(program.otherCode.join(", ")) };
  }
}

function* listDrawCaveats(
  { accepts, draw, program }: Findings,
  wording: CertificateWording,
): Generator<CertificateCaveat> {
  // Other draws of the account can't be other tries at one that was announced before its lock. With drand and a name,
  // they are the only thing that the draw's own caveat can be about.
  const source = program.kind === "ready" ? parseSeedSource(settingsOf(program.args).from ?? "") : undefined;
  const isByDrand = source !== undefined && "beacon" in source && source.beacon === "drand quicknet";
  const isAnnounced = accepts.draw !== undefined && isSurelyAfter(draw?.committedAt ?? 0, accepts.notBefore);
  if (draw?.state === "passed" && isByDrand && isAnnounced) return;

  if (draw?.caveat !== undefined) {
    const label = draw.seed === "typed" ? wording.draw.typed.label : wording.draw.unprovenLabel;
    yield { id: "draw", label, clause: draw.caveat, words: draw.words };
  }
  // One commitment per account and name only rules out repeated draws if the reader knows both.
  if (draw?.name !== undefined && accepts.draw === undefined)
    yield { id: "drawAccount", ...wording.caveats.drawAccount };
}

function* listProviderCaveats(
  { accepts, settlement }: Findings,
  { caveats }: CertificateWording,
): Generator<CertificateCaveat> {
  if (settlement === undefined) return;
  const { providers, agreeing } = settlement;
  if (providers === undefined) return yield { id: "panelUnknown", ...caveats.panelUnknown };
  const known = getAgreeingProviders(providers).filter(({ isKnown }) => isKnown).length;
  if (accepts.providers === undefined && known < agreeing)
    yield { id: "providersUnknown", ...caveats.providersUnknown(known) };
  if (providers.some(({ isKnown, verdict }) => isKnown && (verdict === Verdict.Fault || verdict === Verdict.Dissent)))
    yield { id: "knownDissent", ...caveats.knownDissent };
}

/**
 * The verdict sentence of an accepted certificate, with all caveats. It never includes the title or a file name,
 * because the owner could phrase those to look like a verdict.
 */
export function formatAcceptedSentence(
  { agreeing, seats, settledAt }: Settlement,
  { accepts, program }: Pick<Findings, "accepts" | "program">,
  caveats: readonly CertificateCaveat[],
  wording: CertificateWording,
): string {
  const days = new Intl.DateTimeFormat(wording.locale, { dateStyle: "long", timeZone: "UTC" });
  let text = wording.accepted(agreeing, seats, settledAt === undefined ? undefined : days.format(settledAt * 1_000));
  if (program.kind === "ready") text = wording.resultOf(text, wording.readyProgram(program));
  // A hash doesn't say which language a file is in.
  if (program.kind === "custom" && accepts.program !== undefined)
    text = wording.resultOf(text, wording.programs.required(program.language));
  const clauses = caveats.map(({ clause }) => clause);
  const [first = "", second = ""] = clauses;
  // Clauses have commas of their own, so a longer list needs semicolons.
  if (clauses.length > 0)
    text = wording.but(text, clauses.length === 2 ? wording.and(first, second) : clauses.join("; "));
  return `${text}.`;
}
