// A lender, an applicant and a payroll provider, each with their own state folder, follow docs/use/queries.md using
// only the CLI.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import {
  poseidon2Artifact,
  queryMarketArtifact,
  scorecardVerifierArtifact,
  sealedAnswerVerifierArtifact,
} from "@quorate/abi/artifacts";
import type { Hex } from "@quorate/core/internal";
import { getAccount } from "@quorate/sdk/actions";
import { getAgentReserve, getAuthorization, readDataset } from "@quorate/sdk/internal/actions";
import { createKeystore } from "@quorate/service/internal";
import { until } from "@quorate/testkit";
import { createDomainClient } from "@quorate/wire/internal";
import { type Abi, type Address, parseEther } from "viem";
import { generatePrivateKey } from "viem/accounts";
import { startCertifiedIssuer } from "../../../packages/domain/src/testing/certified-issuer.ts";
import { type Chain, startChain } from "../../integration/sdk/fixture.ts";
import { step } from "../../support/fixtures.ts";
import { createSafe } from "../../support/safe.ts";
import { fails, notGreen, ok, quorate, startCommand } from "../cli/quorate.ts";
import { assertMonitored } from "../support/monitoring.ts";

const HEX32 = /^0x[0-9a-f]{64}$/;
/** Base units of the token, 6 decimals. */
const PRICE = 2_500_000n;
const ID_DOCUMENT = ["--name", "Ada Sample", "--birth-date", "1990-05-17", "--document", "X-123 456"];
/** The same document as another data provider spells it. */
const SAME_ID_DOCUMENT = ["--name", "SAMPLE, Ada", "--birth-date", "17.05.1990", "--document", "x123456"];

const definition = {
  version: 1,
  name: "Payroll of Harbor Works",
  history: false,
  attributes: [
    {
      name: "annual income",
      unit: "EUR",
      scale: 2,
      signed: false,
      description: "gross income of the last twelve months",
    },
  ],
  scorecards: [],
};
const mapping = {
  version: 1,
  subject: { column: "employee" },
  records: [
    {
      attribute: "annual income",
      value: { column: "income" },
      validFrom: { column: "from" },
      validUntil: { column: "until" },
      budget: 7,
    },
  ],
};
const day = (offset: number): string => new Date(Date.now() + offset * 86_400_000).toISOString().slice(0, 10);

const folder = mkdtempSync(join(tmpdir(), "quorate queries "));
const files = join(folder, "my files");
const file = (name: string): string => join(files, name);
type Person = { readonly home: string; readonly env: { readonly QUORATE_PASSPHRASE: string }; address: Address };
const person = (name: string): Person => ({
  home: join(folder, name),
  env: { QUORATE_PASSPHRASE: `passphrase of ${name}` },
  address: "0x",
});
const [provider, lender, applicant] = [person("provider"), person("lender"), person("applicant")];
const lenderKey = generatePrivateKey();
let chain: Chain;
let market: Address;
let verifiers: { readonly sealedAnswer: Address; readonly scorecard: Address };

before(async () => {
  mkdirSync(files);
  symlinkSync(fileURLToPath(new URL("../../../node_modules", import.meta.url)), file("node_modules"));
  chain = await startChain();
  const deploy = async (artifact: { abi: unknown; bytecode: Hex }, args: readonly unknown[]): Promise<Address> => {
    const wallet = chain.client(0).wallet;
    const hash = await wallet?.deployContract({
      abi: artifact.abi as Abi,
      bytecode: artifact.bytecode,
      args,
      account: chain.account(0),
      chain: wallet.chain ?? null,
    });
    const receipt = await chain.public.waitForTransactionReceipt({ hash: hash as Hex });
    return receipt.contractAddress as Address;
  };
  const poseidon = await deploy(poseidon2Artifact, []);
  market = await deploy(queryMarketArtifact, [5, 604_800, poseidon]);
  verifiers = {
    sealedAnswer: await deploy(sealedAnswerVerifierArtifact, []),
    scorecard: await deploy(scorecardVerifierArtifact, []),
  };
  for (const who of [provider, lender, applicant]) {
    // Keys like those of `quorate account new`, but cheaper to unlock.
    const { address } = await createKeystore(join(who.home, "keys"), {
      passphrase: who.env.QUORATE_PASSPHRASE,
      name: "mine.json",
      scrypt: { N: 1_024 },
      ...(who === lender ? { privateKey: lenderKey } : {}),
    });
    who.address = address;
    await chain.test.setBalance({ address, value: parseEther("10") });
    if (who !== applicant) await chain.mint(address, 100_000_000n);
    writeFileSync(
      join(who.home, "config.json"),
      JSON.stringify({
        version: 1,
        network: "local",
        account: "mine",
        networks: {
          local: {
            chainId: 31_337,
            rpc: [chain.rpcUrl],
            market: chain.domain.market,
            queryMarket: market,
            token: chain.token,
            // `connect` wants a relay, but questions never call it.
            relays: [chain.rpcUrl],
            confirmations: 1,
          },
        },
      }),
    );
  }
  // The chain mines continuously, because actions wait for confirmations.
  await chain.test.setIntervalMining({ interval: 1 });
  writeFileSync(file("payroll.json"), JSON.stringify(definition));
  writeFileSync(file("columns.jsonc"), `// which column is what\n${JSON.stringify(mapping)}\n`);
  writeFileSync(
    file("payroll.csv"),
    `employee,income,from,until\nE-1,102345.50,${day(-30)},${day(300)}\nE-2,48000,${day(-30)},${day(300)}\n`,
  );
});

after(async () => {
  await chain?.stop();
  rmSync(folder, { recursive: true, force: true });
});

function importPayroll(): string[] {
  return ["data-provider", "import", file("payroll.csv"), "--mapping", file("columns.jsonc"), "--as-of", day(0)];
}

/** A user's tokens: the wallet plus the free balance in the query market. */
async function getTotalFunds({ address: account }: Person): Promise<bigint> {
  const reader = { public: chain.public, chainId: 31_337, market };
  return (await chain.balanceOf(account)) + (await getAccount(reader, { token: chain.token, account })).free;
}

/** Prepares a query as the lender. */
function prepare(
  url: string,
  threshold: string,
  request: string,
  papers = ID_DOCUMENT,
): Promise<Record<string, unknown>> {
  const statement = ["--attribute", "annual income", "--at-least", threshold];
  const rest = ["--asker-name", "Harbor Mortgage", "--out", file(request)];
  return ok(["query", "ask", "--url", url, "--subject", file("card.json"), ...statement, ...papers, ...rest], lender);
}

/** Runs an example of the guide as the lender, and returns what it prints. */
async function runExample(name: string, url: string, wallet: "viem" | "ethers", ...args: string[]): Promise<string> {
  const guide = readFileSync(new URL("../../../docs/integrate/sdk-steps.md", import.meta.url), "utf8");
  const block = guide.split(`<!-- example: ${name} -->\n`)[1]?.match(/^```js\n([\s\S]*?)\n```$/m)?.[1];
  assert.ok(block, `the guide has an example ${name}`);
  // In a checkout, the libraries of the package `quorate` are separate packages.
  const source = block.replaceAll('from "quorate/', 'from "@quorate/');
  const withEthers = source
    .replace('{ privateKeyToAccount } from "viem/accounts"', '{ Wallet } from "ethers"')
    .replace("privateKeyToAccount(", "new Wallet(");
  const script = `${randomUUID()}-${name}`;
  writeFileSync(file(script), wallet === "viem" ? source : withEthers);
  const env = { ...process.env, QUORATE_HOME: lender.home, PRIVATE_KEY: lenderKey, PROVIDER_URL: url };
  return (await promisify(execFile)(process.execPath, [script, ...args], { cwd: files, env })).stdout.trim();
}

test("a new data provider without any money agrees first, and is then set up by one command", async (t) => {
  const fresh = { ...provider, home: join(folder, "fresh provider") };
  for (const name of ["mine.json", "domain-agent.json", "next.json"])
    await createKeystore(join(fresh.home, "keys"), {
      passphrase: fresh.env.QUORATE_PASSPHRASE,
      name,
      scrypt: { N: 1_024 },
    });
  writeFileSync(join(fresh.home, "config.json"), readFileSync(join(lender.home, "config.json")));
  const verifier = ["--verifier", `sealed-answer=${verifiers.sealedAnswer}`, `scorecard=${verifiers.scorecard}`];
  const setup = ["data-provider", "setup", file("payroll.json"), "--name", "Quay Works", ...verifier];
  await fails(setup, { code: "USAGE_CONFIRM", exit: 2 }, fresh);
  const made = await ok(["data-provider", "setup", "--yes"], fresh);
  assert.equal((made.transactions as unknown[]).length, 2, "registered, and the agent authorized");

  await step(t, "a new agent key gets the records, the datasets and the reserve, and the old one nothing", async () => {
    await ok(importPayroll(), fresh);
    writeFileSync(file("pensions.json"), JSON.stringify({ ...definition, name: "Pensions" }));
    const second = await ok(["data-provider", "setup", file("pensions.json"), "--reserve", "2", "--yes"], fresh);
    const agent = (await ok(["data-provider", "setup", "--agent-key", "next", "--yes"], fresh)).agent as Address;

    const reader = { public: chain.public, chainId: 31_337, market };
    const owner = { provider: made.provider as Address, token: chain.token };
    const former = await getAuthorization(reader, { ...owner, agent: made.agent as Address });
    assert.equal(former.maxBondPerSeat, 0n);
    assert.equal(await getAgentReserve(reader, { ...owner, agent }), 2_000_000n);
    for (const { dataset } of [made, second])
      assert.equal((await readDataset(reader, { dataset: dataset as Hex })).publisher, agent);
    await fails(["data-provider", "setup", "--agent-key", "domain-agent"], { code: "USAGE_WRONG_KEY", exit: 2 }, fresh);
  });

  await step(t, "a person is erased once that's confirmed", async () => {
    await fails(["data-provider", "erase", "E-2"], { code: "USAGE_CONFIRM", exit: 2 }, fresh);
    assert.deepEqual((await ok(["data-provider", "erase", "E-2", "--yes"], fresh)).references, ["E-2"]);
  });
});

test("a data provider whose owner is a Safe is set up by one batch file", async () => {
  const fresh = { ...provider, home: join(folder, "safe provider") };
  const key = { passphrase: fresh.env.QUORATE_PASSPHRASE, name: "domain-agent.json", scrypt: { N: 1_024 } };
  await createKeystore(join(fresh.home, "keys"), key);
  writeFileSync(join(fresh.home, "config.json"), readFileSync(join(lender.home, "config.json")));
  const safe = await createSafe(chain.rpcUrl);
  await ok(["account", "connect", "treasury", "--safe", safe.address], fresh);
  const verifier = ["--verifier", `sealed-answer=${verifiers.sealedAnswer}`, `scorecard=${verifiers.scorecard}`];
  const setup = [
    "data-provider",
    "setup",
    file("payroll.json"),
    "--name",
    "Quay Works",
    ...verifier,
    "--account",
    "treasury",
  ];
  await ok([...setup, "--bond", "4", "--safe-file", file("setup.safe.json")], fresh);
  const methods = await safe.execute(file("setup.safe.json"));
  assert.deepEqual(methods, ["approve", "deposit", "transfer", "registerDataset", "authorize"]);
  const again = await ok(["data-provider", "setup"], fresh);
  assert.deepEqual([again.provider, again.transactions, again.safeFile], [safe.address, [], undefined]);

  await ok(["data-provider", "leave", "--yes", "--safe-file", file("leave.safe.json")], fresh);
  assert.deepEqual(await safe.execute(file("leave.safe.json")), ["withdraw", "authorize"]);
});

test("a lender asks a payroll provider about an applicant", async (t) => {
  const { agent, url, dataset } = await step(
    t,
    "a provider makes its state, registers its data set, imports records and gives out a code",
    async () => {
      const verifier = ["--verifier", `sealed-answer=${verifiers.sealedAnswer}`, `scorecard=${verifiers.scorecard}`];
      const init = [
        "data-provider",
        "init",
        file("payroll.json"),
        "--name",
        "Harbor Works",
        "--price",
        "2.5",
        "--bond",
        "4",
      ];
      const made = await ok(
        [...init, ...verifier, "--port", "7511", "--window", "10m", "--identifier", "tax number"],
        provider,
      );
      assert.equal(made.provider, provider.address);
      assert.match(made.dataset as string, HEX32);
      assert.equal((made.transactions as unknown[]).length, 2, "registered, and the agent authorized");
      const setup = [
        "data-provider",
        "setup",
        file("payroll.json"),
        ...verifier,
        "--port",
        "0",
        "--deposit",
        "50",
        "--gas",
        "2",
      ];
      const again = await ok([...setup, "--yes"], provider);
      assert.deepEqual([again.dataset, again.transactions], [made.dataset, []], "what is done is not done again");
      const dataset = made.dataset as Hex;
      const balances = async (): Promise<readonly bigint[]> => {
        const reader = { public: chain.public, chainId: 31_337, market };
        const { free } = await getAccount(reader, { token: chain.token, account: provider.address });
        return [free, await chain.public.getBalance({ address: made.agent as Address })];
      };
      assert.deepEqual(await balances(), [50_000_000n, parseEther("2")]);

      // An operator tunes the settings: nobody in this test wants to wait a minute for a publication.
      const settings = JSON.parse(readFileSync(made.settings as string, "utf8"));
      assert.deepEqual([settings.listen.port, settings.offers[0].window], [0, 600], "said again, a port counts");
      const tuned = { ...settings, publish: { everyS: 0 }, refusalMs: 100 };
      writeFileSync(made.settings as string, JSON.stringify(tuned));

      const report = await ok(importPayroll(), provider);
      assert.deepEqual([report.rows, report.added, report.subjects], [2, 2, 2]);
      await fails(["data-provider", "register", "e1", ...ID_DOCUMENT], { code: "SUBJECT_SIMILAR", exit: 4 }, provider);
      await ok(["data-provider", "codes", file("codes.csv")], provider);
      assert.match(
        readFileSync(file("codes.csv"), "utf8"),
        /^reference,code,valid until\r\n(E-\d,[\w-]{19},.+\r\n){2}$/,
      );
      const { code } = await ok(["data-provider", "register", "E-1", ...ID_DOCUMENT], provider);

      const callback = "https://harbor.example/pay/consent/callback";
      await using issuer = await startCertifiedIssuer({ getCallback: () => callback });
      const connect = ["data-provider", "login", issuer.issuer, "--client-id", "quorate", "--url"];
      await ok([...connect, "https://harbor.example/pay/"], provider);
      await fails([...connect, "https://harbor.example/other/"], { code: "DOMAIN_CONFIG", exit: 2 }, provider);
      const { login, identifier, thresholdsPerAsker } = JSON.parse(readFileSync(made.settings as string, "utf8"));
      assert.deepEqual([login.redirectUri, identifier, thresholdsPerAsker], [callback, "tax number", 3]);

      const agent = startCommand(["data-provider", "start", "--json"], provider);
      t.after(() => agent.child.kill("SIGKILL"));
      await agent.says(/"ready":true.*\n/);
      const url = (JSON.parse(agent.stdout()) as { url: string }).url;
      await assertMonitored((JSON.parse(agent.stdout()) as { healthUrl: string }).healthUrl, "domain");
      assert.equal((await createDomainClient({ url }).info()).maxRecordAgeS, 60 * 86_400);
      const paidBy = () => chain.public.getTransactionCount({ address: provider.address });
      const sent = await paidBy();
      const isAsking = async (price: bigint): Promise<boolean> =>
        (await createDomainClient({ url }).info()).datasets[0]?.offers[0]?.price === price;
      await ok(["data-provider", "setup", "--price", "3", "--coin-rate", "3000", "--yes"], provider);
      await until(() => isAsking(3_000_000n), { timeoutMs: 60_000, what: "the new price" });
      await ok(["data-provider", "setup", "--price", "2.5", "--deposit", "50", "--yes"], provider);
      await until(() => isAsking(PRICE), { timeoutMs: 60_000, what: "the first price" });
      assert.equal(await paidBy(), sent, "set-up works while the agent runs, and what is paid is not paid again");
      const enrol = ["subject", "enroll", code as string, ...ID_DOCUMENT, "--url", url];
      const enrolled = await ok([...enrol, "--provider", provider.address], applicant);
      assert.equal(enrolled.provider, provider.address);
      return { agent, url, dataset };
    },
  );

  await step(t, "the subject sees its record once it is published, and writes its card", async () => {
    await until(async () => (await createDomainClient({ url }).info()).datasets[0]?.root !== undefined, {
      timeoutMs: 60_000,
      what: "the first publication",
    });
    const { records } = (await ok(["subject", "record"], applicant)) as { records: Record<string, unknown>[] };
    const [record, ...others] = records;
    assert.deepEqual(others, []);
    assert.deepEqual(
      [record?.state, record?.values, record?.used, record?.budget],
      ["published", { "annual income": "102\u202f345.5 EUR" }, 0, 7],
    );
    const card = await ok(["subject", "card", "--out", file("card.json")], applicant);
    assert.equal(card.dataset, dataset);
  });

  const first = await step(
    t,
    "a statement that holds is answered true; killed on the way it is paid once",
    async () => {
      const before_ = await getTotalFunds(lender);
      const first = (await prepare(url, "100000", "request.json", SAME_ID_DOCUMENT)).queryId as Hex;
      const request = readFileSync(file("request.json"), "utf8");
      assert.doesNotMatch(request, /"k"/, "the answer key stays with the lender");
      assert.match(
        String((await quorate(["query", "status"], lender)).stdout),
        /prepared .*\n {2}About: SAMPLE, Ada, born 1990-05-17\n {2}Next: .*query ask 0x\w+ --consent/,
      );
      const consent = ["subject", "consent", file("request.json"), "--out", file("consent.json"), "--yes"];
      const unconfirmed = await quorate(consent.slice(0, -1), applicant);
      assert.match(unconfirmed.stderr, /Asked by .*Harbor Mortgage[\s\S]*USAGE_CONFIRM/);
      const given = await ok(consent, applicant);
      assert.equal(given.query, first);
      assert.match((given.words as { learns: string }).learns, /annual income is at least 100\u202f000/);
      assert.match((given.words as { asker: string }).asker, /Harbor Mortgage/);

      const asking = ["query", "ask", first.slice(0, 12), "--consent", file("consent.json"), "--yes"];
      const killed = startCommand(asking, lender);
      await killed.says(/asking: the contract will hold your payment/);
      killed.child.kill("SIGKILL");
      await killed.ended();
      await ok(["query", "ask", first, "--yes"], lender);
      const answered = await ok(["query", "answer", first, "--wait", "60s"], lender);
      assert.deepEqual([answered.stage, answered.answer], ["answered", true]);
      assert.equal(await getTotalFunds(lender), before_ - PRICE);
      return first;
    },
  );

  await step(
    t,
    "its receipt is verified with the chain and without, by whom it should be, about what it should be",
    async () => {
      const words = ["--challenge", "loan 42, 22 November"];
      const made = await ok(["query", "receipt", first, "--out", file("receipt.json"), ...words], lender);
      const verify = ["query", "verify", file("receipt.json")];
      const trusted = ["--provider", provider.address];
      const relying = { home: applicant.home };
      const anchored = await ok(
        [
          ...verify,
          ...trusted,
          "--expect",
          file("request.json"),
          ...SAME_ID_DOCUMENT,
          ...words,
          "--signature",
          String(made.signature),
        ],
        relying,
      );
      assert.deepEqual(
        [anchored.ok, anchored.answer, anchored.anchored, anchored.askerPresent, anchored.transaction],
        [true, true, true, true, "confirmed"],
      );
      const offline = await notGreen([...verify, ...trusted, "--offline"], relying, 7);
      assert.deepEqual([offline.answer, offline.anchored, offline.askerPresent], [true, false, false]);
      assert.match(offline.words as string, /Unanchored/);
      assert.equal(offline.ok, false, "nobody said which statement and person are expected");
    },
  );

  await step(t, "a statement that does not hold is answered false, for the same price", async () => {
    const { queryId } = await prepare(url, "150000", "request-2.json");
    const consent = ["subject", "consent", file("request-2.json"), "--out", file("consent-2.json"), "--yes"];
    const given = await ok(consent, applicant);
    assert.match(
      (given.words as { together: string }).together,
      /100\u202f000/,
      "what was consented to before is remembered",
    );
    await ok(["query", "ask", queryId as string, "--consent", file("consent-2.json"), "--yes"], lender);
    const answered = await ok(["query", "answer", queryId as string, "--wait", "60s"], lender);
    assert.deepEqual([answered.stage, answered.answer, answered.price], ["answered", false, PRICE.toString()]);
  });

  for (const wallet of ["viem", "ethers"] as const) {
    await step(
      t,
      `the guide's two scripts get a verified answer with ${wallet}, and pay once if run twice at once`,
      async () => {
        const wealth = await getTotalFunds(lender);
        const queryId = await runExample("ask.mjs", url, wallet);
        await ok(["subject", "consent", file("request.json"), "--out", file("consent.json"), "--yes"], applicant);
        const answers = await Promise.all([0, 1].map(() => runExample("answer.mjs", url, wallet, queryId)));
        assert.deepEqual(answers, ["true", "true"]);
        assert.equal(await getTotalFunds(lender), wealth - PRICE);
      },
    );
  }

  await step(
    t,
    "a borrowed record is not consented to, and the consent to something else in its place is refused for nothing",
    async () => {
      const borrowed = ["--name", "Bo Other", "--birth-date", "1991-01-01", "--document", "Y-9"];
      const { queryId } = await prepare(url, "100000", "borrowed.json", borrowed);
      const refused = ["subject", "consent", file("borrowed.json"), "--yes"];
      await fails(refused, { code: "CONSENT_REFUSED_PERSON", exit: 4 }, applicant);

      const consent = JSON.parse(readFileSync(file("consent-2.json"), "utf8"));
      writeFileSync(file("consent-3.json"), JSON.stringify({ ...consent, query: queryId }));
      const before_ = await getTotalFunds(lender);
      const passedOff = ["query", "ask", queryId as string, "--consent", file("consent-3.json"), "--yes"];
      const { message } = await fails(passedOff, { code: "CANNOT_ANSWER", exit: 4 }, lender);
      assert.match(message, /You haven't paid/);
      assert.equal(await getTotalFunds(lender), before_);
      const { queries } = (await ok(["query", "status"], lender)) as { queries: { stage: string }[] };
      assert.deepEqual(
        queries.map(({ stage }) => stage),
        ["answered", "answered", "answered", "answered", "refused"],
        "the scripts' two queries are listed too",
      );
    },
  );

  await step(t, "a new key replaces the account's, and its recovery key works in another folder", async () => {
    const { subjectKey: oldKey } = await ok(["subject", "key", provider.address], applicant);
    const enroll = ["subject", "enroll", "--new-key", ...ID_DOCUMENT];
    assert.match((await quorate([...enroll, "0000-0000-0000-0000"], applicant)).stderr, /CANNOT_ANSWER/);
    assert.deepEqual((await ok(["subject", "key", provider.address], applicant)).subjectKey, oldKey);

    // A copy of the folder gets the reply, so this one has lost it.
    const first = await ok(["data-provider", "register", "E-1"], provider);
    const copy = { ...applicant, home: file("applicant-copy") };
    cpSync(applicant.home, copy.home, { recursive: true });
    const { recoveryKey: firstKey } = await ok([...enroll, first.code as string], copy);
    assert.match((await quorate(["subject", "audit"], applicant)).stderr, /took your new recovery key/);

    const { code } = await ok(["data-provider", "register", "E-1"], provider);
    const { recoveryKey, subjectId } = await ok([...enroll, code as string], applicant);
    await ok(["subject", "recover"], { ...applicant, stdin: `${recoveryKey}\n` });
    const { current, earlier } = await ok(["subject", "recovery-keys"], applicant);
    assert.deepEqual([current, earlier], [recoveryKey, [firstKey]]);

    const elsewhere = { ...lender, stdin: `${recoveryKey}\n` };
    const recovered = await ok(["subject", "recover", "--provider", provider.address, "--url", url], elsewhere);
    assert.equal(recovered.subjectId, subjectId);

    const isPublished = async (): Promise<boolean> => {
      const { records } = (await ok(["subject", "record"], applicant)) as { records: { state: string }[] };
      return records[0]?.state === "published";
    };
    await until(isPublished, { timeoutMs: 60_000, what: "the new key's record" });
    const card = await ok(["subject", "card", "--out", file("card.json")], applicant);
    assert.notDeepEqual(card.subjectKey, oldKey);
  });

  await step(
    t,
    "a provider that goes silent pays: the price comes back by one command, and its bond is burnt",
    async () => {
      const { queryId } = await prepare(url, "80000", "request-4.json");
      await ok(["subject", "consent", file("request-4.json"), "--out", file("consent-4.json"), "--yes"], applicant);
      const before_ = await getTotalFunds(lender);
      const asking = startCommand(
        ["query", "ask", queryId as string, "--consent", file("consent-4.json"), "--yes"],
        lender,
      );
      await asking.says(/the data provider will answer within/);
      agent.child.kill("SIGKILL");
      await agent.ended();
      assert.equal((await asking.ended()).code, 0);

      const { left, locked, open } = await ok(["data-provider", "leave", "--yes"], provider);
      assert.deepEqual([left, (locked as { amount: string }[])[0]?.amount], [false, "4000000"]);
      assert.ok((open as { until: number }[]).some(({ until }) => until > 0));

      await chain.advance(601);
      const ended = await fails(["query", "answer", queryId as string], { code: "QUERY_EXPIRED", exit: 5 }, lender);
      assert.equal(ended.details?.refunded, PRICE.toString());
      assert.equal(await getTotalFunds(lender), before_);
    },
  );

  await step(t, "the provider's log names who asked what and how it ended, without the record", async () => {
    const { entries } = (await ok(["data-provider", "audit", "--subject", "E-1"], provider)) as {
      entries: { outcome: string; asker: string; query: string }[];
    };
    assert.ok(entries.every(({ asker }) => asker === lender.address));
    assert.deepEqual(entries.map(({ outcome }) => outcome).filter((outcome) => outcome === "answered").length, 4);
    assert.ok(entries.some(({ query }) => BigInt(query) === BigInt(first)));
    assert.doesNotMatch(JSON.stringify(entries), /102345|Ada/);
    assert.match(
      String((await quorate(["data-provider", "audit"], provider)).stdout),
      /own key .*income is at least 100/,
    );
  });

  await step(t, "the provider reads its earnings, stops its agent, and leaves with its gas", async () => {
    const restarted = startCommand(["data-provider", "start", "--json"], provider);
    t.after(() => restarted.child.kill("SIGKILL"));
    await restarted.says(/"ready":true.*\n/);
    assert.match(await (await fetch(`${JSON.parse(restarted.stdout()).healthUrl}/ready`)).text(), /is leaving/);

    const sum = async (column: "paid" | "lost"): Promise<bigint> => {
      const { weeks } = (await ok(["data-provider", "earnings"], provider)) as {
        weeks: { tokens: { paid: string; lost: string }[] }[];
      };
      return weeks.flatMap(({ tokens }) => tokens).reduce((all, sums) => all + BigInt(sums[column]), 0n);
    };
    await until(async () => (await sum("lost")) === 4_000_000n, { timeoutMs: 60_000, what: "the lost bond" });
    assert.equal(await sum("paid"), 4n * PRICE);
    assert.match(String((await quorate(["data-provider", "earnings"], provider)).stdout), /gas +net\n.*rate of 3000/s);

    assert.equal((await ok(["data-provider", "stop"], provider)).stopped, true);
    assert.equal((await restarted.ended()).code, 0);

    const gas = await chain.public.getBalance({ address: provider.address });
    assert.equal((await ok(["data-provider", "leave", "--yes"], provider)).left, true);
    assert.ok((await chain.public.getBalance({ address: provider.address })) > gas + parseEther("1.9"));
    assert.equal(await getTotalFunds(provider), await chain.balanceOf(provider.address));
  });
});
