// The new market: everyone works once, and then goes away in the middle of something.
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import type { Hex } from "viem";
import { find } from "../../../test/e2e/launch/play.ts";
import { enableKeeper } from "../../../test/e2e/presets/market.ts";
import { joinAsDataProvider, nameAll, voteFor } from "../succession/market.ts";
import { PERSON } from "../succession/work.ts";
import {
  askQuery,
  createChecks,
  getAnswer,
  joinMarket,
  joinProviders,
  prepareOrders,
  runBackend,
  waitFor,
} from "./roles.ts";
import { abandonQuery, collectOffers, getSettlement, voteWrongly } from "./unfinished.ts";
import { type Visitor, visit } from "./visitor.ts";
import { killAgents, type Owner, runJob, startAgent, type World } from "./world.ts";

const FOUNDERS = ["Aurora", "Borealis", "Cirrus", "Dorado"] as const;
const OTHERS = ["Harbor", "Lender", "Asker", "Backend", "Consumer", "Ada", "Stranger"] as const;

/** Borealis and Cirrus are keepers too. Harbor is the data provider, and has a record about Ada. */
export type Cast = Readonly<Record<(typeof FOUNDERS | typeof OTHERS)[number], Owner>>;

export type FirstDay = {
  readonly cast: Cast;
  readonly founders: readonly Owner[];
  readonly dataProviderUrl: string;
  readonly visitor: Visitor;
  readonly certificates: readonly string[];
  readonly receipt: string;
  /** Opened after Dorado's agent had stopped. It ended with Dorado's bond on hold, and nobody fetched its result. */
  readonly finishedJob: Hex;
  /** Opened after all agents had stopped, so its refund becomes due. */
  readonly abandonedJob: Hex;
  readonly backendJob: Hex;
  readonly overdueQuery: Hex;
  order(value: number): Promise<void>;
};

export async function playFirstDay(world: World, page: Page): Promise<FirstDay> {
  const { launcher, addMember, tally } = world;
  const members = await Promise.all([...FOUNDERS, ...OTHERS].map(addMember));
  const cast = Object.fromEntries(members.map((member) => [member.name, member])) as Cast;
  const { Aurora, Borealis, Cirrus, Dorado, Harbor, Lender, Asker, Backend, Consumer, Ada, Stranger } = cast;
  const founders = [Aurora, Borealis, Cirrus, Dorado];
  const requesters = [Lender, Asker, Backend, Consumer, Ada];
  const admitted = [Harbor, ...requesters].map(({ address }) => address).join(" ");
  await voteFor(`${nameAll(founders)} ${admitted}`, [launcher]);

  const [providers, { url, process }] = await Promise.all([
    joinProviders(world, founders),
    joinAsDataProvider(world, Harbor),
    ...requesters.map((requester) => joinMarket(world, requester)),
  ]);
  world.agents.set(Harbor.name, process);
  await restartAgents(world, cast);

  const runCertifiedJob = async (): Promise<readonly string[]> => {
    const jobId = await tally.measure("job run", Lender, () => runJob(Lender, 1));
    const files = [];
    for (const shown of ["result", "everything"]) {
      files.push(join(Lender.folder, `${shown}.json`));
      await Lender.run(`quorate job certify ${jobId} --show ${shown} --evidence --out ${shown}.json`);
    }
    return files;
  };
  const runQueries = async (): Promise<Hex> => {
    const code = find(/(?<=Code )\S+(?=,)/, await Harbor.run(`quorate data-provider register E-1 ${PERSON}`));
    await Ada.run(`quorate subject enroll ${code} --provider ${Harbor.address} --url ${url} ${PERSON}`);
    await getAnswer(await askQuery("first", url, Asker, Ada));
    return await abandonQuery(world, "overdue", url, { asker: Asker, subject: Ada, provider: Harbor });
  };
  const runOrder = async (): Promise<FirstDay["order"]> => {
    const order = await prepareOrders(world, Consumer, providers.slice(1, 3));
    await order(1);
    return order;
  };
  const runJobs = async () => {
    const [certificates, backendJob, order, visitor] = await Promise.all([
      runCertifiedJob(),
      interruptBackend(world, cast),
      runOrder(),
      visit(world, page),
    ]);
    return { certificates, backendJob, order, visitor, ...(await leaveJobs(world, cast)) };
  };
  const [jobs, overdueQuery] = await Promise.all([runJobs(), runQueries()]);

  const receipt = join(Asker.folder, "first.json");
  await tally.attempt("a stranger accepts a certificate and the receipt", async () => {
    const check = createChecks(world, Stranger);
    await check.certificate(jobs.certificates[0] as string, founders);
    await check.receipt(receipt, [Harbor]);
  });
  return { cast, founders, dataProviderUrl: url, receipt, overdueQuery, ...jobs };
}

/** Turns the keepers on, and measures each kind of agent's start after a short stop. */
async function restartAgents(world: World, { Aurora, Borealis, Cirrus, Harbor }: Cast): Promise<void> {
  const keepers = [Borealis, Cirrus];
  await killAgents(world, [Aurora, ...keepers, Harbor]);
  for (const { home } of keepers) enableKeeper(home);

  await Promise.all([
    world.tally.measure("provider start", Aurora, () => startAgent(world, Aurora)),
    ...keepers.map((each) => world.tally.measure("provider start, as a keeper", each, () => startAgent(world, each))),
    world.tally.measure("data-provider start", Harbor, () => startAgent(world, Harbor, "data-provider")),
  ]);
}

/** The backend crashes once it has paid. A copy of its state resumes today, to have a figure for the new market. */
async function interruptBackend(world: World, { Backend }: Cast): Promise<Hex> {
  const { jobId } = await runBackend(world, Backend, Backend.home, true);
  await waitFor("the backend's job", () => getSettlement(world, jobId));

  const copy = `${Backend.home}-copy`;
  cpSync(Backend.home, copy, { recursive: true });
  const resumed = await world.tally.measure("runJob, resumed", Backend, () => runBackend(world, Backend, copy, false));
  assert.equal(resumed.jobId, jobId);
  return jobId;
}

/** Kills all founders' agents, each with an open offer. */
async function leaveJobs(
  world: World,
  { Aurora, Borealis, Cirrus, Dorado, Lender, Consumer }: Cast,
): Promise<Pick<FirstDay, "finishedJob" | "abandonedJob">> {
  const { tally } = world;
  const runByHistory = async (): Promise<void> => {
    await Consumer.run("quorate trust accept history");
    await tally.measure("job run, trusting history", Consumer, () => runJob(Consumer, 4));
  };
  const [finishedJob, abandonedJob] = await Promise.all([
    collectOffers(Lender, 2, "--seats 4 --quorum 3 --spares 0 --no-set-votes"),
    collectOffers(Lender, 3),
    runByHistory(),
  ]);

  await killAgents(world, [Dorado]);
  await Lender.run(`quorate job open ${finishedJob} --offers 4 --yes`);
  await voteWrongly(world, Dorado, finishedJob);

  // A copy of the requester's state gives the figures for the new market.
  cpSync(Lender.home, join(Lender.folder, "copy"), { recursive: true });
  const runOnCopy = (verb: string) => () => Lender.run(`quorate --home copy job ${verb} ${finishedJob}`);
  await tally.measure("job watch", Lender, runOnCopy("watch"));
  await tally.measure("job result, not fetched before", Lender, runOnCopy("result"));

  // An agent that still owed the result would deliver it on its return.
  for (const founder of [Aurora, Borealis, Cirrus]) {
    const explain = (): Promise<string> => founder.run(`quorate provider explain ${finishedJob}`);
    await waitFor(`${founder.name}'s delivery`, async () => (await explain()).includes("Sent the encrypted result"));
  }

  await killAgents(world, [Aurora, Borealis, Cirrus]);
  await Lender.run(`quorate job open ${abandonedJob} --yes`);
  return { finishedJob, abandonedJob };
}
