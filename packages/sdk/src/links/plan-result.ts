// What has to be true before an organizer pays for a link's job.
import {
  concatBytes,
  decodePackage,
  equalBytes,
  FatalError,
  MAX_BLOCK_BYTES,
  type Package,
  utf8,
} from "@quorate/core/internal";
import { type FixedDraw, type Program, settingsOf } from "@quorate/programs/internal";
import { toBase64 } from "@quorate/wire/internal";
import { type Address, sha256 } from "viem";
import { getBeacons } from "../chain/draws/beacons.ts";
import { getDrawDigest } from "../chain/draws/registry.ts";
import { MAX_RESULTS } from "../chain/result-registry.ts";
import { identifyProgram } from "../programs/identify/identify-program.ts";
import { PLACEHOLDERS } from "../programs/seed-placeholders.ts";
import { canShowBallots } from "../programs/tables/sort-ballots.ts";
import { toFixedDraw } from "../programs/to-fixed-draw.ts";
import { hasAnnouncedName } from "../verify/compare/link.ts";
import { type Failure, isFailure, refused } from "../verify/findings.ts";
import { isDraw } from "../verify/parse/announcement.ts";
import { packContents } from "../verify/parse/certificate-link.ts";
import { deflate, MAX_INFLATED_BYTES } from "../verify/parse/seal.ts";
import { predictCaveats } from "../verify/predict.ts";
import { type LinkResult, type OpenedLink, requireKnownResults } from "../verify/read/read-link.ts";
import { describeCaveat } from "../verify/verdict/describe-caveat.ts";
import { describeFailure } from "../verify/verdict/describe-failure.ts";
import { certificateWording } from "../verify/wording/wording.ts";
import { organizerWording as words } from "./organizer-wording.ts";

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

  const planned = { ...announcement, requester, pkg, program: identifyProgram(pkg), isWhole: true };
  const withData = await predictCaveats(opened, planned);
  if (isFailure(withData)) throw rulesDiffer(withData);

  const published = results.filter((result) => result.state === "found").find((each) => isSame(opened, each, job));
  if (published !== undefined) return { published, showsData: false, warnings: [] };

  requireKnownResults(opened);
  if (isDraw(announcement.program)) requireBeacon(opened, pkg);
  if (results.length >= MAX_RESULTS) throw linkFull();
  if (!(await fitsLink(output)))
    throw new FatalError("LINK_FULL", "This result is too large for a link. You haven't paid. Share it as a file.");

  const isCount = announcement.program.name === "stv";
  const wantsData = (isCount ? undefined : job.showsData) ?? isDataPublic(pkg);
  const showsData = wantsData && (await fitsLink(output, listData(pkg)));
  const caveats = showsData ? withData : await predictCaveats(opened, { ...planned, isWhole: false });
  if (isFailure(caveats)) throw rulesDiffer(caveats);

  const recount = isCount ? words.ballotRecount : words.recount;
  const warnings = [
    ...(results.length > 0 ? [recount] : []),
    ...caveats.map((caveat) =>
      caveat.code === "dataHidden" && wantsData
        ? words.tooLarge
        : words.caveat(describeCaveat(caveat, certificateWording).clause),
    ),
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
export function rulesDiffer(failure: Failure): FatalError {
  const difference = describeFailure(failure, certificateWording);
  return new FatalError("LINK_RULES_DIFFER", `${difference} The link can't show such a job.`);
}

/** The error for a name whose results readers wouldn't all fetch. */
export function linkFull(): FatalError {
  return new FatalError("LINK_FULL", `A link shows at most ${MAX_RESULTS} results. Announce a new one.`);
}

/**
 * A link's winners come from the list that was locked, so they're no answer to a call with another one.
 *
 * @throws FatalError `LINK_RULES_DIFFER`
 */
export function requireLockedList({ announcement, lockDigest }: OpenedLink, pkg: Package): void {
  if (lockDigest === undefined) return;

  const draw = toLockedDraw(announcement.program, pkg);
  if (getBeacons(announcement.chainId).some(({ name }) => getDrawDigest(draw, name) === lockDigest)) return;
  throw new FatalError(
    "LINK_RULES_DIFFER",
    "This link's draw was held with another list, and can't be repeated. Nothing was paid. Open the link to see its winners.",
  );
}

/** A lock can't be changed, and an earlier command may have made it for a block's seed. */
function requireBeacon({ announcement, lockDigest }: OpenedLink, pkg: Package): void {
  const isByBlock = lockDigest === getDrawDigest(toLockedDraw(announcement.program, pkg), "block");
  const hasSeed = settingsOf(pkg.manifest.args).seed !== PLACEHOLDERS.number;
  if (isByBlock || (hasSeed && !hasAnnouncedName(announcement, pkg)))
    throw rulesDiffer(refused({ code: "linkDrawName" }));
}

function toLockedDraw({ options }: Program, pkg: Package): FixedDraw {
  const later = options.filter(({ comesLater }) => comesLater !== undefined).map(({ name }) => name);
  return toFixedDraw(pkg, later);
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

  return hasSameData(pkg, decodePackage(shown.bytes));
}

/** A link fixes all but the data. The files' names and order depend on the front end. */
export function hasSameData(pkg: Package, other: Package): boolean {
  const hashData = (each: Package): string =>
    listData(each)
      .map((bytes) => sha256(bytes))
      .sort()
      .join();
  return hashData(pkg) === hashData(other);
}

/** Packs the contents as a link's certificate does, where text in other alphabets stays base64. */
async function fitsLink(output: Uint8Array, data: readonly Uint8Array[] = []): Promise<boolean> {
  const bytes = concatBytes(...data);
  // As JSON, they can grow.
  if (2 * (output.length + bytes.length) >= MAX_INFLATED_BYTES) return false;

  const json = packContents({ result: toBase64(output), bytes: toBase64(bytes) });
  return (await deflate(utf8(JSON.stringify(json)))).length < MAX_CONTENT_BYTES;
}

function listData({ manifest, files }: Package): readonly Uint8Array[] {
  return [...files].flatMap(([name, bytes]) => (name === manifest.program ? [] : [bytes]));
}
