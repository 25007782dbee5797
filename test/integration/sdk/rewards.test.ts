// From a list to the last claim, as docs/integrate/rewards.md tells it, with the contract of contracts/examples.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { testTokenAbi } from "@quorate/abi";
import { cidOfRawHash, type Hex, openingOf, termsOf, type Vote, ZERO_HASH } from "@quorate/core/internal";
import { findProgram, rewardOf } from "@quorate/programs";
import { newestEngine, runPackage } from "@quorate/sandbox/internal";
import { checkRewardJob, previewRewardClaim, publishRewardLink } from "@quorate/sdk";
import { revealJob } from "@quorate/sdk/internal/actions";
import {
  claimReward,
  findReward,
  isPaidResult,
  openLink,
  openRewardLink,
  parseLink,
  parseLinkFile,
  planRewardClaim,
} from "@quorate/sdk/internal/links";
import { type ChosenOffer, makePackage, type PreparedPackage } from "@quorate/sdk/internal/steps";
import type { JobClient } from "@quorate/sdk/jobs";
import { encodeLinkBlock, parseLinkBlock } from "@quorate/wire/internal";
import { type Abi, type Address, bytesToHex, getAddress, hexToBytes, sha256 } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { getRecordKey, sendRecord } from "../../../packages/sdk/src/chain/result-registry.ts";
import { getListName } from "../../../packages/sdk/src/links/reward-link.ts";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { seal } from "../../../packages/sdk/src/verify/parse/seal.ts";
import { type Chain, collect, jobOptions, requesterOf, startChain } from "./fixture.ts";
import { getPlace, placed, type ScriptedProvider, scriptedProviders } from "./scripted-provider.ts";

/** Accounts of the chain. The providers have 2 to 7. */
const [SPONSOR, OBJECTOR, ANYBODY] = [8, 9, 10];
const ARTIFACT = "../../../artifacts/contracts/examples/RewardDistributor.sol/RewardDistributor.json";
const { abi, bytecode } = JSON.parse(readFileSync(new URL(ARTIFACT, import.meta.url), "utf8")) as Record<
  "abi" | "bytecode",
  never
>;
/** The contract as release 01d8f3d9 deployed it. */
const released = readFileSync(new URL("reward-distributor-01d8f3d9.hex", import.meta.url), "utf8").trim() as Hex;
const OBJECTION_TIME = 60;
const BOND = 5_000_000n;

let chain: Chain;
let relays: ReturnType<typeof memoryRelays>;
let providers: readonly ScriptedProvider[];
let distributor: Address;
let people: readonly Address[];
/** What account 1 has requested, as in its key store. */
const jobs: { readonly request: unknown }[] = [];

before(async () => {
  chain = await startChain();
  relays = memoryRelays(chain.domain);
  providers = await scriptedProviders(chain, relays, [2, 3, 4, 5, 6, 7]);
  await chain.mint(chain.account(1).address, 1_000_000_000n);
});
after(() => chain?.stop());

/** Starts a test with a distributor that holds 200 tokens, and four people who have none. */
async function deploy(code: Hex): Promise<void> {
  const rules = {
    market: chain.domain.market,
    token: chain.token,
    sponsor: chain.account(SPONSOR).address,
    quorum: 2,
    objectionTime: OBJECTION_TIME,
    decisionTime: 3_600,
    claimTime: 31_536_000,
    bond: BOND,
  };
  const { wallet } = chain.client(SPONSOR);
  const hash = await wallet?.deployContract({
    abi,
    bytecode: code,
    args: [rules, providers.map(({ address }) => address)],
    account: chain.account(SPONSOR),
    chain: wallet.chain,
  });
  const { contractAddress } = await chain.public.waitForTransactionReceipt({ hash: hash as Hex });
  distributor = contractAddress as Address;
  people = Array.from({ length: 4 }, () => privateKeyToAddress(generatePrivateKey()));
  await chain.mint(distributor, 200_000_000n);
}

/** Sends a call to a contract, and waits until it is mined. */
async function call(from: number, functionName: string, args: readonly unknown[] = [], to?: Address): Promise<void> {
  const { wallet } = chain.client(from);
  const account = chain.account(from);
  const contract: { address: Address; abi: Abi } =
    to === undefined ? { address: distributor, abi } : { address: to, abi: testTokenAbi };
  const sent = { ...contract, functionName, args, account };
  await chain.public.simulateContract(sent);
  const hash = await wallet?.writeContract({ ...sent, chain: wallet.chain });
  await chain.public.waitForTransactionReceipt({ hash: hash as Hex });
}

/** The program with a list, and with the previous list if there is one to compare with. */
async function buildPackage(program: string, list: string, previous?: string): Promise<PreparedPackage> {
  const source = await findProgram(program)?.source();
  assert.ok(source !== undefined);
  const engine = newestEngine("quickjs");
  const limits = { fuel: 10_000_000_000, memoryBytes: 2 ** 28, outputBytes: 2 ** 20, wallTimeMs: 60_000 };
  const args = ["decimals=6", ...(previous === undefined ? [] : ["previous=previous.csv"])];
  const manifest = { version: 1, engine, program: "reward-root.js", args, env: {}, limits } as const;
  const files = { "reward-root.js": source, "rewards.csv": list, ...(previous && { "previous.csv": previous }) };
  return makePackage({ manifest, files });
}

/**
 * A job that three providers compute, registered while it is open. `forge`: what they all say in place of the result.
 */
async function compute(
  prepared: PreparedPackage,
  panel: readonly ScriptedProvider[],
  forge?: (result: Uint8Array) => Uint8Array,
): Promise<{ readonly jobId: Hex; readonly packageKey: Hex; readonly result: Hex }> {
  const requester = requesterOf(
    chain,
    relays,
    panel.map(({ address }) => address),
  );
  const { jobId, request } = await requester.requestJob({ prepared, wishes: jobOptions(chain) });
  jobs.push({ request });
  for (const provider of panel) await provider.offer({ jobId, request });
  const selection = await requester.selectOffers(jobId, await collect(requester, jobId, panel.length));
  await checkRewardJob(chain.client(1), { distributor, request, selection });
  await requester.openJob(jobId, selection);
  const { record } = await requester.resume(jobId);
  assert.ok(record.selection);
  const terms = termsOf(request, record.selection.spares, record.selection.offers);
  await call(ANYBODY, "register", [request, terms]);

  const run = await runPackage(prepared.package);
  assert.equal(run.kind, "ok");
  const result = forge?.(run.output) ?? run.output;
  const votes: [number, Vote][] = [];
  for (const provider of panel) {
    const place = getPlace(record, provider.address);
    const vote = provider.vote(jobId, hexToBytes(record.packageKey), result);
    await provider.commit(terms, place, vote);
    votes.push([place, vote]);
  }
  const openings = votes.map(([place, vote]) => openingOf(place, vote));
  await revealJob(chain.client(ANYBODY), { jobId, terms, commitments: placed(votes, chain), openings });
  return { jobId, packageKey: record.packageKey, result: bytesToHex(result) };
}

const makeList = (amounts: readonly number[]): string =>
  `account,amount\n${amounts.map((amount, index) => `${people[index]},${amount}`).join("\n")}\n`;

async function preview(list: string, person: Address | undefined) {
  const reward = await rewardOf(list, person as Address, ["decimals=6"]);
  const { token, ...rest } = await previewRewardClaim(chain.client(1), { distributor, reward });
  assert.equal(token.toLowerCase(), chain.token.toLowerCase());
  return rest;
}

/** Has a list computed and proposed. */
async function propose(prepared: PreparedPackage): Promise<Hex> {
  await call(SPONSOR, "agreeOn", [prepared.contentHash]);
  const { jobId, packageKey, result } = await compute(prepared, providers.slice(0, 3));
  await call(ANYBODY, "propose", [jobId, packageKey, result]);
  return jobId;
}

async function conclude(): Promise<void> {
  await chain.advance(OBJECTION_TIME);
  await call(ANYBODY, "conclude");
}

async function objectTo(jobId: Hex): Promise<void> {
  await chain.mint(chain.account(OBJECTOR).address, BOND);
  await call(OBJECTOR, "approve", [distributor, BOND], chain.token);
  await call(OBJECTOR, "object", [jobId]);
}

async function claimAll(list: string): Promise<readonly bigint[]> {
  const balances: bigint[] = [];
  for (const person of people) {
    const { amount, proof } = await rewardOf(list, person, ["decimals=6"]);
    if ((await preview(list, person)).status === "payable") await call(ANYBODY, "claim", [person, amount, proof]);
    balances.push(await chain.balanceOf(person));
  }
  return balances;
}

const units = (...amounts: readonly number[]): readonly bigint[] => amounts.map((amount) => BigInt(amount * 1e6));

test("people claim what three providers compute from a list, month after month", async () => {
  await deploy(bytecode);
  const march = makeList([12.5, 30, 7]);
  await propose(await buildPackage("reward-root", march));
  await conclude();
  assert.deepEqual(await claimAll(march), units(12.5, 30, 7, 0));

  // In April the first three agree on a lie: everything is for one of them. Others compute the same package again.
  const april = makeList([20, 30, 8, 50]);
  const next = await buildPackage("reward-root", april, march);
  await call(SPONSOR, "agreeOn", [next.contentHash]);
  const forged = await runPackage((await buildPackage("reward-root", makeList([0, 0, 0, 200]))).package);
  assert.equal(forged.kind, "ok");
  const lying = await compute(next, providers.slice(0, 3), () => forged.output);
  await call(ANYBODY, "propose", [lying.jobId, lying.packageKey, lying.result]);
  await objectTo(lying.jobId);
  // Anybody has the key by now, from the event, and so the package.
  const again = makePackage({ ...next.package, packageKey: hexToBytes(lying.packageKey) });
  const second = await compute(again, providers.slice(3));
  await call(ANYBODY, "decide", [second.jobId, second.packageKey, second.result]);
  await call(OBJECTOR, "withdrawBond");
  assert.equal(await chain.balanceOf(chain.account(OBJECTOR).address), BOND);

  await call(ANYBODY, "propose", [second.jobId, second.packageKey, second.result]);
  await conclude();
  assert.deepEqual(await claimAll(april), units(20, 30, 8, 50));
  await call(SPONSOR, "takeBack");
  assert.equal(await chain.balanceOf(distributor), 0n);
});

for (const [name, code, status, payable] of [
  ["a new distributor pays part", bytecode, "payable", 30_000_000n],
  ["a released distributor pays nothing", released, "total-exceeded", 0n],
] as const) {
  test(`after a swapped list ${name}, as the preview says, and the next list pays the rest`, async () => {
    await deploy(code);
    const [swapped, corrected, restored] = [makeList([70, 30]), makeList([30, 70]), makeList([70, 70])];
    await propose(await buildPackage("reward-root", swapped));
    await conclude();
    const refused = await runPackage((await buildPackage("reward-root", corrected, swapped)).package);
    assert.notEqual(refused.kind, "ok", "compared with the previous list, the correction is refused");

    await propose(await buildPackage("reward-root", corrected));
    const nothing = { claimed: 0n, payable: 0n, unpaid: 70_000_000n };
    assert.deepEqual(await preview(corrected, people[1]), { ...nothing, status: "proposed" });
    const { amount, proof } = await rewardOf(swapped, people[0] as Address, ["decimals=6"]);
    await call(ANYBODY, "claim", [people[0], amount, proof]);
    await conclude();
    assert.equal((await preview(swapped, people[1])).status, "other-list");
    assert.equal((await preview(corrected, people[0])).status, "claimed");
    const unpaid = 70_000_000n - payable;
    assert.deepEqual(await preview(corrected, people[1]), { status, claimed: 0n, payable, unpaid });
    assert.deepEqual(await claimAll(corrected), [70_000_000n, payable, 0n, 0n]);
    const exceeded = { status: "total-exceeded", claimed: payable, payable: 0n, unpaid };
    assert.deepEqual(await preview(corrected, people[1]), exceeded);

    await propose(await buildPackage("reward-root", restored, corrected));
    await conclude();
    assert.deepEqual(await claimAll(restored), units(70, 70, 0, 0));
  });
}

test("a released distributor answers an objection to version 1.0 with that version, and goes on with 1.1", async () => {
  await deploy(released);
  const march = makeList([12.5, 30]);
  const agreed = await buildPackage("reward-root@1.0", march);
  await objectTo(await propose(agreed));

  // A copy for each request: the SDK replaces a key that it has used before.
  const withAgreedKey = (prepared: PreparedPackage): PreparedPackage =>
    makePackage({ ...prepared.package, packageKey: Uint8Array.from(agreed.packageKey) });
  const newest = withAgreedKey(await buildPackage("reward-root", march));
  const funds = await chain.balanceOf(chain.account(1).address);
  const code = "REWARD_JOB_REFUSED";
  await assert.rejects(compute(newest, providers.slice(3)), { code, message: /same program version/ });
  await assert.rejects(compute(withAgreedKey(agreed), providers.slice(2, 5)), {
    code,
    message: /the job\. 0x\w+ was on the panel of the disputed job/,
  });
  assert.equal(await chain.balanceOf(chain.account(1).address), funds, "nothing was paid");

  const second = await compute(withAgreedKey(agreed), providers.slice(3));
  await call(ANYBODY, "decide", [second.jobId, second.packageKey, second.result]);
  await conclude();
  assert.deepEqual(await claimAll(march), units(12.5, 30, 0, 0));
  const april = makeList([20, 30, 8]);
  await propose(await buildPackage("reward-root@1.1", april, march));
  await conclude();
  assert.deepEqual(await claimAll(april), units(20, 30, 8, 0));
});

test("a job that the distributor would refuse is refused before it's paid for, with every reason", async () => {
  await deploy(bytecode);
  const stranger = people[0] as Address;
  const choose = (role: ChosenOffer["role"], provider: Address) => ({ role, offer: { provider } }) as ChosenOffer;
  const seats = providers.slice(0, 3).map(({ address }) => choose("seat", address));
  // A shadow has no vote, so it may be anybody.
  const chosen = [...seats, choose("spare", stranger), choose("shadow", people[1] as Address)];
  const job = { request: { contentHash: ZERO_HASH, quorum: 1 }, selection: { chosen } };
  const reasons = [
    `It takes results from another market, ${getAddress(chain.domain.market)}.`,
    "The sponsor hasn't agreed on a list. Have them call agreeOn first.",
    "It needs a quorum of at least 2, not 1.",
    "It allows 3 seats and spares together, not 4, so that others can answer an objection. Order fewer.",
    `${stranger} isn't one of its providers. Choose another.`,
  ];
  await assert.rejects(checkRewardJob({ ...chain.client(1), market: stranger }, { distributor, ...job }), {
    code: "REWARD_JOB_REFUSED",
    message: `The reward distributor wouldn't take this job's result, so don't open the job. ${reasons.join(" ")}`,
  });
});

/** A machine that publishes links. By default it's account 1, with servers that have nothing. */
function createPublisher(changes: Partial<JobClient> = {}, stored: typeof jobs = []): JobClient {
  const requester = { listJobs: async () => stored };
  return { client: chain.client(1), relays: memoryRelays(chain.domain), requester, ...changes } as JobClient;
}

const publish = (client: JobClient, file?: string, text?: string) =>
  publishRewardLink(client, {
    distributor,
    app: "https://app.test/",
    file,
    list: text === undefined ? undefined : { text, decimals: 6 },
  });

const countSent = (): Promise<number> => chain.public.getTransactionCount(chain.account(1));

/** The texts of the active and the proposed list, as a member gets them. */
async function readLists(client: JobClient, url: string): Promise<readonly unknown[]> {
  const { active, proposed } = await openRewardLink(client, parseLink(url));
  return [active, proposed].map((each) => (each?.state === "found" ? each.list.text : each?.state));
}

test("one link has each month's list, which is recorded once and counts as a paid result", async () => {
  await deploy(released);
  const [first, second] = [makeList([1, 2]), makeList([3, 4, 5])];
  const client = createPublisher({ secret: new Uint8Array(32).fill(7) }, jobs);
  await propose(await buildPackage("reward-root", first));

  const { url, file, isListed } = await publish(client, undefined, first);
  assert.deepEqual([isListed, await readLists(client, url)], [true, [undefined, first]]);
  assert.ok(await isPaidResult(chain.public, [chain.domain], parseLinkFile(file).blocks?.[1] as Uint8Array));
  await assert.rejects(openLink(client, parseLink(url)), { message: /for claiming rewards from the contract 0x/ });

  const sent = await countSent();
  const withoutJobs = createPublisher({ relays: client.relays });
  assert.equal((await publish(withoutJobs, file, first)).file, file);
  assert.equal((await publish(client, undefined, first)).file, file, "killed before the file was saved");
  assert.equal(await countSent(), sent);

  await conclude();
  await propose(await buildPackage("reward-root", second));
  assert.deepEqual(await readLists(client, url), [first, "missing"]);

  const stranger = createPublisher({ client: chain.client(ANYBODY), relays: client.relays });
  assert.equal((await publish(stranger, file, second)).isListed, false);
  const next = await publish(client, file, second);
  assert.deepEqual([next.url, await readLists(client, url)], [url, [first, second]]);

  const elsewhere = createPublisher({ client: chain.client(ANYBODY) });
  assert.equal((await publish(elsewhere, next.file, second)).isListed, true);
  assert.deepEqual(await readLists(elsewhere, url), [first, second], "anyone with the file puts it back");
});

test("readers skip a list with another root, and a lost list is made or recorded again", async () => {
  await deploy(bytecode);
  const list = makeList([1, 2]);
  await propose(await buildPackage("reward-root", list));
  const client = createPublisher();
  const { url, file } = await publish(client);
  const link = parseLink(url);

  // The publisher records a list that pays more, under the name of the proposed root.
  const other = await publish(client, file, makeList([100, 2]));
  const { sealed: _, ...header } = parseLinkBlock(parseLinkFile(other.file).blocks?.[1] as Uint8Array) ?? assert.fail();
  const forged = encodeLinkBlock(header, (await seal({ text: makeList([100, 2]), decimals: 6 }, link.key)) as never);
  const { root } = await rewardOf(list, distributor, ["decimals=6"]);
  await client.relays.putBlock(cidOfRawHash(sha256(forged)), forged);
  await sendRecord(client.client, getRecordKey(getListName(link, root), 0), sha256(forged), {});
  assert.deepEqual(await readLists(client, url), [undefined, "missing"]);

  await publish(client, file, list);
  const sent = await countSent();
  for (const [stored, added] of [[[], 0] as const, [jobs, 1] as const]) {
    const fresh = createPublisher({}, [...stored]);
    await publish(fresh, file, list);
    assert.deepEqual([await readLists(fresh, url), await countSent()], [[undefined, list], sent + added]);
  }
});

test("a link is refused for another distributor, another market, or a contract that is no distributor", async () => {
  await deploy(bytecode);
  const client = createPublisher();
  const { file } = await publish(client);

  const otherMarket = createPublisher({ client: { ...chain.client(1), market: chain.token } });
  await assert.rejects(publish(otherMarket, file), { code: "LINK_INVALID", message: /you're on another one/ });
  await assert.rejects(publish(otherMarket), { code: "REWARD_DISTRIBUTOR_MISSING", message: /another market/ });

  await deploy(bytecode);
  await assert.rejects(publish(client, file), { code: "LINK_INVALID", message: /is for the distributor/ });
  distributor = chain.token;
  await assert.rejects(publish(client), { code: "REWARD_DISTRIBUTOR_MISSING" });
});

test("a claim concludes a due proposal that is on the link, unless another member has", async () => {
  await deploy(bytecode);
  const publisher = createPublisher();
  const member = chain.client(ANYBODY);
  const first = makeList([1, 2]);
  const { url } = await publish(publisher, undefined, first);

  const plan = async (person: number) => {
    const opened = await openRewardLink(publisher, parseLink(url));
    const [active, proposed] = await Promise.all(
      [opened.active, opened.proposed].map((each) =>
        each?.state === "found" ? findReward(each.list, people[person]) : undefined,
      ),
    );
    const planned = await planRewardClaim(member, opened, { active, proposed });
    return planned && { ...planned, distributor, token: chain.token };
  };

  await propose(await buildPackage("reward-root", first));
  assert.equal(await plan(1), undefined, "too early");
  await chain.advance(OBJECTION_TIME);
  assert.equal(await plan(3), undefined, "not in the list");
  const stale = (await plan(0)) ?? assert.fail();
  assert.equal(await claimReward(member, (await plan(1)) ?? assert.fail()), 2_000_000n);
  assert.equal(await claimReward(member, stale), 1_000_000n, "its list was concluded by another");
});
