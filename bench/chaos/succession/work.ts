// Runs jobs and queries with the defaults, and counts how they end.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { jobMarketAbi as abi } from "@quorate/abi";
import { until } from "@quorate/testkit";
import { consentInBrowser } from "../../../test/e2e/launch/browser.ts";
import { find } from "../../../test/e2e/launch/play.ts";
import { COIN_RATE, type Market, type Member, type Provider } from "./market.ts";

export const PERSON = '--name "Ada Sample" --birth-date 1990-05-17 --document "X-123 456"';

/** Wei per base unit of the test token, at a rate of 1. */
const WEI_PER_UNIT = 10n ** 12n;

export class Work {
  readonly counts = { jobs: 0, done: 0, queries: 0, answered: 0, honestLosses: 0 };
  /** Only these providers' losses count. */
  readonly online: Set<Provider> = new Set();
  readonly #market: Market;
  readonly #say: (line: string) => void;

  constructor(market: Market, say: (line: string) => void) {
    this.#market = market;
    this.#say = say;
  }

  /** @param onPaid - Injects a fault once the job is open. */
  async runJob(requester: Member, flags = "", onPaid?: () => Promise<void>): Promise<boolean> {
    const number = ++this.counts.jobs;
    writeFileSync(join(requester.folder, "job.js"), `export default () => ${number} * 7;`);
    const before = new Map(
      await Promise.all([...this.online].map(async (each) => [each, await this.#getWorth(each)] as const)),
    );
    const opened = await this.countEvents("JobOpened");

    const running = requester.start(`job run job.js ${flags} --yes`);
    if (onPaid !== undefined) {
      await until(async () => (await this.countEvents("JobOpened")) > opened, { timeoutMs: 300_000, everyMs: 500 });
      await onPaid();
    }
    const { code, stdout, log } = await running.finished;

    const isDone = code === 0 && stdout.trim() === String(number * 7);
    this.counts.done += Number(isDone);
    this.#say(isDone ? `  ✔ job ${number}` : `  ✘ job ${number}\n${log}`);
    await this.#countLosses(before);
    return isDone;
  }

  async runQuery(asker: Member, dataProvider: Member, url: string): Promise<boolean> {
    const number = ++this.counts.queries;
    const code = find(/(?<=Code )\S+(?=,)/, await dataProvider.run(`quorate data-provider register E-1 ${PERSON}`));

    const asking = asker.start(
      `query check loan-${number} --url ${url} --attribute income --at-least 100000 ${PERSON} --yes`,
    );
    const [, link = ""] = await asking.waitFor(/send them the link:\s+(\S+)\s/);
    const log = await consentInBrowser(link, code, async () => (await asking.finished).log);

    const isAnswered = /True: .*\s+The proof is verified/.test(log);
    this.counts.answered += Number(isAnswered);
    this.#say(isAnswered ? `  ✔ query ${number}` : `  ✘ query ${number}\n${log}`);
    return isAnswered;
  }

  async countEvents(eventName: "JobOpened" | "SeatDeclined"): Promise<number> {
    const { chain, address } = this.#market;
    return (await chain.anvil.public.getContractEvents({ address, abi, eventName, fromBlock: 0n })).length;
  }

  async #countLosses(before: ReadonlyMap<Provider, bigint>): Promise<void> {
    for (const [provider, worth] of before) {
      const loss = worth - (await this.#getWorth(provider));
      if (loss <= 0n || !this.online.has(provider)) continue;

      this.counts.honestLosses++;
      this.#say(`  ✘ ${provider.name} lost ${loss} base units`);
    }
  }

  /** What a provider and its agent have in the market, and the agent's gas at the coin rate. */
  async #getWorth(provider: Provider): Promise<bigint> {
    const { chain, address, token } = this.#market;
    const node = chain.anvil.public;

    let worth = ((await node.getBalance({ address: provider.agent })) * COIN_RATE) / WEI_PER_UNIT;
    for (const account of [provider.address, provider.agent]) {
      const [free, locked] = await node.readContract({
        address,
        abi,
        functionName: "accountOf",
        args: [token, account],
      });
      worth += free + locked;
    }
    return worth;
  }
}
