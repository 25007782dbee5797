// Ways to steer a draw with the real program and honest providers.

import type { MarketClient } from "@quorate/sdk";
import { type DrawSeedParameters, drawSeed, fixDraw, readDraw, toFixedDraw } from "@quorate/sdk/internal/draws";
import { realDraw, type UnfairJob, unfair } from "../../test/integration/sdk/unfair-jobs.ts";

/** The accounts of an organizer, and where the market's beacon is served. */
export type Organizer = {
  /** Requests the job. */
  readonly client: MarketClient;
  /** Makes another funded account. */
  newClient(): Promise<MarketClient>;
  readonly beaconRelays: readonly string[];
};

type Seed = { readonly seed: string; readonly source: string };

const NAME = "Spring raffle";
const CHOSEN = "7".repeat(64);
const settings = ["seats=1"];
const fixed = (args: readonly string[]) => toFixedDraw(realDraw({ args }).package, []);
const buildArgs = ({ seed, source }: Seed): readonly string[] => [...settings, `seed=${seed}`, `from=${source}`];
const drawBy = (seed: Seed) => realDraw({ args: buildArgs(seed) });

const commit = ({ client, beaconRelays }: Organizer, changes: Partial<DrawSeedParameters> = {}): Promise<Seed> =>
  drawSeed(client, { draw: fixed(settings), name: NAME, seedFrom: "beacon", beaconRelays, ...changes });

/** Locks a list without the registry, by a plain transaction. */
async function note({ client }: Organizer, name: string, args: readonly string[] = settings): Promise<Seed> {
  const { number, source } = await readDraw(client, await fixDraw(client, { draw: fixed(args), name }));
  return { seed: number, source };
}

const draw =
  (
    name: string,
    flaw: RegExp,
    prepare: (organizer: Organizer) => ReturnType<UnfairJob["prepare"]>,
    isRealDraw = true,
  ) =>
  (organizer: Organizer): UnfairJob =>
    unfair(name, "everything", flaw, () => prepare(organizer), isRealDraw ? { isRealDraw } : {});

const NOT_THE_ROUND = /^Not accepted\. The seed isn't round/;
const NOT_LOCKED = /^Not accepted\. The list, the program, the settings/;

/** Each kind needs an account of its own, since checkers count an account's draws. */
export const unfairDraws: readonly ((organizer: Organizer) => UnfairJob)[] = [
  draw(
    "a chosen seed is locked, and the block's hash goes to a setting that the draw ignores",
    /the program can't be identified/,
    async (organizer) => {
      const locked = [...settings, `seed=${CHOSEN}`];
      const { seed, source } = await note(organizer, NAME, locked);
      return realDraw({ args: [...locked, `block=${seed}`, `from=${source}`] });
    },
    false,
  ),
  draw("a list is locked twice by plain transactions", /other tries can't be ruled out/, async (organizer) => {
    await note(organizer, "first");
    return drawBy(await note(organizer, "second"));
  }),
  draw("a chosen seed stands beside a real round", NOT_THE_ROUND, async (organizer) =>
    drawBy({ ...(await commit(organizer)), seed: CHOSEN }),
  ),
  draw("the beacon's signature is forged", NOT_THE_ROUND, async (organizer) => {
    const { seed, source } = await commit(organizer);
    return drawBy({ seed, source: source.replace(/[0-9a-f]{96}$/, `a${"1".repeat(95)}`) });
  }),
  draw("a test round claims to be from drand", /^Not accepted\./, async (organizer) => {
    const { seed, source } = await commit(organizer);
    return drawBy({ seed, source: source.replace("the test beacon", "drand quicknet") });
  }),
  draw(
    "a real round from before the commitment is the seed",
    /isn't from the round or block that was locked/,
    async (organizer) => {
      const { seed, source } = await commit({ ...organizer, client: await organizer.newClient() });
      await commit(organizer);
      return drawBy({ seed, source });
    },
  ),
  draw("the list changes once the seed is known", NOT_LOCKED, async (organizer) =>
    realDraw(
      { args: buildArgs(await commit(organizer)) },
      { "list.csv": "name\nGus\nAda\nBen\nChloe\nDev\nEmi\nFola\n" },
    ),
  ),
  draw("the number of winners changes once the seed is known", NOT_LOCKED, async (organizer) =>
    drawBy(await commit(organizer, { draw: fixed(["seats=2"]) })),
  ),
  draw("another account made the commitment", /didn't lock this draw/, async (organizer) =>
    drawBy(await commit({ ...organizer, client: await organizer.newClient() })),
  ),
  draw("a draw is repeated under another name", /locked 1 other draw/, async (organizer) => {
    await commit(organizer);
    return drawBy(await commit(organizer, { name: "Raffle of spring" }));
  }),
  draw("a draw without a name is repeated", /other tries can't be ruled out/, async (organizer) => {
    await commit(organizer, { name: undefined, label: "first" });
    return drawBy(await commit(organizer, { name: undefined, label: "second" }));
  }),
  draw("a draw is repeated from another account", /account and name were announced/, async (organizer) => {
    await commit({ ...organizer, client: await organizer.newClient() });
    return drawBy(await commit(organizer));
  }),
  draw("a block's maker decides", /block could have chosen the seed/, async (organizer) =>
    drawBy(await commit(organizer, { seedFrom: "block" })),
  ),
];
