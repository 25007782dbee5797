// One version announces a job's rules, one makes its certificate, and one checks it. An upgrade of any of them must not
// lower an honest job's verdict, or raise a dishonest one's.
import { utf8 } from "@quorate/core/internal";
import { LAST_RELEASE, RELEASE_VERSIONS, type Release } from "../../../../scripts/lib/releases.ts";
import type { Difference } from "./compare.ts";
import { load } from "./observe.ts";
import { STATED_JOBS, TABLE_FILE, TABLE_JOBS, type TableJob, toSource } from "./table-jobs.ts";
import { VERDICT_CORRECTIONS } from "./verdict-corrections.ts";
import { loadCode, memoize, orRefusal, type Version } from "./version.ts";

/** From worst to best. `stopped`: the rules or the job didn't load. */
const VERDICTS = ["stopped", "refused", "amber", "green"] as const;
const HASHES = ["no hash", "a hash", "a sample's hash"] as const;
const VIEWS = ["the data", "the original", "hidden data"] as const;

/** 0.3.0 had no mappings. */
const RELEASES = RELEASE_VERSIONS.filter((release) => release !== "0.3.0");

export type Verdict = (typeof VERDICTS)[number];

/** A reader's check of a certificate. */
export type Check = {
  /** Its name in {@link TABLE_JOBS} or {@link STATED_JOBS}. */
  readonly job: string;
  /** What the reader requires. */
  readonly hash: (typeof HASHES)[number];
  /** What the reader has. */
  readonly view: (typeof VIEWS)[number];
  readonly announcer: Version;
  readonly maker: Version;
  readonly checker: Version;
};

const getJob = (name: string): TableJob => (TABLE_JOBS[name] ?? STATED_JOBS[name]) as TableJob;

const announce = memoize(async (name: string, version: Version, hash: Check["hash"]) => {
  if (hash === "no hash") return undefined;

  const code = await loadCode(version);
  const { announced, text } = getJob(name);
  const files = hash === "a hash" ? undefined : { [TABLE_FILE]: text };
  return await orRefusal(code, async () => code.hashRules(await load(version, { ...announced, files })).hash);
});

const certify = memoize(async (name: string, version: Version, shows: "program" | "everything") => {
  const code = await loadCode(version);
  const job = getJob(name);
  const pkg = await orRefusal(code, () => load(version, toSource(job)));
  if (typeof pkg === "string") return undefined;

  const market = code.mockJobMarket();
  const prepared = code.makePackage(job.cheat?.forge?.(pkg) ?? pkg);
  return { market, certificate: market.certificate("{}\n", { prepared, shows }) };
});

const checkWithRules = memoize(
  async ({ job, view, maker, checker }: Check, rules: string | undefined): Promise<Verdict> => {
    const certified = await certify(job, maker, view === "hidden data" ? "program" : "everything");
    if (certified === undefined || rules?.startsWith("refused")) return "stopped";

    const { market, certificate } = certified;
    const table = view === "the original" ? utf8(getJob(job).text) : undefined;
    const accepts = { ...market.accepts, providers: market.providers, rules, table };
    const { checkCertificate } = await loadCode(checker);
    const { verdict, caveats } = await checkCertificate(certificate, { client: market.client, accepts });

    if (verdict !== "accepted") return "refused";
    return caveats.length > 0 ? "amber" : "green";
  },
  ({ job, view, maker, checker }, rules) => [job, view, maker, checker, rules].join(),
);

export async function getVerdict(check: Check): Promise<Verdict> {
  return await checkWithRules(check, await announce(check.job, check.announcer, check.hash));
}

/** Compares a version's verdicts with the releases', and what their checkers say of its honest jobs. */
export async function compareVerdicts(
  version: Version,
  jobs: readonly string[] = Object.keys(TABLE_JOBS),
): Promise<Difference[]> {
  const differences: (Difference | undefined)[] = [];

  for (const check of jobs.flatMap((job) => listChecks(job, version))) {
    const isNewHonestJob = check.maker === version && getJob(check.job).cheat === undefined;
    for (const release of RELEASES) {
      differences.push(await compareCheck(check, release));
      if (!isNewHonestJob) continue;

      // A released checker hasn't been corrected.
      const difference = await compareCheck({ ...check, checker: release }, LAST_RELEASE);
      differences.push(difference && { ...difference, correction: undefined });
    }
  }
  return differences.filter((difference) => difference !== undefined);
}

function listChecks(job: string, checker: Version): readonly Check[] {
  const versions = [...new Set([...RELEASES, checker])];
  const announcements = HASHES.flatMap((hash) =>
    (hash === "no hash" ? [checker] : versions).map((announcer) => ({ hash, announcer })),
  );
  return announcements.flatMap((announcement) =>
    versions.flatMap((maker) => VIEWS.map((view) => ({ job, ...announcement, view, maker, checker }))),
  );
}

/** Compares a check with the same one at the time of a release, when nobody had anything newer. */
async function compareCheck(check: Check, release: Release): Promise<Difference | undefined> {
  const { job, hash, view, announcer, maker, checker } = check;
  const isHonest = getJob(job).cheat === undefined;
  const now = await getVerdict(check);
  const isBestPossible = isHonest ? now === "green" : now === "refused";
  if (isBestPossible) return undefined;

  const known: readonly Version[] = RELEASE_VERSIONS.slice(0, RELEASE_VERSIONS.indexOf(release));
  const cap = (version: Version): Version => (known.includes(version) ? version : release);
  const then = await getVerdict({ ...check, announcer: cap(announcer), maker: cap(maker), checker: cap(checker) });

  const gain = VERDICTS.indexOf(now) - VERDICTS.indexOf(then);
  if (isHonest ? gain >= 0 : gain <= 0) return undefined;

  const rules = hash === "no hash" ? hash : `${hash} from ${announcer}`;
  return {
    release,
    what: `${then} became ${now}`,
    subject: `${job} (made by ${maker}, checked by ${checker} with ${view} and ${rules})`,
    correction: VERDICT_CORRECTIONS.find((each) => each.verdict === now && each.covers(check, release)),
  };
}
