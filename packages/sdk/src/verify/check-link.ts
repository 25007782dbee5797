import { parseSeedSource, settingsOf } from "@quorate/programs/internal";
import { type CheckCertificateOptions, type CheckedCertificate, checkCertificate } from "./check-certificate.ts";
import { compareRules, getRequiredRules, hasAnnouncedName } from "./compare/announced-rules.ts";
import { type CertificateCaveat, formatAcceptedSentence } from "./compare/caveats.ts";
import { compareColumns, withColumnCaveats } from "./compare/optional-columns.ts";
import type { CertificateAccepts } from "./parse/accepts.ts";
import { isDraw, type LinkAnnouncement } from "./parse/announcement.ts";
import type { Certificate } from "./parse/certificate.ts";
import { isSurelyAfter, parseNotBefore } from "./parse/not-before.ts";
import type { LinkResult, OpenedLink } from "./read/read-link.ts";
import { linkWording as words } from "./verdict/link-wording.ts";
import { type CertificateWording, certificateWording } from "./verdict/wording.ts";

/** Options of {@link checkLinkResult}. */
export type CheckLinkOptions = Omit<CheckCertificateOptions, "accepts"> & {
  /** The reader's market, and anything else that they require. */
  readonly accepts: Omit<CertificateAccepts, "rules" | "requester" | "draw" | "notBefore">;
  /** When the reader says that the link was public. The link itself never supplies that. */
  readonly notBefore?: CertificateAccepts["notBefore"];
  /** When this device first opened the link, in Unix seconds. */
  readonly seenAt?: number | undefined;
};

type FoundResult = Extract<LinkResult, { state: "found" }>;

/**
 * Verifies one of a link's results against its announcement and the chain. An accepted verdict names the account, and
 * the time by which the link had to be public.
 *
 * @throws FatalError `ACCEPTS_INVALID`
 */
export async function checkLinkResult(
  opened: OpenedLink,
  result: FoundResult,
  { notBefore, seenAt, ...options }: CheckLinkOptions,
): Promise<CheckedCertificate> {
  const { announcement } = opened;
  const { wording = certificateWording } = options;
  if (notBefore !== undefined) parseNotBefore(notBefore);

  const rules = getRequiredRules(announcement, showsData(result.certificate));
  const accepts = { ...options.accepts, rules, requester: announcement.requester };
  const checked = await checkCertificate(result.certificate, { ...options, accepts });
  if (checked.verdict === "refused") return await explainRefusal(announcement, checked, wording);

  const { settlement, program, draw, package: pkg } = checked;
  if (checked.verdict !== "accepted" || settlement === undefined || program?.kind !== "ready") return checked;

  const columns =
    pkg && showsData(result.certificate) ? await compareColumns(announcement, { ...pkg, program }) : undefined;
  if (columns?.differing.length && announcement.mapping !== undefined)
    return refuse(checked, words.differs.table(words.tableTopics.columns), wording);

  const deadline = draw?.committedAt ?? settlement.settledAt ?? result.recordedAt;
  const isSeenInTime = isSurelyAfter(deadline, seenAt) || isSurelyAfter(deadline, notBefore);
  const isSeenLate = !isSeenInTime && notBefore !== undefined && parseNotBefore(notBefore) > deadline;

  // The verdict itself names the account and the time, which replaces a certificate's caveats about them.
  const kept = checked.caveats.filter(({ id }) => id !== "draw" && id !== "drawAccount");
  const caveats = [
    ...(columns === undefined ? kept : withColumnCaveats(kept, columns, await wording.tables())),
    ...listDrawCaveats(checked, isSeenInTime, wording),
    ...(isSeenLate ? [toCaveat("seenLate")] : []),
    ...(opened.results.some(({ state }) => state !== "found") ? [toCaveat("unseen")] : []),
  ];

  const sentences = [
    formatAcceptedSentence(settlement, { accepts, program }, caveats, wording),
    words.byAccount(announcement.requester),
    describeDeadline(announcement, deadline, wording),
    ...(isSeenInTime && draw !== undefined ? [words.seenInTime] : []),
    ...(opened.results.length > 1 ? [words.position(opened.results.indexOf(result) + 1, opened.results.length)] : []),
  ];
  const findings = new Set([...caveats, ...checked.steps].map((each) => each.words));
  const explanation = [...findings, ...checked.explanation.slice(-1)];
  return { ...checked, caveats, sentence: sentences.join(" "), explanation };
}

/** Whether a certificate includes its job's data. */
export function showsData({ package: shown }: Certificate): boolean {
  return shown !== undefined && !("parts" in shown);
}

/** A hash only says that something differs. The announcement has the rules themselves. */
async function explainRefusal(
  announcement: LinkAnnouncement,
  checked: CheckedCertificate,
  wording: CertificateWording,
): Promise<CheckedCertificate> {
  const { certificate, package: pkg } = checked;
  if (certificate === undefined) return checked;

  const job = { requester: certificate.request.requester, pkg, isWhole: showsData(certificate) };
  const compared = await compareRules(announcement, job);
  const hasOtherName = isDraw(announcement.program) && pkg !== undefined && !hasAnnouncedName(announcement, pkg);
  if (typeof compared !== "string" && !hasOtherName) return checked;

  return refuse(checked, typeof compared === "string" ? compared : words.differs.drawName, wording);
}

/** Like any refusal, it repeats none of the certificate's claims. */
function refuse(
  { certificate, jobId, package: pkg, shows, isIncomparable }: CheckedCertificate,
  reason: string,
  wording: CertificateWording,
): CheckedCertificate {
  const sentence = isIncomparable ? wording.incomparable(reason) : wording.refused(reason);
  const steps = [{ id: "here", state: "refused", words: reason }] as const;
  const found = { certificate, jobId, package: pkg, shows, ...(isIncomparable && { isIncomparable }) };
  return { ...found, verdict: "refused", sentence, caveats: [], explanation: [], facts: [], steps };
}

/** What a link's reader has to know about a draw that passed its check. */
export function* listDrawCaveats(
  { draw, program }: CheckedCertificate,
  isSeenInTime: boolean,
  wording: CertificateWording,
): Generator<CertificateCaveat> {
  if (draw === undefined || program?.kind !== "ready") return;

  // The rules hash of a draw already refuses any seed but a beacon's.
  const source = parseSeedSource(settingsOf(program.args).from ?? "");
  const isByDrand = source !== undefined && "beacon" in source && source.beacon === "drand quicknet";
  const { unprovenLabel, clauses } = wording.draw;
  if (!isByDrand) yield { id: "draw", label: unprovenLabel, clause: clauses.testBeacon, words: draw.words };

  const { otherDraws = 0 } = draw;
  if (otherDraws > 0 && !isSeenInTime)
    yield { id: "drawAccount", reason: "otherDraws", ...words.caveats.otherDraws(otherDraws) };
}

function toCaveat(reason: "seenLate" | "unseen"): CertificateCaveat {
  return { id: "drawAccount", reason, ...words.caveats[reason] };
}

function describeDeadline({ program }: LinkAnnouncement, deadline: number, { locale }: CertificateWording): string {
  const times = new Intl.DateTimeFormat(locale, { dateStyle: "long", timeStyle: "short", timeZone: "UTC" });
  const time = times.format(deadline * 1_000);
  if (isDraw(program)) return words.publicBy.draw(time);
  return words.publicBy[program.name === "stv" ? "count" : "other"](time);
}
