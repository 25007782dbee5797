// Two years of imports, beside a model that knows who really worked where.
import assert from "node:assert/strict";
import { it, type TestContext } from "node:test";
import { seededRandom } from "@quorate/testkit";
import { MAX_AGE_S, openEndedIncome, type PayRow, PayrollFiles } from "../../testing/payroll-service.ts";
import { day } from "../../testing/world.ts";

const DAY_S = 86_400;
const PEOPLE = 30;
/** All list whoever they paid in the month. Only the first says who of them has left. */
const EMPLOYERS = ["marks", "omits", "yearly"];

type Spell = { person: number; employer: string; number: string; from: number; until: number };
type Listing = { spell: Spell; pay: number; hasLeft: boolean };
/** Its source is empty for the default one. */
type File = { source: string; asOf: number; arrives: number; listings: Listing[] };

const getMonthEnd = (month: number) => Date.UTC(2026, 9 + month, 0) / 1_000;

/** @param isShared Whether the employers have one range of numbers. Otherwise each counts from 1, so they collide. */
function createHistory(seed: number, isShared = false) {
  const random = seededRandom(seed);
  const below = (limit: number) => random.integer(0, limit - 1);
  const spells: Spell[] = [];
  const files: File[] = [];

  const hire = (person: number, employer: string, from: number) => {
    const earlier = spells.findLast((spell) => spell.person === person && spell.employer === employer);
    if (earlier !== undefined && earlier.until > from - 62 * DAY_S) return;

    const next = `${spells.filter((spell) => isShared || spell.employer === employer).length + 1}`;
    const number = earlier !== undefined && below(2) === 0 ? earlier.number : next;
    spells.push({ person, employer, number, from, until: Number.POSITIVE_INFINITY });
  };
  for (let person = 0; person < PEOPLE; person++) hire(person, EMPLOYERS[person % 3] as string, 0);

  const getPay = (spell: Spell) =>
    20_000 + ((spells.indexOf(spell) * 37_000) % 90_000) + Math.floor(below(90_000) / 30);

  for (let month = 0; month < 24; month++) {
    const [before, asOf] = [getMonthEnd(month - 1), getMonthEnd(month)];
    for (let person = 0; person < PEOPLE; person++) {
      const date = before + (1 + below(27)) * DAY_S;
      const current = spells.filter((spell) => spell.person === person && spell.until > date);
      const event = current.length === 0 ? 4 + below(3) : below(50);
      const leaving = current[below(current.length)];
      if (event < 4 && leaving !== undefined) leaving.until = date;
      if (event >= 1 && event < 5) hire(person, EMPLOYERS[below(3)] as string, date + DAY_S);
    }

    for (const employer of EMPLOYERS) {
      const listings = spells
        .filter((spell) => spell.employer === employer && spell.from <= asOf && spell.until > before)
        .map((spell) => ({ spell, pay: getPay(spell), hasLeft: employer === "marks" && spell.until < asOf }));
      const last = files.findLast((file) => file.source === employer)?.arrives ?? 0;
      const delay = below(12) === 0 ? 20 + below(30) : 1 + below(4);
      files.push({ source: employer, asOf, arrives: Math.max(last, asOf + delay * DAY_S), listings });
    }
  }
  return { files };
}

type Story = {
  files: File[];
  /** By employer, the day of the file that takes its people out of the default source. */
  takeOvers?: Map<string, number>;
  hasPapers?: boolean;
  /** The files that arrive up to this time are in the database already. */
  storedUntil?: number;
  /** Files that the operator imports by mistake after a right one. */
  listMistakes?: (file: File) => File[];
};

/** Imports a story's files, checks everyone before each day's first, and counts the outcomes. */
async function play(t: TestContext, service: PayrollFiles, story: Story): Promise<Record<string, number>> {
  const { files, takeOvers, hasPapers = true, storedUntil = 0, listMistakes = () => [] } = story;
  const latest = new Map<string, File>();
  const references = new Map<number, string>();
  /** By source, the new numbers of rehires. The operator confirms them with the next file. */
  const rehires = new Map<string, string[]>();
  /** Those whose default jobs were stored as one sum, of which a part has moved since. */
  const split = new Set<number>();
  const tally: Record<string, number> = {};
  const count = (outcome: string) => Object.assign(tally, { [outcome]: (tally[outcome] ?? 0) + 1 });
  const toReference = (source: string, { number }: Spell) => (source === "" ? number : `${source}/${number}`);

  const send = ({ source, asOf, listings }: File, allowEnding?: number) => {
    const rows = listings.map(({ spell, pay, hasLeft }): PayRow => {
      return [spell.number, spell.person, pay, hasLeft ? day(spell.until) : ""];
    });
    // Its operator only moves the last day after it has passed.
    const validUntil = source === "yearly" ? `${day(asOf).slice(0, 4)}-12-31` : "9999-12-31";
    const identity = hasPapers ? {} : { papers: undefined, ignore: ["name", "born", "passport"] };
    const isCombined = source === "" && takeOvers !== undefined;
    return service.take(source || undefined, rows, {
      asOf: day(asOf),
      heading: source === "marks" || isCombined ? "last day" : "team",
      mapping: { records: [{ ...openEndedIncome, validUntil }], lists: undefined, ...identity },
      addUp: isCombined,
      takeOver: takeOvers?.get(source) === asOf,
      isNew: rehires.get(source),
      allowEnding,
    });
  };

  const take = async (file: File) => {
    // The operator looks up unusually many leavers, and confirms them.
    const { heldBack = [] } = await send(file).catch((error) =>
      send(file, error.details?.ending ?? assert.fail(error)),
    );
    rehires.set(
      file.source,
      heldBack.map(({ reference }) => reference),
    );
    if (file.source === "") split.clear();

    for (const mistake of listMistakes(file)) {
      await assert.rejects(send(mistake), /older than the last|another employer's/);
      count("stopped");
    }
  };

  const remember = (file: File) => {
    const { source, asOf, listings } = file;
    const left = latest.get("");
    if (left !== undefined && takeOvers?.get(source) === asOf) {
      const moved = new Set(listings.map(({ spell }) => spell));
      latest.set("", { ...left, listings: left.listings.filter(({ spell }) => !moved.has(spell)) });
      if (left.arrives <= storedUntil) for (const { person } of moved) split.add(person);
    }
    latest.set(source, file);
    for (const { spell } of listings) references.set(spell.person, toReference(source, spell));
  };

  const check = (person: number, reference: string) => {
    const jobs = [...latest.values()].flatMap((file) =>
      file.listings
        .filter(({ spell, hasLeft }) => spell.person === person && !hasLeft)
        .map((job) => ({ ...job, file })),
    );
    type Job = (typeof jobs)[number];
    const isOld = ({ file }: Job) => service.now > file.asOf + MAX_AGE_S;
    const isOver = ({ file }: Job) =>
      file.source === "yearly" && day(service.now).slice(0, 4) > day(file.asOf).slice(0, 4);
    const isRehire = [...latest.values()].some(({ source, listings }) =>
      listings.some(
        ({ spell }) => spell.person === person && rehires.get(source)?.includes(toReference(source, spell)),
      ),
    );
    const overlap = jobs.every((one) => jobs.every((other) => one.spell.from <= other.spell.until));
    const oldest = Math.min(...jobs.map(({ file }) => file.asOf));
    const isRecent = jobs.some(
      ({ spell, file }) => Math.max(spell.from, takeOvers?.get(file.source) ?? 0) > oldest - 93 * DAY_S,
    );
    const isInBoth = new Set(jobs.map(({ file }) => file.source === "")).size === 2;
    const isCertain = overlap && !isRehire && !isInBoth && !jobs.some(isOld) && !jobs.some(isOver);

    const found = service.read(reference);
    const isRight = {
      rehire: isRehire,
      unsourced: isInBoth,
      several: jobs.filter(({ file }) => file.source === "" && file.arrives <= storedUntil).length > 1,
      overlap: jobs.length > 1 && (!overlap || isRecent),
      expired: jobs.some(isOld),
      noValue: split.has(person) || (jobs.length > 1 && jobs.some(isOver)),
      none: jobs.every(isOver),
      [jobs.reduce((sum, { pay }) => sum + pay, 0)]: isCertain,
    }[found];
    assert.ok(
      isRight,
      `${day(service.now)}, ${reference}: ${found} for ${JSON.stringify(jobs.map((job) => job.spell))}`,
    );

    if (jobs.length === 0) count("left");
    else if (typeof found === "string") count(found);
    else count(jobs.length > 1 ? "sums" : "answered");
  };

  for (const file of files.toSorted((a, b) => a.arrives - b.arrives)) {
    if (file.arrives > storedUntil) {
      const waitDays = Math.ceil((file.arrives - service.now) / DAY_S);
      // Before each day's first file, when the records are at their oldest and the earlier day's are all in.
      service.wait(waitDays);
      if (waitDays > 0) for (const [person, reference] of references) check(person, reference);
      await take(file);
    }
    remember(file);
  }

  t.diagnostic(JSON.stringify(tally));
  return tally;
}

function assertSeen(tally: Record<string, number>, ...outcomes: string[]): void {
  for (const outcome of ["answered", "left", ...outcomes]) assert.ok(tally[outcome], outcome);
}

for (const seed of [2, 4]) {
  it(`every answer is the sum of the jobs in the latest files, and none counts a move twice (seed ${seed})`, async (t) => {
    const tally = await play(t, PayrollFiles.open(t), createHistory(seed));
    assertSeen(tally, "sums", "overlap", "rehire", "expired", "noValue", "none");
  });
}

for (const hasPapers of [true, false]) {
  const provider = hasPapers ? "never names a source" : "has no ID details";
  it(`a provider that ${provider} answers from its latest file, despite old and foreign ones (seed 2)`, async (t) => {
    const { files: all } = createHistory(2);
    const [own = [], foreign = []] = ["omits", "yearly"].map((employer) =>
      all.filter(({ source }) => source === employer).map((file) => ({ ...file, source: "" })),
    );
    const listMistakes = (file: File) => [own[own.indexOf(file) - 1] ?? [], foreign[own.indexOf(file)] ?? []].flat();

    const tally = await play(t, PayrollFiles.open(t), { files: own, hasPapers, listMistakes });
    assertSeen(tally, "stopped", "expired", ...(hasPapers ? ["rehire"] : []));
  });
}

/** One export of all employers, which then move to sources of their own, one after the other. */
function createTakeOver() {
  const { files: separate } = createHistory(4, true);
  const takeOvers = new Map(EMPLOYERS.map((employer, n) => [employer, getMonthEnd(11 + 3 * n)]));
  const isMoved = ({ source, asOf }: File) => asOf >= (takeOvers.get(source) as number);
  const isMoving = ({ source, asOf }: File) => asOf === takeOvers.get(source);

  const combined = [...Map.groupBy(separate, ({ asOf }) => asOf)].flatMap(([asOf, month]): File[] => {
    const rest = month.filter((file) => !isMoved(file)).flatMap(({ listings }) => listings);
    const listings = rest.map((listing) => ({ ...listing, hasLeft: listing.spell.until < asOf }));
    const arrives = Math.max(asOf + DAY_S, ...month.filter(isMoving).map((file) => file.arrives)) + 2 * DAY_S;
    return listings.length === 0 ? [] : [{ source: "", asOf, arrives, listings }];
  });
  const files = [...separate.filter(isMoved), ...combined];
  return { files, takeOvers, storedUntil: (separate.find(isMoving) as File).arrives };
}

// 0.6.0 imported this story's files up to the first take-over. So the story can't change before that.
it("a provider that upgrades from 0.6.0 halfway through a take-over counts nobody twice (seed 4)", async (t) => {
  const story = createTakeOver();
  const tally = await play(t, PayrollFiles.upgrade(t, "take-over", story.storedUntil), story);
  assertSeen(tally, "sums", "unsourced");
});
