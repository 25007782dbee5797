// What has to be true before an organizer pays for a link's job.
import {
  concatBytes,
  decodePackage,
  equalBytes,
  FatalError,
  MAX_BLOCK_BYTES,
  type Package,
} from "@quorate/core/internal";
import { settingsOf } from "@quorate/programs/internal";
import type { Address } from "viem";
import { getDrawDigest } from "../chain/draws/registry.ts";
import { MAX_RESULTS } from "../chain/result-registry.ts";
import { identifyProgram } from "../programs/identify/identify-program.ts";
import type { IdentifiedJob } from "../programs/rules/coverage.ts";
import { PLACEHOLDERS } from "../programs/seed-placeholders.ts";
import { canShowBallots } from "../programs/tables/sort-ballots.ts";
import { toFixedDraw } from "../programs/to-fixed-draw.ts";
import { compareRules, hasAnnouncedName } from "../verify/compare/announced-rules.ts";
import type { RuleFindings } from "../verify/compare/check-rules.ts";
import { compareColumns, withColumnCaveats } from "../verify/compare/optional-columns.ts";
import { isDraw } from "../verify/parse/announcement.ts";
import { deflate, MAX_INFLATED_BYTES } from "../verify/parse/seal.ts";
import { type LinkResult, type OpenedLink, requireKnownResults } from "../verify/read/read-link.ts";
import { linkWording as words } from "../verify/verdict/link-wording.ts";
import { tableWording } from "../verify/verdict/table-wording.ts";
import { certificateWording } from "../verify/verdict/wording.ts";

/** The job that an organizer is about to run. */
export type PlannedJob = {
  readonly requester: Address;
  /** A draw's may still have placeholders for its seed. */
  readonly pkg: Package;
  /** Its result, if it has run here. */
  readonly output?: Uint8Array | undefined;
  /** Whether the link will show the data. Default: see {@link isDataPublic}. A count's rules decide that. */
  readonly showsData?: boolean | undefined;
};

/** What running a job would add to its link. */
export type ResultPlan = {
  /** The link already has this result, so there's nothing to pay for. */
  readonly published?: Extract<LinkResult, { state: "found" }> | undefined;
  readonly showsData: boolean;
  /** To show before payment. */
  readonly warnings: readonly string[];
};

/** Leaves room for a certificate's request, manifest and evidence. */
const MAX_CONTENT_BYTES = MAX_BLOCK_BYTES - 64 * 1_024;

/**
 * Checks a job against its link, before its list is locked or anything is paid.
 *
 * @throws FatalError `LINK_RULES_DIFFER`, which says which rule; `LINK_FULL`; RetryableError `LINK_NOT_FOUND`
 */
export async function planResult(opened: OpenedLink, job: PlannedJob): Promise<ResultPlan> {
  const { announcement, results } = opened;
  const { requester, pkg, output = new Uint8Array() } = job;

  const rules = await compareRules(announcement, { requester, pkg, isWhole: true });
  if (typeof rules === "string") throw rulesDiffer(rules);

  const published = results.filter((result) => result.state === "found").find((each) => isSame(opened, each, job));
  if (published !== undefined) return { published, showsData: false, warnings: [] };

  requireKnownResults(opened);
  if (isDraw(announcement.program)) requireBeacon(opened, pkg);
  if (results.length >= MAX_RESULTS) throw linkFull();
  if (!(await fitsLink([output])))
    throw new FatalError("LINK_FULL", "This result is too large for a link. You haven't paid. Share it as a file.");

  const isCount = announcement.program.name === "stv";
  const wantsData = (isCount ? undefined : job.showsData) ?? isDataPublic(pkg);
  const showsData = wantsData && (await fitsLink([output, ...listData(pkg)]));
  const clauses = [
    ...(showsData ? await listTableClauses(opened, pkg, rules) : []),
    ...(isCount && !wantsData ? [certificateWording.caveats.dataHidden.clause] : []),
    ...(results.some(({ state }) => state !== "found") ? [words.caveats.unseen.clause] : []),
  ];

  const recount = isCount ? words.warnings.ballotRecount : words.warnings.recount;
  const warnings = [
    ...(results.length > 0 ? [recount] : []),
    ...(wantsData && !showsData ? [words.warnings.tooLarge] : []),
    ...clauses.map(words.warnings.caveat),
  ];
  return { showsData, warnings };
}

/**
 * Readers need the data to verify a draw or a count. So it's shown by default, unless a list seems to have contact
 * details, or ballots could be traced to voters.
 */
export function isDataPublic(pkg: Package): boolean {
  const program = identifyProgram(pkg);
  if (program.kind !== "ready") return false;
  if (program.name === "stv") return canShowBallots(pkg);

  return program.name === "draw" && !listData(pkg).some(hasContactDetails);
}

/** Whether a list seems to have email addresses or phone numbers. */
export function hasContactDetails(list: Uint8Array): boolean {
  return /@|(\d[ ()./-]{0,2}){7}/.test(new TextDecoder().decode(list));
}

/** The error for a job that doesn't follow its link. */
export function rulesDiffer(difference: string): FatalError {
  return new FatalError("LINK_RULES_DIFFER", `${difference} The link can't show such a job.`);
}

/** The error for a name whose results readers wouldn't all fetch. */
export function linkFull(): FatalError {
  return new FatalError("LINK_FULL", `A link shows at most ${MAX_RESULTS} results. Announce a new one.`);
}

/** A lock can't be changed, and an earlier command may have made it for a block's seed. */
function requireBeacon({ announcement, lockDigest }: OpenedLink, pkg: Package): void {
  const later = announcement.program.options.filter(({ comesLater }) => comesLater !== undefined);
  const draw = toFixedDraw(
    pkg,
    later.map(({ name }) => name),
  );

  const hasSeed = settingsOf(pkg.manifest.args).seed !== PLACEHOLDERS.number;
  if (lockDigest === getDrawDigest(draw, "block") || (hasSeed && !hasAnnouncedName(announcement, pkg)))
    throw rulesDiffer(words.differs.drawName);
}

function isSame(
  { announcement }: OpenedLink,
  { certificate }: Extract<LinkResult, { state: "found" }>,
  { pkg, output }: PlannedJob,
): boolean {
  // A name has only one list and one seed.
  if (isDraw(announcement.program)) return true;

  const shown = certificate.package;
  if (shown === undefined || "parts" in shown) return output !== undefined && equalBytes(output, certificate.result);

  const [own, other] = [listData(pkg), listData(decodePackage(shown.bytes))];
  return own.length === other.length && own.every((bytes, at) => equalBytes(bytes, other[at] as Uint8Array));
}

async function listTableClauses(
  { announcement }: OpenedLink,
  pkg: Package,
  { tableCoverage: coverage }: RuleFindings,
): Promise<readonly string[]> {
  const job = { ...pkg, program: identifyProgram(pkg) } as IdentifiedJob;
  // It imports the table reader, which a page with a link's rules doesn't need.
  const { checkTables } = await import("../verify/compare/check-tables.ts");
  const found = await checkTables({ job, published: undefined, coverage, wording: tableWording });
  if (typeof found === "string") throw rulesDiffer(found);

  const caveats = withColumnCaveats(found.caveats, await compareColumns(announcement, job));
  return caveats.map(({ clause }) => clause);
}

async function fitsLink(contents: readonly Uint8Array[]): Promise<boolean> {
  const bytes = concatBytes(...contents);
  // As JSON, they can grow.
  return 2 * bytes.length < MAX_INFLATED_BYTES && (await deflate(bytes)).length < MAX_CONTENT_BYTES;
}

function listData({ manifest, files }: Package): readonly Uint8Array[] {
  return [...files].flatMap(([name, bytes]) => (name === manifest.program ? [] : [bytes]));
}
