// The command line and `connect` with one account and one state folder.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { after, before, describe, type TestContext, test } from "node:test";
import type { Hex } from "@quorate/core/internal";
import { approveToken } from "@quorate/sdk/actions";
import type { RunEvent } from "@quorate/sdk/internal/jobs";
import { type Connection, type ConnectOptions, connect } from "@quorate/sdk/node";
import { createContext } from "../../../packages/cli/src/framework/context.ts";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { run } from "../../../packages/cli/src/program.ts";
import { temporaryFolder } from "../sdk/fixture.ts";
import { type RelayMarket, startRelayMarket } from "../sdk/relay-market.ts";

const PASSPHRASE = "correct horse battery";
const job = { program: "main.js", files: { "main.js": "print(6 * 7)" }, maxPrice: "1", label: "invoice" };
const silent = { write: () => true };

let market: RelayMarket;

async function createHome(t: TestContext) {
  const home = await temporaryFolder(t);
  const passphraseFile = join(home, "passphrase");
  const { version, ...network } = market.network;
  const config = { version, network: "test", networks: { test: { ...network, confirmations: 1 } } };
  writeFileSync(join(home, "config.json"), JSON.stringify(config));
  writeFileSync(passphraseFile, PASSPHRASE, { mode: 0o600 });

  const output = createOutput({ json: true, stdout: silent, stderr: silent });
  const context = createContext({ home, passphraseFile, json: true }, output, t.signal);
  await context.createKey("me", market.privateKey);

  return {
    context,
    open: (options: Partial<ConnectOptions> = {}) =>
      connect({ network: "test", home, wallet: market.chain.account(1), ...options }),
    async quorate(...words: readonly string[]): Promise<string> {
      let [printed, messages] = ["", ""];
      const stdout = { write: (text: string | Uint8Array) => (printed += Buffer.from(text).toString()) };
      const stderr = { write: (text: string | Uint8Array) => (messages += String(text)) };
      const args = ["--home", home, "--passphrase-file", passphraseFile, ...words];
      assert.equal(await run(args, (json) => createOutput({ json, stdout, stderr })), 0, printed + messages);
      return printed;
    },
  };
}

/** Pays for a job and stops, like a backend that crashes. Returns the start of its ID. */
async function interrupt(backend: Connection, id?: string): Promise<string> {
  const stop = new AbortController();
  let jobId: Hex | undefined;
  const onEvent = (event: RunEvent): void => {
    if (event.type !== "opened") return;
    jobId = event.jobId;
    stop.abort();
  };
  await assert.rejects(backend.runJob({ ...job, id }, { signal: stop.signal, onEvent }), { name: "AbortError" });
  return String(jobId).slice(0, 10);
}

const withoutPaying = { confirm: () => assert.fail("it asks to pay again") };

describe("one account in one state folder", () => {
  before(async () => {
    market = await startRelayMarket();
  });
  after(() => market.stop());

  test("the command line and connections that send at once never take the same nonce", async (t) => {
    const { context, open } = await createHome(t);
    const connections = [await open(), await open({ directory: await temporaryFolder(t) })];
    const clients = [await context.signer(), ...connections.map(({ client }) => client.client)];
    const countSent = () => market.chain.public.getTransactionCount(market.chain.account(1));
    const earlier = await countSent();

    for (let round = 0; round < 5; round++)
      await Promise.all(clients.map((client) => approveToken(client, { token: market.chain.token, amount: 1n })));
    assert.equal((await countSent()) - earlier, 15);
  });

  test("commands list, watch and read a backend's job, and leave its run to the backend", async (t) => {
    const { open, quorate } = await createHome(t);
    const id = await interrupt(await open());

    assert.match(await quorate("job", "watch", id), /job result/);
    assert.match(await quorate("job", "list"), new RegExp(`^${id} .* settled .* invoice \\(SDK\\)`));
    assert.equal(await quorate("job", "result", id), "42\n");

    const { jobId } = await (await open()).runJob(job, withoutPaying);
    assert.ok(jobId.startsWith(id));
  });

  test("a connection finishes a command's run, and a command the same call of a connection", async (t) => {
    const { context, open, quorate } = await createHome(t);
    const program = join(context.home, "..", `${basename(context.home)}.js`);
    writeFileSync(program, "print(6 * 7)");
    t.after(() => rmSync(program));
    await quorate("trust", "founders");

    const { jobId } = JSON.parse(await quorate("--json", "job", "request", program, "--price", "1"));
    await quorate("job", "open", jobId, "--yes");
    const backend = await open();
    const [{ id } = assert.fail("It isn't listed.")] = await backend.listRuns();
    assert.partialDeepStrictEqual(await backend.resumeRun(id, withoutPaying), { jobId, text: "42\n" });

    const stop = new AbortController();
    const onEvent = ({ type }: RunEvent): void => void (type === "opened" && stop.abort());
    await assert.rejects(backend.runJob({ program, maxPrice: "1" }, { signal: stop.signal, onEvent }));
    assert.equal(await quorate("job", "run", program, "--price", "1", "--yes"), "42\n");

    const { jobs } = JSON.parse(await quorate("--json", "job", "list"));
    assert.deepEqual(
      jobs.map(({ source, stage }: Record<string, string>) => `${source} ${stage}`),
      ["undefined settled", "sdk settled"],
    );
  });

  test("a command says so if a backend's job is under another passphrase than the key's", async (t) => {
    const { open, quorate } = await createHome(t);
    const id = await interrupt(await open({ passphrase: "another one" }));
    await assert.rejects(quorate("job", "resume", id), /passphrase that connect\(\) was given/);
  });

  test("job cancel withdraws a backend's unpaid request", async (t) => {
    const { open, quorate } = await createHome(t);
    await assert.rejects((await open()).runJob(job, { confirm: () => assert.fail("it crashes") }), /it crashes/);
    const id = (await quorate("job", "list")).slice(0, 10);

    await quorate("job", "cancel", id);
    assert.match(await quorate("job", "list"), /canceled/);
  });

  for (const passphrase of [undefined, PASSPHRASE]) {
    test(`job resume finishes a backend's run that is under a ${passphrase ? "passphrase" : "signature"}`, async (t) => {
      const { open, quorate } = await createHome(t);
      const id = await interrupt(await open({ passphrase }), "invoice-7");

      assert.equal(await quorate("job", "resume", id), "42\n");
      assert.partialDeepStrictEqual(JSON.parse(await quorate("--json", "job", "list")), {
        jobs: [{ source: "sdk", stage: "settled", cost: "2750000" }],
      });

      const { text } = await (await open({ passphrase })).runJob({ ...job, id: "invoice-7" }, withoutPaying);
      assert.equal(text, "42\n");
    });
  }
});
