// Announcing and running a link through the SDK's public calls, on a market with a relay and providers.
import assert from "node:assert/strict";
import { after, before, describe, it, type TestContext } from "node:test";
import { type Connection, checkLink, connect, type LinkPlan, type LinkRequest, type RunEvent } from "@quorate/sdk";
import { waitForSettlement } from "@quorate/sdk/internal/jobs";
import { announceLink, runLink } from "@quorate/sdk/links";
import { startLimitedNode, testHash } from "@quorate/testkit";
import type { Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { findOpenings } from "../../../packages/sdk/src/chain/actions/job-logs.ts";
import { temporaryFolder } from "./fixture.ts";
import { type RelayMarket, startRelayMarket } from "./relay-market.ts";

const COUNT = { program: "stv", settings: { winners: "1", candidates: "Ada;Bo;Cy" } };
const BALLOTS = "1,2\nBo,Ada\nAda,Bo\nAda,\nAda,Cy\nCy,Bo\n";
const EXPORT = "Timestamp,Your name,Email\n2027-01-02,Ada,ada@club.example\n2027-01-03,Bo,bo@club.example\n";
const MAPPING = { version: 1, columns: { name: "Your name" }, ignore: ["Timestamp", "Email"] } as const;

const withTable = (link: string, text: string) => ({ link, files: { "table.csv": text }, maxPrice: "1", spares: 0 });

describe("a link through the SDK", () => {
  let market: RelayMarket;
  /** While it's set, two of a panel's three providers can't run their job. */
  let isFailing = false;
  before(async () => {
    market = await startRelayMarket({
      hasBeacon: true,
      accounts: [2, 3, 4, 5],
      misbehave: ({ provider, panel }) => ({ reports: isFailing && provider !== panel[0] }),
    });
  });
  after(() => market.stop());

  async function open(t: TestContext, home?: string): Promise<Connection> {
    const wallet = privateKeyToAccount(market.privateKey);
    return connect({ network: market.network, wallet, home: home ?? (await temporaryFolder(t)), onWarning() {} });
  }
  const countSent = ({ address }: Connection) => market.chain.public.getTransactionCount({ address });
  const countJobs = async ({ client }: Connection) => (await client.requester.listJobs()).length;

  /** A beacon's round comes with the chain's time. */
  function passTime(t: TestContext): void {
    const mining = setInterval(() => void market.chain.test.mine({ blocks: 1, interval: 5 }), 500);
    t.after(() => clearInterval(mining));
  }

  /** What a reader gets for each result: its job, and its caveats. */
  async function read(url: string) {
    const { chainId, market: address, rpc, relays } = market.network;
    const accepts = { chainId, market: address };
    const { results } = await checkLink(url, { accepts, rpc, relays, knownProviders: market.providers });

    return results.map(({ verdict, jobId, caveats }) => {
      assert.equal(verdict, "accepted");
      return { jobId, caveats: caveats.map(({ id }) => id) };
    });
  }

  it("counts an election once, however its call is stopped and repeated", async (t) => {
    const home = await temporaryFolder(t);
    const first = await open(t, home);
    const { url, announcement } = await first.announceLink({ ...COUNT, name: "Board" });
    assert.deepEqual(announcement.settings.ties?.split("; ").sort(), ["Ada", "Bo", "Cy"]);

    const request = withTable(url, BALLOTS);
    const stop = new AbortController();
    const onEvent = ({ type }: RunEvent): void => void (type === "opened" && stop.abort());
    await assert.rejects(first.runLink(request, { signal: stop.signal, onEvent }), { name: "AbortError" });

    // Other terms make another run of `runJob`, but not of a link.
    const second = await open(t, home);
    const repeat = () => second.runLink({ ...request, spares: 1 }, { confirm: () => assert.fail("it's paid for") });
    const results = await Promise.all([repeat(), repeat()]);
    const [{ jobId, text }] = results;
    assert.deepEqual(results.map(({ job }) => job === undefined).sort(), [false, true]);
    assert.deepEqual([await read(url), await countJobs(second)], [[{ jobId, caveats: [] }], 1]);

    const elsewhere = await (await open(t)).runLink(request);
    assert.deepEqual([elsewhere.jobId, elsewhere.text, elsewhere.job], [jobId, text, undefined]);
  });

  /** Pays for a link's job, and stops. */
  async function payAndStop(quorate: Connection, request: LinkRequest): Promise<Hex> {
    const stop = new AbortController();
    const onEvent = (event: RunEvent): void => void (event.type === "opened" && stop.abort(event.jobId));
    await assert.rejects(quorate.runLink(request, { signal: stop.signal, onEvent }));
    return stop.signal.reason;
  }
  const countOpened = async ({ client, address }: Connection) =>
    (await Array.fromAsync(findOpenings({ client: client.client, fromBlock: 0 }, address))).length;

  it("continues another machine's job with the same data, keeps its data hidden, and asks before a recount", async (t) => {
    const first = await open(t);
    const { url } = await first.announceLink({ program: "totals", name: "Hours" });
    const request = withTable(url, "group,amount\nA,1\n");
    const jobId = await payAndStop(first, request);
    const opened = await countOpened(first);

    const second = await open(t);
    const plans: LinkPlan[] = [];
    const recount = second.runLink(withTable(url, "group,amount\nA,2\n"), {
      confirmPlan: (plan) => void plans.push(plan) as never,
    });
    await assert.rejects(recount, { code: "RUN_DECLINED" });
    assert.deepEqual([plans[0]?.isRecount, plans[0]?.warnings[0]?.includes(jobId)], [true, true]);

    const { job } = await (await open(t)).runLink(request);
    assert.deepEqual([job?.jobId, job?.verified, await countOpened(first)], [jobId, true, opened]);
    assert.deepEqual(await read(url), [{ jobId, caveats: ["dataHidden"] }]);
  });

  it("stops for a paid job whose keys it can't derive", async (t) => {
    const remote = { ...privateKeyToAccount(market.privateKey), source: "custom" };
    const options = { network: market.network, wallet: remote, passphrase: "secret", onWarning() {} };
    const first = await connect({ ...options, home: await temporaryFolder(t) });
    const request = withTable((await first.announceLink({ ...COUNT, name: "Guild" })).url, BALLOTS);
    const jobId = await payAndStop(first, request);
    await waitForSettlement(first.client, jobId);

    const stopped = (await open(t)).runLink(request, { confirmPlan: () => true });
    await assert.rejects(stopped, { code: "LINK_KEYS_MISSING", details: { jobId } });
    assert.equal((await first.runLink(request)).jobId, jobId);
  });

  it("pays once if another machine pays after its search", async (t) => {
    const [first, second] = [await open(t), await open(t)];
    const request = withTable((await first.announceLink({ ...COUNT, name: "League" })).url, BALLOTS);
    const opened = await countOpened(first);

    let paidJobId: Hex | undefined;
    const { jobId } = await second.runLink(request, {
      async confirm() {
        paidJobId = await payAndStop(first, request);
        return true;
      },
    });
    assert.deepEqual([jobId, await countOpened(first)], [paidJobId, opened + 1]);
  });

  it("isn't blocked by a failed job, and finds a second panel", async (t) => {
    const first = await open(t);
    const request = withTable((await first.announceLink({ ...COUNT, name: "Union" })).url, BALLOTS);
    t.after(() => {
      isFailing = false;
    });
    isFailing = true;
    await assert.rejects(first.runLink({ ...request, secondPanel: false }), { code: "JOB_REPORTED" });

    const stop = new AbortController();
    const onEvent = (event: RunEvent): void => {
      if (event.type === "secondPanel") isFailing = false;
      if (event.type === "opened" && !isFailing) stop.abort(event.jobId);
    };
    await assert.rejects((await open(t)).runLink(request, { signal: stop.signal, onEvent }));

    const { jobId } = await (await open(t)).runLink(request, { confirm: () => assert.fail("it's paid for") });
    assert.equal(jobId, stop.signal.reason);
  });

  it("pays once if two machines send their payments at the same moment", async (t) => {
    const machines = [await open(t), await open(t)] as const;
    const request = withTable((await machines[0].announceLink({ ...COUNT, name: "Chapter" })).url, BALLOTS);
    const opened = await countOpened(machines[0]);

    const ready = machines.map(() => Promise.withResolvers<void>());
    const running = machines.map((quorate, at) => {
      const stop = new AbortController();
      const confirm = async (): Promise<boolean> => {
        ready[at]?.resolve();
        await Promise.all(ready.map(({ promise }) => promise));
        return true;
      };
      const onEvent = ({ type }: RunEvent): void => void (["opened", "resumed"].includes(type) && stop.abort());
      return quorate.runLink(request, { confirm, onEvent, signal: stop.signal });
    });
    await Promise.allSettled(running);

    const results = [await machines[0].runLink(request), await machines[1].runLink(request)];
    assert.deepEqual([results[0]?.jobId, await countOpened(machines[0])], [results[1]?.jobId, opened + 1]);
  });

  it("doesn't take a search that an endpoint refuses for an unpaid link", async (t) => {
    const node = await startLimitedNode({}, async (method, params) => {
      if (method === "eth_getLogs") throw Object.assign(new Error("pruned history unavailable"), { code: 4444 });
      return await market.chain.public.request({ method, params } as never);
    });
    t.after(() => node.close());

    const { url } = await (await open(t)).announceLink({ ...COUNT, name: "Forum" });
    const quorate = await connect({
      network: { ...market.network, rpc: [node.url], agreement: 1 },
      wallet: privateKeyToAccount(market.privateKey),
      home: await temporaryFolder(t),
      onWarning() {},
    });
    await assert.rejects(quorate.runLink(withTable(url, BALLOTS)), { code: "SEARCH_INCOMPLETE" });
    assert.equal(await countJobs(quorate), 0);
  });

  it("adds a recount only if the caller agrees to it", async (t) => {
    const quorate = await open(t);
    const { url } = await quorate.announceLink({ ...COUNT, name: "Council" });
    await quorate.runLink(withTable(url, BALLOTS));

    const recount = withTable(url, `${BALLOTS}Bo,Cy\n`);
    await assert.rejects(quorate.runLink(recount), { code: "RUN_DECLINED" });
    assert.equal(await countJobs(quorate), 1);

    const { warnings } = await quorate.runLink(recount, { confirmPlan: ({ isRecount }) => isRecount });
    assert.match(warnings.join(), /can reveal how someone voted/);
    assert.equal((await read(url)).length, 2);
  });

  it("refuses another rule, a lost private filter and an unknown option before any transaction", async (t) => {
    const quorate = await open(t);
    const sent = await countSent(quorate);
    const rules = { ...COUNT, name: "Jury" };
    const request = withTable((await quorate.announceLink(rules)).url, BALLOTS);
    const differs = { code: "LINK_RULES_DIFFER", message: /settings differ.*winners/ };
    await assert.rejects(quorate.runLink({ ...request, settings: { winners: "2" } }), differs);

    const mapping = {
      ...MAPPING,
      ignore: ["Timestamp"],
      where: { Email: { keep: ["bo@club.example"], public: false } },
    };
    const { url } = await quorate.announceLink({ program: "draw", name: "Members", mapping });
    await assert.rejects(quorate.runLink(withTable(url, EXPORT)), { code: "LINK_RULES_DIFFER", message: /private/ });

    const terms = { link: request.link, data: BALLOTS, options: { token: market.chain.token, priceCeiling: 1n } };
    for (const call of [
      () => quorate.announceLink({ ...rules, setting: {} } as never),
      () => quorate.announceLink(rules, { timeoutMs: 1 } as never),
      () => quorate.runLink({ ...request, shows: "data" } as never),
      () => quorate.runLink({ ...request, program: "draw" } as never),
      () => quorate.runLink(request, { confirmPlans() {} } as never),
      () => runLink(quorate.client, { ...terms, options: { ...terms.options, seat: 5 } } as never),
    ])
      await assert.rejects(call, { code: "INVALID_OPTIONS" });
    assert.deepEqual([await countSent(quorate), await countJobs(quorate)], [sent, 0]);

    const again = await quorate.announceLink({ ...rules, name: "JURY" });
    assert.match(again.warnings.join(), /another link with this name/);
  });

  it("shows no data that its caller wants hidden, even after a declined call that would have", async (t) => {
    const quorate = await open(t);
    const count = withTable((await quorate.announceLink({ ...COUNT, name: "Senate" })).url, BALLOTS);
    await assert.rejects(quorate.runLink({ ...count, shows: "program" }), { code: "LINK_RULES_DIFFER" });

    const sums = withTable(
      (await quorate.announceLink({ program: "totals", name: "Gifts" })).url,
      "group,amount\nA,1\n",
    );
    await assert.rejects(quorate.runLink({ ...sums, shows: "everything" }, { confirm: () => false }), {
      code: "RUN_DECLINED",
    });

    const { jobId, warnings } = await quorate.runLink(sums);
    assert.match(warnings.join(), /the data is hidden/);
    assert.deepEqual(await read(sums.link), [{ jobId, caveats: ["dataHidden"] }]);
  });

  it("warns before payment if a provider isn't a founder", async (t) => {
    const { client } = await open(t);
    const { file } = await announceLink(client, { ...COUNT, name: "Panel" });
    const options = { token: market.chain.token, priceCeiling: 1_000_000n, spares: 0 };

    const roster = { foundingProviders: market.network.foundingProviders?.slice(0, 1) };
    const { warnings } = await runLink({ ...client, roster }, { link: file, data: BALLOTS, options });
    assert.match(warnings.join(), /didn't found this market/);
  });

  it("warns of a certificate without evidence, on a link and by itself", async (t) => {
    const node = await startLimitedNode({}, async (method, params) => {
      const answer = await market.chain.public.request({ method, params } as never);
      // A chain whose blocks have another format.
      return method === "eth_getBlockByNumber" && answer ? { ...Object(answer), receiptsRoot: testHash(1) } : answer;
    });
    t.after(() => node.close());

    const warnings: string[] = [];
    const quorate = await connect({
      network: { ...market.network, rpc: [node.url], agreement: 1 },
      wallet: privateKeyToAccount(market.privateKey),
      home: await temporaryFolder(t),
      onWarning: (warning) => void warnings.push(warning),
    });
    const { url } = await quorate.announceLink({ ...COUNT, name: "Assembly" });
    const { jobId } = await quorate.runLink(withTable(url, BALLOTS));

    assert.equal((await quorate.certify(jobId)).evidence, undefined);
    assert.equal(warnings.filter((warning) => warning.includes("no evidence")).length, 2);
  });

  it("warns of an amber draw before its lock, and draws once the list follows the advice", async (t) => {
    const quorate = await open(t);
    const { url } = await quorate.announceLink({ program: "draw", name: "May raffle", settings: { winners: "1" } });
    const sent = await countSent(quorate);

    const plans: LinkPlan[] = [];
    const confirmPlan = (plan: LinkPlan): boolean => plans.push(plan) > 1;
    await assert.rejects(quorate.runLink(withTable(url, EXPORT), { confirmPlan }), { code: "USAGE_PROGRAM" });
    const mapped = { ...withTable(url, EXPORT), table: { mapping: MAPPING } };
    await assert.rejects(quorate.runLink(mapped, { confirmPlan }), { code: "RUN_DECLINED" });
    assert.match(plans[0]?.warnings.join() ?? "", /Readers will be warned that .* only these headings: name\./);
    assert.deepEqual([plans[0]?.next, await countSent(quorate)], ["lock", sent]);

    passTime(t);
    const request = withTable(url, "name\nAda\nBo\n");
    const { jobId } = await quorate.runLink(request, { confirmPlan });
    assert.doesNotMatch(plans[1]?.warnings.join() ?? "", /table/);
    assert.deepEqual([(await quorate.runLink(request)).jobId, plans.length, await countJobs(quorate)], [jobId, 2, 1]);
  });

  it("runs a count and a form's draw with a client of one's own, and shows no unused column", async (t) => {
    const quorate = await open(t);
    const { client } = quorate;
    const options = { token: market.chain.token, priceCeiling: 1_000_000n, spares: 0 };

    const count = await announceLink(client, { ...COUNT, name: "Committee" });
    const { jobId } = await runLink(client, { link: count.file, data: BALLOTS, options });
    assert.deepEqual(await read(count.url), [{ jobId, caveats: [] }]);

    passTime(t);
    const rules = { program: "draw", name: "June raffle", settings: { winners: "1" }, mapping: MAPPING };
    const draw = await announceLink(client, rules);
    const { text, warnings, job } = await runLink(client, { link: draw.url, data: EXPORT, options });
    assert.match(text, /Ada|Bo/);
    assert.doesNotMatch(warnings.join(), /table|didn't found|no evidence/);

    const { files } = await client.requester.fetchPackage(job?.jobId ?? assert.fail());
    assert.equal(new TextDecoder().decode(files.get("table.csv")), "name\nAda\nBo\n");
  });
});
