// Newcomers take over a market from all its founders, while jobs and queries go on.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Scope } from "../../../test/e2e/presets/chain.ts";
import type { ScenarioOptions } from "../scenario.ts";
import {
  BASE_FEE,
  confirmFounders,
  hangServer,
  joinAsDataProvider,
  joinAsProvider,
  joinAsRequester,
  launchMarket,
  type Market,
  type Member,
  nameAll,
  type Provider,
  startServer,
  voteFor,
} from "./market.ts";
import { Work } from "./work.ts";

export type Succession = Work["counts"] & {
  /** The first founders and servers that the market still lists, or that a new member uses. */
  readonly originalsLeft: number;
  readonly firstLinkWorks: boolean;
  readonly declinedAfterPayment: number;
};

type Three = readonly [Provider, Provider, Provider];

const WELCOME = "--welcome-newcomers";

/** Three newcomers need nine. */
const MAX_WELCOMED_JOBS = 16;

/** Shorter than any default window, so that it never makes a working provider late. */
const CLOCK_STEP_S = 120;

/** The smoke run has three jobs and one query: its newcomers are voted in after one job. */
export async function playSuccession(scope: Scope, { isSmoke, say }: ScenarioOptions): Promise<Succession> {
  say("Aurora launches a market with four founders");
  const market = await launchMarket(scope);
  const { chain, launcher, firstServer, addMember } = market;
  const work = new Work(market, say);
  const [lender, harbor] = await Promise.all([addMember("Lender"), addMember("Harbor")]);
  const founding = [launcher, ...(await Promise.all(["Borealis", "Cirrus", "Dorado"].map(addMember)))];
  await voteFor(`${nameAll(founding)} ${lender.address} ${harbor.address}`, [launcher]);

  const [founders, { url }] = await Promise.all([
    startProviders(market, work, founding),
    joinAsDataProvider(market, harbor),
    joinAsRequester(market, lender),
  ]);
  const [aurora, borealis, cirrus, dorado] = founders as readonly [Provider, ...Three];
  const secondServer = await startServer(market, borealis);

  const runBoth = async (flags = ""): Promise<void> => {
    if (!isSmoke) await Promise.all([work.runJob(lender, flags), work.runQuery(lender, harbor, url)]);
  };
  const leave = async (provider: Provider): Promise<void> => {
    say(`${provider.name} goes away`);
    work.online.delete(provider);
    await provider.process.kill();
  };

  say("Three newcomers join");
  const joining = await Promise.all(["Ember", "Fjord", "Granite"].map(addMember));
  const newcomers = (await startProviders(market, work, joining)) as Three;
  await runBoth(WELCOME);

  say("The first server hangs, and gas rises twentyfold");
  const endFirstServer = await hangServer(firstServer);
  scope.after(endFirstServer);
  chain.setBaseFee(20n * BASE_FEE);
  await work.runJob(lender, WELCOME);
  await runBoth(WELCOME);

  say("Gas falls again, and the launcher's key is deleted");
  chain.setBaseFee(BASE_FEE);
  rmSync(join(launcher.home, "keys", "main.json"));
  if (!isSmoke) await earnRecords(work, lender, newcomers);

  say("The other founders vote the newcomers in");
  await startServer(market, newcomers[0]);
  await voteFor(nameAll(newcomers), [borealis, cirrus, dorado]);
  await confirmFounders([lender, borealis, cirrus, dorado, ...newcomers]);

  endFirstServer();
  await leave(aurora);
  await work.runJob(lender);

  await Promise.all([leave(borealis), secondServer.process.kill()]);
  await runBoth();
  await voteFor(`--remove ${aurora.address} ${borealis.address}`, [...newcomers, cirrus]);

  if (isSmoke) await leave(cirrus);
  else await loseDuringJob(market, work, lender, () => leave(cirrus));
  await leave(dorado);
  await voteFor(`--remove ${cirrus.address} ${dorado.address}`, newcomers);

  say("A new requester joins with the first link");
  const visitor = await addMember("Visitor");
  await joinAsRequester(market, visitor);
  const outcomes = await Promise.all([work.runJob(visitor), work.runQuery(visitor, harbor, url)]);

  const known = await visitor.run("quorate network vote --json; quorate network export");
  const originals = [...founders.map(({ address }) => address), firstServer.url, secondServer.url];
  const { honestLosses, ...counts } = work.counts;
  return {
    ...counts,
    originalsLeft: originals.filter((original) => known.toLowerCase().includes(`"${original.toLowerCase()}"`)).length,
    firstLinkWorks: outcomes.every(Boolean),
    declinedAfterPayment: await work.countEvents("SeatDeclined"),
    honestLosses,
  };
}

async function startProviders(market: Market, work: Work, members: readonly Member[]): Promise<readonly Provider[]> {
  const providers = await Promise.all(members.map((member) => joinAsProvider(market, member)));
  for (const provider of providers) work.online.add(provider);
  return providers;
}

async function earnRecords(work: Work, requester: Member, newcomers: readonly Provider[]): Promise<void> {
  for (const { name, run } of newcomers) {
    while (!JSON.parse(await run("quorate provider status --json")).record.isProven) {
      assert.ok(work.counts.jobs < MAX_WELCOMED_JOBS, `${name} has earned no track record`);
      await work.runJob(requester, WELCOME);
    }
  }
}

/** Kills a provider once a job is paid for. The chain's clock then runs fast, so that its deadline passes sooner. */
async function loseDuringJob(
  { chain }: Market,
  work: Work,
  requester: Member,
  kill: () => Promise<void>,
): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const onPaid = async (): Promise<void> => {
    await kill();
    timer = setInterval(() => void chain.anvil.test.increaseTime({ seconds: CLOCK_STEP_S }), 30_000);
  };
  await work.runJob(requester, "", onPaid).finally(() => clearInterval(timer));
}
