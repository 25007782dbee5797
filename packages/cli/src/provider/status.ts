import { existsSync } from "node:fs";
import { join } from "node:path";
import { formatGasMoney, readGasPrice } from "@quorate/chain/internal";
import type { Address } from "@quorate/core/internal";
import { endpointName } from "@quorate/core/internal";
import { getAccount, getAgentReserve, getAuthorization, getStanding } from "@quorate/sdk/internal/actions";
import { loadPolicyFile, RUNWAY_WARNING_DAYS, type WaitingCall } from "@quorate/service/internal";
import { readKeyAddress } from "../account/key-files.ts";
import { withRpcTimeout } from "../chain/rpc-timeout.ts";
import { chooseToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { formatDuration } from "../input/units.ts";
import { readHealth } from "../server/read-health.ts";
import { findAgent } from "../server/running.ts";
import { readWorkers } from "../server/workers-file.ts";
import { dataFolder, loadAgent, warnOfOldCopy } from "./agent-config.ts";
import { describeCoinRate, findCoinRateDate } from "./coin-rate-age.ts";
import { readKeeperStatus } from "./keeper-status.ts";
import { warnOfPolicy } from "./policy-warnings.ts";
import { describeRefusals, readRefusals } from "./refusals.ts";
import { findRotationWarning, policyFile, providerFolder, readProvider } from "./settings.ts";
import { describeTrackRecord, readTrackRecord } from "./track-record.ts";

const DATABASE_TIMEOUT_MS = 10_000;

/** `provider status`: what this machine and the chain know about the provider. */
export async function status(context: Context, options: { token?: string }): Promise<void> {
  const { home, output } = context;
  const { provider, agentKey } = readProvider(home);
  const agent = readKeyAddress(home, agentKey);
  const running = await findAgent(providerFolder(home));
  const [chain, health, refusals, agentModule] = await Promise.all([
    withRpcTimeout(readOnChain(context, provider, agent, options.token)),
    running?.healthUrl === undefined ? undefined : readHealth(running.healthUrl),
    running?.healthUrl === undefined ? undefined : readRefusals(running.healthUrl),
    loadAgent(),
  ]);
  const { countKnownJobs, estimateDailyGasCost, listKnownJobs, policySchema, readPendingCalls } = agentModule;
  await warnOfOldCopy(context);
  const rotation = findRotationWarning(home);
  if (rotation !== undefined) output.warn(rotation);

  const hasJournal = existsSync(join(dataFolder(home), "agent.db"));
  const jobs = hasJournal ? listKnownJobs(dataFolder(home)) : [];
  const all = hasJournal ? countKnownJobs(dataFolder(home)) : { jobs: 0, done: 0, unknown: 0, unsettled: [] };
  const { waiting, gasOfDay: dailyGas } = hasJournal
    ? readPendingCalls(dataFolder(home))
    : { waiting: [], gasOfDay: 0n };
  // A stopped agent may not know yet that it was hired.
  const mayBeHired = running === undefined || chain?.account.locked !== 0n;
  const open = all.unsettled.filter(({ wasHired }) => wasHired || mayBeHired);
  const { done, unknown } = all;
  const unhired = all.jobs - open.length - done - unknown;
  const locked =
    chain !== undefined && chain.account.locked > 0n ? chain.token.format(chain.account.locked) : undefined;
  const place = running?.pid === undefined ? "in a container" : `as process ${running.pid}`;
  const stands =
    running === undefined
      ? "isn't running" +
        `${open.length > 0 && locked !== undefined ? `: start it now, or ${locked} of bonds can be lost: quorate provider start` : ""}`
      : `running ${place}, ${health ?? "not taking jobs yet"}`;
  const { token, ...facts } = chain ?? {};
  const policy = await loadPolicyFile(policyFile(home), policySchema).catch(() => undefined);
  if (policy !== undefined) warnOfPolicy(context, policy, provider);

  const gasForDay =
    chain === undefined || policy === undefined ? undefined : estimateDailyGasCost(policy, dailyGas, chain.gasPrice);
  const { lines, ...machines } = await readMachines(home, running !== undefined && running.healthUrl === undefined);
  const others = Object.keys(policy?.tokens ?? {}).filter((address) => address !== token?.address.toLowerCase());
  const asked = chain === undefined || options.token !== undefined ? [] : others;
  const further = await withRpcTimeout(Promise.all(asked.map((other) => readOnChain(context, provider, agent, other))));
  const keeper = chain && (await withRpcTimeout(readKeeperStatus(context, policy, agent)));
  const record = policy && (await readTrackRecord(context, { provider, policy, faults: chain?.standing.faults }));
  const findRate = ({ address }: OnChain["token"]) =>
    findCoinRateDate(home, address, policy?.tokens[address.toLowerCase() as Address]?.coinRate);
  const rates = (chain === undefined ? [] : [chain, ...(further ?? [])]).flatMap(({ chainId, token: each }) => {
    const rate = findRate(each);
    return rate === undefined ? [] : [describeCoinRate(chainId, each, rate)];
  });
  output.result(
    {
      provider,
      agent,
      running,
      health,
      ...machines,
      ...facts,
      gasForDay,
      coinRate: token && findRate(token),
      jobs,
      jobCounts: { underWay: open.length, done, notHired: unhired, unknown },
      waiting,
      refusals,
      record,
      keeper: keeper?.funds,
    },
    [
      `Agent     ${stands}`,
      `Provider  ${provider}`,
      ...(refusals === undefined ? [] : [`Page      ${running?.healthUrl}`]),
      ...lines,
      `Jobs      ${open.length} under way, ${done} done${unhired > 0 ? `, not hired for ${unhired}` : ""}` +
        `${unknown > 0 ? `, ${unknown} unknown because their events were pruned` : ""}` +
        `${open.map(({ jobId }) => `\n          ${jobId}`).join("")}`,
      ...waiting.map((call, index) => `${index === 0 ? "Waiting " : "        "}  ${describePending(call)}`),
      ...(chain === undefined
        ? [
            `Chain     no answer from ${context.network().network.rpc.map(endpointName).join(", ")}: ` +
              "bonds, gas and limits are not known",
          ]
        : describeChain(chain, agent, gasForDay)),
      ...(further ?? []).map(describeToken),
      ...rates,
      ...(policy && record ? describeTrackRecord(record, provider, policy) : []),
      ...(keeper?.lines ?? []),
      ...(refusals === undefined ? [] : describeRefusals(refusals)),
    ],
  );
}

/** Where the data is stored and who computes, unless both are local. */
async function readMachines(home: string, isWaiting: boolean) {
  const { connectPostgres, databaseError, databaseName, describeWorkers, listWorkers, readLink } = await import(
    "@quorate/cluster/internal"
  );
  const [link, queue] = [readLink(dataFolder(home)), readWorkers(home)];
  const database = link && databaseName(link.url);
  const reach = async (url: string): Promise<string | undefined> => {
    try {
      await (await connectPostgres(url, { connectionTimeoutMillis: DATABASE_TIMEOUT_MS })).end();
      return undefined;
    } catch (error) {
      return databaseError(url, error).message;
    }
  };
  const [databaseProblem, workers] = await Promise.all([
    link?.moving === undefined
      ? link && reach(link.url)
      : `It's only half moved. Run quorate migrate --to ${link.moving === "there" ? "postgres://…" : "sqlite"} again.`,
    queue === undefined ? undefined : withRpcTimeout(listWorkers(queue)),
  ]);
  const lines = [
    database &&
      `Data      in PostgreSQL at ${database}${isWaiting && databaseProblem === undefined ? ". This agent stands by" : ""}`,
    databaseProblem && `          The agent can't work. ${databaseProblem}`,
    queue && `Workers   ${workers === undefined ? `no answer from ${databaseName(queue)}` : describeWorkers(workers)}`,
  ];
  return { database, databaseProblem, workers, lines: lines.filter((line) => line !== undefined) };
}

/** Describes a pending transaction, and what can be done about it. */
function describePending({ key, since, problem }: WaitingCall): string {
  const seconds = Math.max(0, Math.round((Date.now() - since) / 1_000));
  return (
    `${key} for ${formatDuration(seconds)}: ` +
    `${problem?.message ?? "it is sent and not in a block yet. There's nothing to do"}`
  );
}

type OnChain = Awaited<ReturnType<typeof readOnChain>>;

async function readOnChain(context: Context, provider: Address, agent: Address, option: string | undefined) {
  const token = await chooseToken(context, option);
  const client = await context.reader();
  const [account, standing, authorization, reserve, agentEther, gasPrice, block] = await Promise.all([
    getAccount(client, { token: token.address, account: provider }),
    getStanding(client, { provider }),
    getAuthorization(client, { provider, agent, token: token.address }),
    getAgentReserve(client, { provider, agent, token: token.address }),
    client.public.getBalance({ address: agent }),
    readGasPrice(client.public),
    client.public.getBlock(),
  ]);
  return {
    token,
    account,
    standing,
    authorization,
    reserve,
    agentEther,
    gasPrice,
    now: Number(block.timestamp),
    chainId: client.chainId,
  };
}

function describeChain(chain: OnChain, agent: Address, gasForDay: bigint | undefined): readonly string[] {
  const { token, account, standing, authorization, reserve, agentEther, now, chainId } = chain;
  const money = (wei: bigint): string => formatGasMoney(chainId, wei);
  const left = authorization.validUntil - now;
  const renewal = left < RUNWAY_WARNING_DAYS * 86_400 ? ". Renew it: quorate provider setup" : "";

  const gasDays = gasForDay ? agentEther / gasForDay : RUNWAY_WARNING_DAYS;
  const gasAdvice =
    gasDays < RUNWAY_WARNING_DAYS ? ", so it lasts less than four weeks: quorate provider setup --gas AMOUNT" : "";
  return [
    `Bonds     ${token.format(account.locked)} locked, ${token.format(account.free)} free` +
      `${reserve > 0n ? `, of which ${token.format(reserve)} are kept in reserve` : ""}`,
    `Gas       ${money(agentEther)} of agent ${agent}` +
      `${gasForDay === undefined ? "" : `. A day takes about ${money(gasForDay)} at today's fees${gasAdvice}`}`,
    left > 0
      ? `Limits    at most ${token.format(authorization.maxBondPerSeat)} of bond for a job, for ` +
        `another ${formatDuration(left)}${renewal}`
      : "Limits    the agent is not authorized: quorate provider setup",
    `Standing  ${standing.aligned} matching ${standing.aligned === 1 ? "result" : "results"}, ` +
      `${standing.faults} wrong, ${standing.late} late` +
      `${standing.onProbation ? `, on probation number ${standing.probation}, ${standing.alignedInRow} of 3 matching results in a row` : ""}`,
  ];
}

/** Describes one of the policy's other tokens in a line. */
function describeToken({ token, account, authorization, now }: OnChain): string {
  const shortfall = authorization.validUntil <= now || account.locked + account.free === 0n;
  return (
    `${token.symbol.padEnd(9)} ${token.format(account.locked)} locked, ${token.format(account.free)} free` +
    `${shortfall ? `. To take jobs in it: quorate provider setup --token ${token.address}` : ""}`
  );
}
