import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { Hex, TaskResult } from "@quorate/core";
import type { MapParameters, Requester } from "@quorate/sdk";
import { memoryRelays } from "../../../packages/sdk/src/testing/memoryRelays.ts";
import { type Chain, requesterOf, smallPackage, startChain, wishes } from "./fixture.ts";
import { serveRequests } from "./honestProvider.ts";
import { scriptedProviders } from "./scriptedProvider.ts";

describe("one program over many tasks", { timeout: 120_000 }, () => {
  let chain: Chain;
  let requester: Requester;
  const stop = new AbortController();
  let serving: Promise<void>;

  before(async () => {
    chain = await startChain();
    const relays = memoryRelays(chain.domain);
    const providers = await scriptedProviders(chain, relays, [2, 3, 4]);
    await chain.mint(chain.account(1).address, 1_000_000_000n);
    requester = requesterOf(
      chain,
      relays,
      providers.map(({ address }) => address),
    );
    serving = (async () => {
      for await (const _ of serveRequests(chain, relays, providers, stop.signal));
    })();
  });
  after(async () => {
    stop.abort();
    await serving;
    await chain?.stop();
  });

  test("runs in as many jobs as it takes, goes on after an interruption, and pays for each job once", async () => {
    const program = `export default ({ args, files }) => {
      if (args[0] === "3") throw new Error("no three");
      return args[0] + files.text("common") + files.text("own" + args[0]);
    }`;
    const { manifest, files } = smallPackage(program, { common: "+" }).package;
    const tasks = ["1", "left out", "2", "3"].map((number) => ({
      args: [number],
      files: { [`own${number[0]}`]: number },
    }));
    tasks.push({ args: ["left out with its whole job"], files: {} });
    const leaveOut = new Set([1, 4]);
    const parameters: MapParameters = { manifest, files, tasks, perJob: 2, leaveOut, wishes: wishes(chain) };
    const jobs = new Map<number, Hex>();
    let escrows = 0;
    const options = {
      atOnce: 1,
      onJob: (number: number, jobId: Hex) => void jobs.set(number, jobId),
      onOpened: () => {
        escrows += 1;
      },
    };
    const found: TaskResult[] = [];
    for await (const { results, error } of requester.map(parameters, options)) {
      found.push(...(results ?? assert.fail(String(error))));
      break;
    }
    assert.equal(escrows, 1);
    for await (const { first, results, error } of requester.map({ ...parameters, jobs }, options)) {
      found.splice(first, 2, ...(results ?? assert.fail(String(error))));
    }
    const leftOut = { kind: "failed", cause: "Trap", exitCode: 0 };
    assert.deepEqual(
      found.map((result) => (result.kind === "ok" ? new TextDecoder().decode(result.output) : result)),
      ["1+1", leftOut, "2+2", { kind: "failed", cause: "NonZeroExit", exitCode: 1 }, leftOut],
    );
    const done = new Set([0, 1, 2]);
    for await (const { number } of requester.map({ ...parameters, done })) assert.fail(`job ${number} was done`);
    assert.equal(escrows, 2);
    assert.equal((await requester.listJobs()).length, 2);
  });
});
