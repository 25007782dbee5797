// docs/integrate/rewards.md on a local market: from a token's events to the last claim.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { termsOf } from "@quorate/core";
import { createFaucet } from "@quorate/devnet/faucet";
import { getHolderReward } from "@quorate/programs";
import { type CheckedOrigin, checkRewardJob, encodeCertificate, fetchOrigins } from "@quorate/sdk/internal";
import { runJob } from "@quorate/sdk/jobs";
import { connect, loadProgram } from "@quorate/sdk/node";
import { makePackage } from "@quorate/sdk/steps";
import { type Address, bytesToHex, erc20Abi, type Hex } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { root } from "../../../scripts/lib/workspace.ts";
import { temporaryFolder } from "../../integration/sdk/fixture.ts";
import { step } from "../../support/fixtures.ts";
import { changeOneLine, deploy, deployHeldToken, newAddress } from "../support/holders.ts";
import { market, setAutomine } from "./market.ts";
import { fails, notGreen, ok, runHere, startCommand } from "./quorate.ts";

const ARTIFACT = join(root, "artifacts/contracts/examples/RewardDistributor.sol/RewardDistributor.json");
const TIMEOUT_MS = 120_000;

test("a token's holders are rewarded by data that anybody can check", async (t) => {
  const folder = await temporaryFolder(t);
  // No transaction here needs to wait for the next block.
  await setAutomine(true);
  t.after(() => setAutomine(false));

  const { home } = market.requester;
  const passphrase = readFileSync(join(home, "passphrase"), "utf8").trim();
  const user = { home, env: { QUORATE_PASSPHRASE: passphrase } };
  const save = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };

  const wallet = privateKeyToAccount(generatePrivateKey());
  const dollar = market.deployment.token;
  const faucet = createFaucet(market.client, dollar);
  await faucet.fund([{ account: wallet.address, tokens: 5_000_000_000n, ether: "5" }]);
  const sponsor = await connect({ network: "local", home, wallet, directory: join(folder, "sponsor") });
  const { client, requester } = sponsor.client;
  const { token, holders, recipe } = await deployHeldToken(client);
  const recipeFile = save("holders.json", JSON.stringify(recipe));
  const source = { program: "holder-rewards", settings: { total: "50", decimals: "6" } };
  const jobOptions = { token: dollar, priceCeiling: 150_000_000n, seats: 3, spares: 0 };
  const origins = await fetchOrigins([recipe], { rpc: [market.rpc] });
  const getBalance = (owner: Address): Promise<bigint> =>
    market.client.readContract({ address: dollar, abi: erc20Abi, functionName: "balanceOf", args: [owner] });

  await step(t, "every holder claims their share of what the checked certificate says", async () => {
    const times = { objectionTime: 0, decisionTime: 3_600, claimTime: 31_536_000 };
    const rules = { market: client.market, token: dollar, sponsor: wallet.address, quorum: 2, bond: 1n, ...times };
    const providers = [...market.providers.map(({ provider }) => provider), newAddress()];
    const distributor = await deploy(client, JSON.parse(readFileSync(ARTIFACT, "utf8")), [rules, providers]);
    await faucet.fund([{ account: distributor.address, tokens: 50_000_000n }]);

    const prepared = makePackage(await loadProgram(source, { origins }));
    const { jobId, request } = await requester.requestJob({ prepared, wishes: jobOptions });
    await distributor.call("agreeOn", [request.contentHash]);
    const offers = [];
    for await (const offer of requester.collectOffers(jobId, { timeoutMs: TIMEOUT_MS })) {
      offers.push(offer);
      if ((await requester.selectOffers(jobId, offers)).complete) break;
    }
    const chosen = await requester.selectOffers(jobId, offers);
    await checkRewardJob(client, { distributor: distributor.address, request, selection: chosen });
    await requester.openJob(jobId, chosen);
    const { selection = assert.fail(), packageKey } = (await requester.resume(jobId)).record;
    await distributor.call("register", [request, termsOf(request, selection.spares, selection.offers)]);
    for await (const _ of requester.watchJob(jobId, { signal: AbortSignal.timeout(TIMEOUT_MS) }));
    const certificate = await sponsor.certify(jobId, { shows: "everything" });
    await distributor.call("propose", [jobId, packageKey, bytesToHex(certificate.result)]);
    await distributor.call("conclude");

    const [file, shown] = [save("rewards.json", encodeCertificate(certificate)), join(folder, "shown")];
    const check = ["check", file, "--program", "holder-rewards", "--origin", recipeFile, "--again", "--save", shown];
    const { code, stdout, stderr } = await runHere([...check, "--set", "total=50", "decimals=6"], home, passphrase);
    assert.equal(code, 0, stderr);
    assert.match(`${stdout}`, /^Accepted by 3 of 3 providers on .* as the result of Holder rewards 1\.0\. Account /m);
    assert.match(`${stdout}`, /^The data is what the chain held at block \d+\. .* 3 in all\. .* contract's creation/m);

    const transfers = readFileSync(join(shown, "transfers.csv"), "utf8");
    const paid = [];
    for (const holder of holders) {
      const { amount, proof } = await getHolderReward(transfers, holder, ["total=50", "decimals=6"]);
      const before = await getBalance(holder);
      await distributor.call("claim", [holder, amount, proof]);
      paid.push((await getBalance(holder)) - before);
    }
    assert.deepEqual([paid, await getBalance(distributor.address)], [[30_000_000n, 15_000_000n, 5_000_000n], 0n]);
  });

  await step(t, "with one line changed, the providers still agree, and the checker refuses", async () => {
    const forged = await loadProgram(source, { origins: origins.map(changeOneLine) });
    const { jobId } = await runJob(sponsor.client, { package: forged, options: jobOptions });
    const file = save("forged.json", encodeCertificate(await sponsor.certify(jobId, { shows: "everything" })));
    const { message } = await fails(["check", file], { code: "CERTIFICATE_REFUSED", exit: 4 }, user);
    assert.match(
      message,
      /differs from what the chain held .* Line 3 of transfers\.csv is ".*,100", but the chain has ".*,300"/,
    );
  });

  const settings = ["--origin", recipeFile, "--set", "total=50", "decimals=6"];
  const jobId = await step(t, "a run continues with its own block, although a later one is final", async () => {
    const run = ["job", "run", "holder-rewards", ...settings, "--price", "150", "--spares", "0", "--yes"];
    const request = { ...source, origins: [recipe], maxPrice: "150", spares: 0, id: "May" };
    const killed = startCommand(run, user);
    const [first, [, block, id]] = await Promise.all([
      sponsor.runJob(request),
      killed
        .says(/to block (\d+):[\s\S]*requested job (0x\w{64})[\s\S]*started\./)
        .finally(() => killed.child.kill("SIGKILL")),
    ]);
    await killed.ended();
    await token.call("mint", [newAddress(), 1_000n]);

    assert.equal((await sponsor.runJob(request)).jobId, first.jobId);
    const resumed = await ok([...run, "--out", join(folder, "root")], user);
    assert.deepEqual([resumed.jobId, resumed.resumed], [id, true]);
    assert.equal(((await ok(["job", "list"], user)).jobs as unknown[]).length, 1);
    const file = join(folder, "run.json");
    await ok(["job", "certify", `${id}`, "--show", "everything", "--out", file], user);
    const [checked] = (await notGreen(["check", file], user)).origins as CheckedOrigin[];
    assert.equal(checked?.sentence, `The data is what the chain held at block ${block}.`);
    return id as Hex;
  });

  await step(t, "a program reads a contract's answers and an earlier job's result", async () => {
    const { version, chainId, contract } = recipe;
    const onChain = { version, kind: "calls", chainId, contract };
    const recipes = [
      { ...onChain, function: "balanceOf(address account) returns (uint256 balance)", args: [[holders[1]]] },
      { ...onChain, file: "none.csv", function: "missing() returns (bool found)" },
      { version, kind: "job", jobId },
    ].map((each, index) => save(`${index}.json`, JSON.stringify(each)));
    const program = save("read.js", 'for (const name of ["calls.csv", "none.csv"]) print(quorate.files.text(name));');
    const { outputText } = await ok(["job", "preview", program, "--origin", ...recipes], user);
    assert.equal(
      outputText,
      `account,status,balance\n${holders[1].toLowerCase()},ok,300\n\nstatus,found\nreverted,\n\n`,
    );
  });
});
