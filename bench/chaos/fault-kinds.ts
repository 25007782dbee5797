// The faults that a market must tolerate. Each one starts at some point during a job and undoes itself.
import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { backupState, restoreState } from "@quorate/service/internal";
import type { FaultAction, FaultProxy, FaultRule } from "@quorate/testkit";
import { siblingModule, startActor, waitForLine } from "../../packages/devnet/src/processes.ts";
import { listParties, type Organization, type Party, type Site } from "./site.ts";

/** A job's progress as seen on chain. */
export const phases = ["requested", "opened", "committing", "revealing", "settled"] as const;
export type Phase = (typeof phases)[number];

export type FaultContext = {
  readonly site: Site;
  /** The seated organization that the fault targets, if it targets just one. */
  readonly victim: Organization;
  /** Uniform in [0, 1). */
  readonly random: () => number;
  /** Resolves once the job has reached or passed that phase. */
  reaches(phase: Phase): Promise<void>;
};

export type Fault = {
  readonly name: string;
  /** Description for the log. */
  readonly title: string;
  /** Injects the fault, then undoes it. Called before the job is requested. */
  strike(scene: FaultContext): Promise<void>;
};

const SECOND = 1_000;

export const faults: readonly Fault[] = [
  onLinks("slow-network", "every answer takes a second longer", everywhere, { do: "delay", ms: SECOND }),
  onLinks("lost-requests", "every fourth request is lost", everywhere, { do: "drop", chance: 0.25 }),
  onLinks("lost-replies", "every fourth reply is lost after the work was done", everywhere, {
    do: "lose-reply",
    chance: 0.25,
  }),
  onLinks("doubled-requests", "every second request arrives twice", everywhere, { do: "duplicate", chance: 0.5 }),
  onLinks("lagging-nodes", "half of the nodes' answers are 4 s old", nodes, ({ blockMs }) => ({
    ...behind((newest) => newest - Math.ceil((4 * SECOND) / blockMs)),
    chance: 0.5,
  })),
  onLinks("node-away", "an agent reaches no node", ({ victim }) => victim.links.chain, { do: "drop" }),
  onLinks("node-silent", "an agent's nodes take requests and do not answer", ({ victim }) => victim.links.chain, {
    do: "hang",
  }),
  onLinks("data-provider-away", "the data provider reaches no node or relay", dataProviderLinks, { do: "drop" }),
  untilJobEnds("endpoint-away", "one of everybody's three endpoints is gone", oneEndpointEach, { do: "drop" }),
  untilJobEnds("endpoint-silent", "one of everybody's three endpoints never answers", oneEndpointEach, { do: "hang" }),
  untilJobEnds("no-relays", "an agent that has voted reaches no relay any more", ({ victim }) => victim.links.relays, {
    do: "drop",
  }),
  untilJobEnds("requester-away", "the requester reaches nobody", ({ site }) => getLinks(site.requester), {
    do: "drop",
  }),
  {
    name: "reorganizations",
    title: "the chain takes up to 4 s of blocks back in each phase of the job",
    async strike({ site, random, reaches }) {
      for (const phase of phases.slice(1)) {
        await reaches(phase);
        await reorg(site, Math.ceil(((1 - random()) * 4 * SECOND) / site.blockMs));
      }
    },
  },
  {
    name: "stalled-chain",
    title: "no block comes for 20 s",
    async strike(scene) {
      await waitForRandomPhase(scene);
      await scene.site.rpc("evm_setIntervalMining", 0);
      await wait(20 * SECOND);
      // anvil takes only whole seconds here, so a faster chain stays slower.
      await scene.site.rpc("evm_setIntervalMining", Math.ceil(scene.site.blockMs / SECOND));
    },
  },
  {
    name: "frozen-node",
    title: "the node behind all endpoints sleeps for 10 s",
    async strike(scene) {
      await waitForRandomPhase(scene);
      await asleep(scene.site.market.chain, 10 * SECOND);
    },
  },
  {
    name: "dear-gas",
    title: "gas costs fifty times as much for 20 s",
    async strike(scene) {
      await waitForRandomPhase(scene);
      const { baseFeePerGas } = await scene.site.market.client.getBlock();
      const dear = `0x${((baseFeePerGas ?? 1n) * 50n + 10n ** 10n).toString(16)}`;
      await repeatedly(20, SECOND, () => scene.site.rpc("anvil_setNextBlockBaseFeePerGas", dear));
    },
  },
  {
    name: "lost-transactions",
    title: "nodes forget what waits for a block, for 15 s",
    async strike(scene) {
      await waitForRandomPhase(scene);
      await repeatedly(30, SECOND / 2, () => scene.site.rpc("anvil_dropAllTransactions"));
    },
  },
  {
    name: "killed-agent",
    title: "an agent is killed, and started again",
    async strike(scene) {
      await waitForRandomPhase(scene);
      await scene.victim.kill();
      await wait(5 * SECOND);
      await scene.victim.restart();
    },
  },
  {
    name: "killed-data-provider",
    title: "the data provider is killed, and started again",
    async strike(scene) {
      await waitForRandomPhase(scene);
      await scene.site.dataProvider?.kill();
      await wait(5 * SECOND);
      await scene.site.dataProvider?.restart();
    },
  },
  {
    name: "sleeping-machine",
    title: "an agent's machine sleeps for 25 s",
    async strike(scene) {
      await waitForRandomPhase(scene);
      await asleep(scene.victim.process(), 25 * SECOND);
    },
  },
  {
    name: "wrong-clock",
    title: "an agent's clock is an hour ahead while its network fails, and is then set back",
    async strike(scene) {
      await waitForRandomPhase(scene);
      scene.victim.order({ clockAheadMs: 3_600 * SECOND });
      const heal = disturb(scene.victim.links.chain, { do: "drop" });
      await wait(6 * SECOND);
      heal();
      scene.victim.order({ clockAheadMs: 0 });
    },
  },
  {
    name: "full-disk",
    title: "an agent's disk is full for 20 s",
    async strike(scene) {
      await waitForRandomPhase(scene);
      scene.victim.order({ isDiskFull: true });
      await wait(20 * SECOND);
      // An agent exits when it can't write, and its operator restarts it.
      if (scene.victim.process().alive()) scene.victim.order({ isDiskFull: false });
      else await scene.victim.restart();
    },
  },
  {
    name: "restored-backup",
    title: "an agent's folder is brought back from before its offer",
    async strike(scene) {
      const { victim, site } = scene;
      const data = getDataDir(victim);
      const backup = join(site.market.folder, `backup-${victim.slug}`);
      await victim.kill();
      rmSync(backup, { recursive: true, force: true });
      await backupState(data, backup);
      await victim.restart();
      await waitForRandomPhase(scene);
      await victim.kill();
      rmSync(data, { recursive: true });
      await restoreState(backup, data);
      await victim.restart();
    },
  },
  {
    name: "two-agents",
    title: "two agents run on copies of one folder",
    async strike({ victim, site, reaches }) {
      const home = join(site.market.folder, `copy-${victim.slug}`);
      rmSync(home, { recursive: true, force: true });
      mkdirSync(home);
      await victim.kill();
      cpSync(getDataDir(victim), join(home, "data"), { recursive: true });
      await victim.restart();
      const config = join(home, "agent.json");
      writeFileSync(config, JSON.stringify({ ...victim.settings, dataDir: join(home, "data") }), { mode: 0o600 });
      const logFile = join(site.market.folder, "logs", `copy-${victim.slug}.log`);
      rmSync(logFile, { force: true });
      const copy = startActor({ name: "copy", main: siblingModule("agent-process"), args: [config, "0"], logFile });
      try {
        await waitForLine(copy, "ready", 60 * SECOND);
        await reaches("settled");
      } finally {
        await copy.stop();
      }
    },
  },
  ...[1, 2].map(
    (count): Fault => ({
      name: count === 1 ? "killed-relay" : "killed-relays",
      title: `${count === 1 ? "one relay is" : "both relays are"} gone for 15 s`,
      async strike(scene) {
        await waitForRandomPhase(scene);
        await withRelays(scene.site, count, () => wait(15 * SECOND));
      },
    }),
  ),
  {
    name: "forgetful-relay",
    title: "a relay loses everything that it has",
    async strike(scene) {
      await waitForRandomPhase(scene);
      const { folder } = scene.site.market;
      await withRelays(scene.site, 1, async () => rmSync(join(folder, "relay-1"), { recursive: true }));
    },
  },
];

type Where = (scene: FaultContext) => readonly FaultProxy[];

export function getLinks({ links }: Party): readonly FaultProxy[] {
  return [...links.chain, ...links.relays];
}

function everywhere({ site }: FaultContext): readonly FaultProxy[] {
  return listParties(site).flatMap(getLinks);
}

function nodes({ site }: FaultContext): readonly FaultProxy[] {
  return listParties(site).flatMap(({ links }) => links.chain);
}

function oneEndpointEach({ site, random }: FaultContext): readonly FaultProxy[] {
  return listParties(site).flatMap(({ links: { chain } }) => chain[Math.floor(random() * chain.length)] ?? []);
}

function dataProviderLinks({ site: { dataProvider } }: FaultContext): readonly FaultProxy[] {
  return dataProvider === undefined ? [] : getLinks(dataProvider);
}

/** Returns the function that ends the disturbance. */
export function disturb(links: readonly FaultProxy[], disturbance: FaultRule): () => void {
  const ends = links.map((link) => link.add(disturbance));
  return () => {
    for (const end of ends) end();
  };
}

/** An RPC endpoint that lags, with a head that follows from the chain's. */
export function behind(getHead: (newest: number) => number): FaultAction {
  return {
    do: "answer",
    async answer(request, ask) {
      const newest = Number((await ask({ id: 0, method: "eth_blockNumber", params: [] })).result);
      const head = Math.max(0, getHead(newest));
      const tag = `0x${head.toString(16)}`;
      const reply = (result: unknown) => ({ jsonrpc: "2.0", id: request.id, result });
      const { method } = request;
      if (method === "eth_blockNumber") return reply(tag);
      const params = request.params.map((each) =>
        ["latest", "pending", "safe", "finalized"].includes(String(each)) ? tag : each,
      );
      if (method === "eth_getBlockByNumber" && Number(params[0]) > head) return reply(null);
      if (["eth_call", "eth_estimateGas"].includes(method) && params.length === 1) params.push(tag);
      const answer = await ask({ ...request, params });
      type Found = { readonly blockNumber?: string; readonly number?: string } | null | undefined;
      const isSeen = (found: Found): boolean => Number(found?.blockNumber ?? found?.number ?? 0) <= head;
      if (Array.isArray(answer.result)) return reply(answer.result.filter(isSeen));
      return isSeen(answer.result as Found) ? answer : reply(null);
    },
  };
}

/** A disturbance of 25 s. */
function onLinks(
  name: string,
  title: string,
  where: Where,
  disturbance: FaultRule | ((site: Site) => FaultRule),
): Fault {
  return {
    name,
    title,
    async strike(scene) {
      await waitForRandomPhase(scene);
      const heal = disturb(where(scene), typeof disturbance === "function" ? disturbance(scene.site) : disturbance);
      await wait(25 * SECOND);
      heal();
    },
  };
}

/** A disruption that lasts from the first commitment until the job ends. */
function untilJobEnds(name: string, title: string, where: Where, disturbance: FaultRule): Fault {
  return {
    name,
    title,
    async strike(scene) {
      await scene.reaches("committing");
      const heal = disturb(where(scene), disturbance);
      await scene.reaches("settled");
      heal();
    },
  };
}

/** Waits until a random point in the job. */
async function waitForRandomPhase({ random, reaches }: FaultContext): Promise<void> {
  await reaches(phases[Math.floor(random() * 4)] as Phase);
  await wait(random() * 3 * SECOND);
}

async function repeatedly(times: number, everyMs: number, act: () => Promise<unknown>): Promise<void> {
  for (let time = 0; time < times; time += 1) {
    await act();
    await wait(everyMs);
  }
}

async function asleep(actor: { signal(signal: NodeJS.Signals): void }, forMs: number): Promise<void> {
  actor.signal("SIGSTOP");
  await wait(forMs);
  actor.signal("SIGCONT");
}

function getDataDir({ settings }: Organization): string {
  return settings.dataDir;
}

/** Reorgs the latest blocks. Their transactions return to the mempool, as on a real chain. */
async function reorg({ market, rpc }: Site, depth: number): Promise<void> {
  const head = await market.client.getBlockNumber({ cacheTime: 0 });
  const numbers = Array.from({ length: depth }, (_, index) => head - BigInt(depth - 1 - index));
  const blocks = await Promise.all(numbers.map((blockNumber) => market.client.getBlock({ blockNumber })));
  const raw = await Promise.all(
    blocks.flatMap(({ transactions }) => transactions).map((hash) => rpc("eth_getRawTransactionByHash", hash)),
  );
  await rpc("anvil_reorg", depth, []);
  // A transaction that has since been replaced is rejected.
  for (const transaction of raw) await rpc("eth_sendRawTransaction", transaction).catch(() => {});
}

/** Skips relays that another fault in the same job already killed. */
let relays: Promise<void> = Promise.resolve();

function withRelays({ market }: Site, count: number, meanwhile: () => Promise<void>): Promise<void> {
  const victims = market.relays.slice(0, count);
  const next = relays.then(async () => {
    await Promise.all(victims.map((relay) => relay.kill()));
    await meanwhile();
    await Promise.all(victims.map((relay) => relay.restart()));
  });
  relays = next.catch(() => {});
  return next;
}
