// A market ages by two years behind pruning endpoints.
import assert from "node:assert/strict";
import { jobMarketAbi, queryMarketAbi } from "@quorate/abi";
import { withPage } from "../../../test/e2e/launch/browser.ts";
import { confirmFounders, type Member, nameAll, startServer, voteFor } from "../succession/market.ts";
import { type Bonds, countBonds } from "./bonds.ts";
import { type FirstDay, playFirstDay } from "./first-day.ts";
import { askQuery, createChecks, getAnswer, joinMarket, joinProviders, runBackend, waitFor } from "./roles.ts";
import type { CallPair, Tally } from "./tally.ts";
import { getSettlement } from "./unfinished.ts";
import { killAgents, runJob, startAgent, type World } from "./world.ts";

const ABSENCE_DAYS = 35;
const DAYS = 730;

/** docs/contribute/testing.md defines each figure. */
export type Years = Tally["counts"] &
  Bonds & {
    readonly days: number;
    readonly callsRatio: number;
    readonly calls: Readonly<Record<string, CallPair>>;
    readonly failed: readonly string[];
  };

export async function playYears(world: World, say: (line: string) => void): Promise<Years> {
  const { chain, launcher, tally } = world;
  let server = world.firstServer;
  const skipTo = async (day: number): Promise<void> => {
    await Promise.all([server.process, ...world.agents.values()].map((process) => process.kill()));
    await chain.skip(day - getDays(world));
    server = await startServer(world, launcher, server.url);
  };

  const firstDay = await withPage("years", async (page) => {
    say("Day 0: everyone works, and then goes away");
    const firstDay = await playFirstDay(world, page);

    say(`Day ${ABSENCE_DAYS}: everyone returns`);
    await skipTo(ABSENCE_DAYS);
    await comeBack(world, firstDay);
    return firstDay;
  });

  say(`Day ${DAYS}: newcomers take over, and a stranger checks the first day's work`);
  await skipTo(DAYS);
  await Promise.all([checkFirstDay(world, firstDay), takeOver(world, firstDay)]);

  const calls = tally.listCalls();
  const ratios = Object.values(calls).map((pair) => pair.old / Math.max(pair.new, 1));
  const callsRatio = Math.ceil(100 * Math.max(...ratios)) / 100;
  const bonds = await countBonds(world, firstDay.overdueQuery);
  return { days: getDays(world), ...tally.counts, callsRatio, ...bonds, calls, failed: tally.failed };
}

function getDays({ chain }: World): number {
  return chain.getAheadMs() / 86_400_000;
}

async function comeBack(world: World, firstDay: FirstDay): Promise<void> {
  const { tally } = world;
  const { Aurora, Borealis, Cirrus, Dorado, Harbor, Lender, Asker, Backend, Ada } = firstDay.cast;

  const wake = (owner: Member, command: string): Promise<boolean> =>
    tally.countReturn(`${owner.name}'s agent is ready`, () =>
      tally.measure(command, owner, () => startAgent(world, owner)),
    );
  const agents = Promise.all([
    ...[Aurora, Dorado].map((owner) => wake(owner, "provider start")),
    ...[Borealis, Cirrus].map((owner) => wake(owner, "provider start, as a keeper")),
  ]);

  const resumeQueries = async (): Promise<void> => {
    const isReady = await tally.countReturn("the data provider is ready", () =>
      tally.measure("data-provider start", Harbor, () => startAgent(world, Harbor, "data-provider")),
    );
    await tally.countReturn("the asker has the overdue query's refund", () => refundQuery(world, firstDay));
    if (!isReady) return;

    await tally.attempt("a new query is answered", async () =>
      getAnswer(await askQuery("later", firstDay.dataProviderUrl, Asker, Ada)),
    );
  };

  const resumeBackend = (): Promise<boolean> =>
    tally.countReturn("the backend has its result, without paying again", async () => {
      const report = await tally.measure("runJob, resumed", Backend, () =>
        runBackend(world, Backend, Backend.home, false),
      );
      assert.deepEqual([report.jobId, report.verified], [firstDay.backendJob, true]);
      assert.match(report.text ?? "", /backend/);
    });

  const resumeJobs = async (): Promise<void> => {
    // The agents have to start while the abandoned job still locks their bonds.
    const areReady = (await agents).every(Boolean);
    await tally.countReturn("the requester has the abandoned job's refund", () => refundJob(world, firstDay));
    const lookingUp = tally.countReturn("the requester learns how a job ended", () => lookUpJob(world, firstDay));
    if (!areReady) return void (await lookingUp);

    const runNewJob = () => tally.measure("job run", Lender, () => runJob(Lender, 5));
    await Promise.all([
      lookingUp.then(() => tally.attempt("a new job is delivered", runNewJob)),
      tally.attempt("a keeper delivers a new order", () => firstDay.order(2)),
      tally.countReturn("the web app shows the old job, and runs a new one", firstDay.visitor.comeBack),
    ]);
  };
  await Promise.all([resumeQueries(), resumeBackend(), resumeJobs()]);
}

async function lookUpJob({ tally }: World, { cast: { Lender }, finishedJob }: FirstDay): Promise<void> {
  // Relays keep a result for eight days.
  const getResult = (): Promise<string> => Lender.run(`! quorate job result ${finishedJob} 2>&1`);
  assert.match(await tally.measure("job result, not fetched before", Lender, getResult), /RESULT_EXPIRED/);

  const watch = (): Promise<string> => Lender.run(`quorate job watch ${finishedJob} --json`);
  assert.equal(JSON.parse(await tally.measure("job watch", Lender, watch)).statusName, "accepted");
}

async function refundJob(world: World, { cast: { Lender }, abandonedJob }: FirstDay): Promise<void> {
  // An agent may have settled it already.
  const log = await Lender.run(`quorate job settle ${abandonedJob} 2>&1 || true`);
  const { refunded = 0n } = (await getSettlement(world, abandonedJob)) ?? {};
  assert.ok(refunded > 0n, log);
}

async function refundQuery({ chain, queryMarket }: World, { cast, overdueQuery: id }: FirstDay): Promise<void> {
  // A check without an answer ends with an error.
  const log = await cast.Asker.run("quorate query check overdue --yes 2>&1 || true");

  const filter = { address: queryMarket, abi: queryMarketAbi, args: { id }, fromBlock: 0n } as const;
  assert.equal((await chain.public.getContractEvents({ ...filter, eventName: "QuestionExpired" })).length, 1, log);
  assert.match(log, /payment is back in your balance/);
}

async function checkFirstDay(world: World, firstDay: FirstDay): Promise<void> {
  const { tally } = world;
  const { Stranger, Harbor } = firstDay.cast;
  const check = createChecks(world, Stranger);

  for (const file of firstDay.certificates)
    await tally.countCertificate("a certificate has its providers", () => check.certificate(file, firstDay.founders));
  await tally.countCertificate("the receipt has its provider", () => check.receipt(firstDay.receipt, [Harbor]));
}

/** Dorado's probation is over. Its agent knows of the bond on hold only from the contract's state. */
async function reclaimBond(world: World, dorado: Member): Promise<void> {
  const { chain, address } = world;
  await dorado.run("quorate provider setup --yes");
  await startAgent(world, dorado);

  const filter = { address, abi: jobMarketAbi, eventName: "QuarantineClaimed", fromBlock: 0n } as const;
  await waitFor("the claim", async () => (await chain.public.getContractEvents(filter)).length > 0);
  await killAgents(world, [dorado]);
}

async function takeOver(world: World, { cast, founders }: FirstDay): Promise<void> {
  const { addMember, tally } = world;
  const newcomers = await Promise.all(["Ember", "Fjord", "Granite"].map(addMember));

  const [, hasJoined] = await Promise.all([
    tally.countReturn("Dorado's agent claims its bond on hold", () => reclaimBond(world, cast.Dorado)),
    tally.attempt("three new providers are ready", () => joinProviders(world, newcomers)),
  ]);
  if (!hasJoined) return;

  const isReplaced = await tally.attempt("they replace all founders", async () => {
    const leaving = founders.map(({ address }) => address).join(" ");
    await voteFor(`${nameAll(newcomers)} --remove ${leaving}`, [cast.Aurora, cast.Borealis, cast.Cirrus]);
    await confirmFounders(newcomers);
  });
  if (!isReplaced) return;

  const arrive = async (name: string, command: string, setUp: string): Promise<void> => {
    const requester = await addMember(name);
    await tally.attempt(`${name} joins without a warning`, () => joinMarket(world, requester));
    await tally.attempt(`${name}: ${command}`, async () => {
      await requester.run(setUp);
      await tally.measure(command, requester, () => runJob(requester, 6));
    });
  };
  await Promise.all([
    arrive("Iris", "job run", "quorate trust accept allow-list"),
    arrive("Juniper", "job run, trusting history", "quorate trust accept history"),
  ]);
}
