// One command deploys a market on a chain with Polygon's rules. A user joins through its file and pays with commonly
// held tokens.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { jobOrdersAbi } from "@quorate/abi";
import { scorecardVerifierArtifact, sealedAnswerVerifierArtifact } from "@quorate/abi/artifacts";
import { type ChainProfile, chainOf, tokensOf } from "@quorate/chain/internal";
import type { MarketClient } from "@quorate/sdk";
import { approveToken, depositTokens, getAccount, signPermit, withdraw } from "@quorate/sdk/internal/actions";
import { DRAW_REGISTRY } from "@quorate/sdk/internal/draws";
import { RESULT_REGISTRY } from "@quorate/sdk/internal/links";
import { assertCode, startLimitedNode, testAddress } from "@quorate/testkit";
import {
  type Address,
  concat,
  createWalletClient,
  erc20Abi,
  getAddress,
  type Hex,
  http,
  keccak256,
  size,
  toFunctionSelector,
  toHex,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { chooseKeys } from "../../../packages/cli/src/data-provider/choose-prover.ts";
import { createContext } from "../../../packages/cli/src/framework/context.ts";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { run } from "../../../packages/cli/src/program.ts";
import { parseSiteConfig } from "../../../packages/web/src/config.ts";
import { lazy, step } from "../../support/fixtures.ts";
import released from "../../vectors/released-job-orders.json" with { type: "json" };
import { devKeys, localChain, startAnvil } from "./anvil.ts";
import { withChainRules } from "./chain-rules.ts";
import { fund, placeTokens } from "./held-tokens.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-deploy-"));
const anvil = await startAnvil("--chain-id", "137");
await anvil.rpc("evm_setAutomine", true);
const polygon = withChainRules(anvil.url, chainOf("polygon") as ChainProfile);
/** Runs once a transaction has reached the chain, before its sender hears of that. */
let onBroadcast = (): void => {};
const node = await startLimitedNode({ batch: 3, logRange: 10 }, async (method, params) => {
  const answer = await polygon(method, params);
  if (method === "eth_sendRawTransaction") onBroadcast();
  return answer;
});
after(async () => {
  await node.close();
  await anvil.stop();
  rmSync(folder, { recursive: true, force: true });
});
const impostor = { symbol: "USDC", decimals: 6, address: testAddress(0x7001) };
const tokens = [...tokensOf(137), { symbol: "Mute", decimals: 2, address: testAddress(0x7000) }, impostor];
const getTokenAddress = (name: string): Address => tokens.find(({ symbol }) => symbol === name)?.address as Address;
await placeTokens(anvil.url, tokens);

const ceremony = join(folder, "ceremony");
writeCeremony(join(ceremony, "final"));
const passphrase = join(folder, "passphrase");
writeFileSync(passphrase, "correct horse", { mode: 0o600 });
const getNetworkFile = (who: string): string => join(folder, `${who}-network.json`);
const publishedBy = (who: string) => JSON.parse(readFileSync(getNetworkFile(who), "utf8"));
const sentBy = (address: Address): Promise<number> => anvil.public.getTransactionCount({ address });

/** A command's JSON output and progress messages. */
async function quorate(who: string, ...words: readonly string[]) {
  const text = { out: "", notices: "" };
  const into = (name: keyof typeof text) => ({ write: (more: unknown) => (text[name] += String(more)) });
  await run(["--home", join(folder, who), "--passphrase-file", passphrase, "--json", ...words], () =>
    createOutput({ json: true, stdout: into("out"), stderr: into("notices") }),
  );
  return { ...JSON.parse(text.out), notices: text.notices };
}

const deployAs = (who: string, ...more: readonly string[]) =>
  quorate(
    ...([who, "network", "deploy", "polygon", "--rpc", `${node.url}/secret`, "--confirmations", "1"] as const),
    "--relay",
    node.url.replace(/\d+$/, "9"),
    "--out",
    getNetworkFile(who),
    ...more,
  );

/** Files as a ceremony leaves them, with the keys for development behind a loader that takes every chain. */
function writeCeremony(final: string): void {
  mkdirSync(final, { recursive: true });
  const artifacts = { "sealed-answer": sealedAnswerVerifierArtifact, scorecard: scorecardVerifierArtifact };
  const circuits = Object.entries(artifacts).map(([circuit, { deployedBytecode }]) => {
    const bytecode = concat(["0x61", toHex(size(deployedBytecode), { size: 2 }), "0x80600a5f395ff3", deployedBytecode]);
    const keys = JSON.parse(readFileSync(new URL(`../../../circuits/keys/${circuit}.json`, import.meta.url), "utf8"));
    const files = {
      [`${circuit}.json`]: keys.verificationKey,
      [`${circuit}.verifier.json`]: { bytecode, deployedBytecode },
    };
    const hashes = Object.entries(files).map(([name, json]) => {
      writeFileSync(join(final, name), JSON.stringify(json));
      return [`${name} SHA-256`, createHash("sha256").update(JSON.stringify(json)).digest("hex")];
    });
    return [circuit, { ...Object.fromEntries(hashes), contributions: [{ name: "Fennel Farm" }] }];
  });
  writeFileSync(join(final, "transcript.json"), JSON.stringify({ circuits: Object.fromEntries(circuits) }));
}

/** The network file of a finished deployment. */
const deployed = lazy(async () => {
  await fund(anvil.url, [], (await deployAs("operator", "-y")).error.details.account);
  assert.equal((await deployAs("operator", "--ceremony", ceremony, "-y")).error, undefined);
  return publishedBy("operator");
});

/** Adds the deployed network to somebody's configuration, from a file with these changes. */
async function joinWith(who: string, changes: object = {}) {
  const file = getNetworkFile(who);
  writeFileSync(file, JSON.stringify({ ...(await deployed()), ...changes }));
  return await quorate(who, "network", "add", "ours", "--file", file, "--rpc", node.url);
}

test("one command deploys a market", async (t) => {
  const deploy = (...more: readonly string[]) => deployAs("founder", ...more);
  t.after(() => {
    onBroadcast = () => {};
  });

  const founder = await step(
    t,
    "nothing is sent with a wrong token, a folder that is no ceremony, too little money, or without a yes",
    async () => {
      assert.match(
        (await deploy("--token", "EURC", "-y")).error.message,
        /Use USDC, USDT, DAI, WETH or the token's address/,
      );
      assert.equal((await deploy("--token", testAddress(0x7777), "-y")).error.code, "USAGE_TOKEN");
      assert.equal((await deploy("--ceremony", folder, "-y")).error.code, "USAGE_CEREMONY");
      const elsewhere = await quorate("founder", "network", "deploy", "base", "--rpc", `${node.url}/secret`);
      assert.match(elsewhere.error.message, /^127\.0\.0\.1:\d+ serves chain 137/);
      const { error } = await deploy("-y");
      assert.match(error.message, /needs [\d.]+ POL more/);
      const founder: Address = error.details.account;
      // What it asks for is enough.
      await anvil.test.setBalance({ address: founder, value: BigInt(error.details.wei) });
      assert.equal((await deploy()).error.code, "USAGE_CONFIRM");
      assert.deepEqual([await sentBy(founder), existsSync(getNetworkFile("founder"))], [0, false]);
      return founder;
    },
  );

  await step(
    t,
    "a deployment that was stopped goes on, deploys each contract once, and keeps the node's URL to itself",
    async () => {
      onBroadcast = () => process.listeners("SIGTERM").at(-1)?.("SIGTERM");
      assert.equal((await deploy("-y")).error.code, "INTERRUPTED");
      onBroadcast = () => {};
      await fund(anvil.url, [], founder);
      const { findings, error, notices } = await deploy("--ceremony", ceremony, "-y");
      assert.equal(error, undefined);
      assert.match(notices, /The ceremony wasn't verified/);
      assert.deepEqual(
        findings.map(({ confirmedBy }: { confirmedBy: number }) => confirmedBy),
        [1, 1, 1, 1, 1],
      );
      const first = publishedBy("founder");
      assert.deepEqual(first.verifiers.scorecard, [keccak256(scorecardVerifierArtifact.deployedBytecode)]);
      assert.doesNotMatch(JSON.stringify(first), /secret/);
      assert.equal((await deploy()).market, first.market);
      assert.notEqual(await anvil.public.getCode({ address: DRAW_REGISTRY }), undefined);
      assert.deepEqual((await quorate("founder", "network", "deploy-draws")).isNew, false);
      assert.notEqual(await anvil.public.getCode({ address: RESULT_REGISTRY }), undefined);
      // The registries are the chain's: another test may have deployed them.
      const registries = notices.match(/deployed the (draw|result) registry/g)?.length ?? 0;
      assert.deepEqual([await sentBy(founder), publishedBy("founder")], [6 + registries, first]);
    },
  );
});

test("others join by the file, which sets neither their trust nor their fees, and never other code", async () => {
  const { market, queryMarket, jobOrders, deployments, fromBlock } = await deployed();
  const joined = await joinWith("guest", { agreement: 1, maxFeeGwei: 1e9, confirmations: 1, fromBlock: 1e8 });
  assert.deepEqual([joined.fromBlock, joined.jobOrders], [fromBlock, jobOrders]);
  assert.equal((await joinWith("guest", { jobOrders: queryMarket })).error.code, "USAGE_NETWORK");
  assert.deepEqual(
    [joined.market, joined.agreement, joined.maxFeeGwei, joined.confirmations],
    [market, undefined, undefined, 7],
  );
  assert.equal((await joinWith("guest", { market: queryMarket })).error.code, "USAGE_NETWORK");
  for (const changes of [
    { market: impostor.address, deployments: undefined },
    { market: impostor.address, deployments: { market: keccak256("0x") } },
    { deployments: { market: deployments.queryMarket } },
    { market: queryMarket, deployments: { market: deployments.queryMarket } },
    { queryMarket: market, deployments: { ...deployments, queryMarket: deployments.market } },
    { verifierAddresses: { scorecard: market } },
    { jobOrders: market, jobOrdersDeployment: undefined },
    { jobOrdersDeployment: deployments.market },
  ])
    assert.equal((await joinWith("victim", changes)).error.code, "BYTECODE_DIFFERS");
  assert.deepEqual((await quorate("victim", "network", "list")).networks, {});
  assert.match(
    (await joinWith("victim", { deployments: undefined, token: impostor.address })).notices,
    /don't pay in.*calls itself USDC, but/s,
  );
  assert.equal((await quorate("victim", "network", "verify-bytecode")).error.code, "BYTECODE_UNCHECKED");
  assert.match((await quorate("victim", "account", "show", testAddress(1))).notices, /calls itself USDC, but/);
  assert.equal(
    (await quorate("victim", "account", "show", testAddress(1), "--token", "usdc")).token,
    getTokenAddress("USDC"),
  );

  const { notices: _, ...site } = await quorate("guest", "network", "export", "--web", "--public-rpc", node.url);
  assert.deepEqual(parseSiteConfig(site).networks[0]?.tokens, tokensOf(137));

  const web = ["network", "export", "--web", "--public-rpc", node.url];
  const [projectId, origin, url] = ["a".repeat(32), "https://app.safe.global", "https://paymaster.example"];
  const options = ["--walletconnect-project", projectId, "--frame-ancestor", origin, "--paymaster", url];
  const { notices: __, ...exported } = await quorate("guest", ...web, ...options);
  const { walletConnect, frameAncestors, networks } = parseSiteConfig(exported);
  assert.deepEqual([walletConnect, frameAncestors, networks[0]?.paymaster], [{ projectId }, [origin], { url }]);
  assert.equal((await quorate("guest", ...web, "--frame-ancestor", `${origin}/apps`)).error.code, "USAGE_NETWORK");
  assert.equal((await quorate("guest", "network", "export", ...options)).error.code, "USAGE_COMMAND_LINE");
});

test("anyone adds the order contract to a network without one, and one of another market is refused", async () => {
  const { market } = await joinWith("latecomer", { jobOrders: undefined, jobOrdersDeployment: undefined });
  await fund(anvil.url, [], (await quorate("latecomer", "account", "new", "main")).address);
  await quorate("latecomer", "network", "add", "ours", "--confirmations", "1");
  const { address, isNew, error } = await quorate("latecomer", "network", "deploy-orders");
  assert.deepEqual([error, isNew], [undefined, true]);
  assert.equal(await anvil.public.readContract({ address, abi: jobOrdersAbi, functionName: "market" }), market);
  const again = await quorate("latecomer", "network", "deploy-orders");
  assert.deepEqual([again.address, again.isNew], [address, false]);
  const { findings } = await quorate("latecomer", "network", "verify-bytecode");
  assert.deepEqual(findings[1], { contract: "order contract", address, confirmedBy: 1 });

  // The market's address is an immutable, which comparing the code alone would skip.
  const code = (await anvil.public.getCode({ address })) as Hex;
  const foreign = testAddress(0x7002);
  const bytecode = code.replaceAll(market.slice(2).toLowerCase(), "11".repeat(20)) as Hex;
  await anvil.test.setCode({ address: foreign, bytecode });
  const refused = await joinWith("misled", { jobOrders: foreign, jobOrdersDeployment: undefined });
  assert.match(refused.error.message, /belongs to the market 0x1111/);
});

test("a network with the released order contract verifies, and keeps it after an upgrade", async () => {
  const { market } = await deployed();
  const hash = await anvil.wallet.deployContract({
    abi: jobOrdersAbi,
    bytecode: released.bytecode as Hex,
    account: anvil.wallet.account ?? null,
    chain: null,
    args: [market],
  });
  await anvil.mine();
  const old = getAddress((await anvil.public.waitForTransactionReceipt({ hash })).contractAddress as Hex);
  for (const who of ["upgrader", "member"])
    assert.equal((await joinWith(who, { jobOrders: old, jobOrdersDeployment: hash })).error, undefined);

  await fund(anvil.url, [], (await quorate("upgrader", "account", "new", "main")).address);
  await quorate("upgrader", "network", "add", "ours", "--confirmations", "1");
  assert.equal((await quorate("upgrader", "network", "deploy-orders")).isNew, false);
  const { address } = await quorate("upgrader", "network", "deploy-orders", "--upgrade");
  assert.equal((await quorate("upgrader", "network", "deploy-orders", "--upgrade")).address, address);

  const file = getNetworkFile("upgraded");
  writeFileSync(file, JSON.stringify(await quorate("upgrader", "network", "export")));
  assert.equal((await quorate("member", "network", "add", "ours", "--file", file)).error, undefined);
  const { findings } = await quorate("member", "network", "verify-bytecode");
  assert.deepEqual(findings.slice(1, 3), [
    { contract: "order contract", address, confirmedBy: 1 },
    { contract: "previous order contract", address: old, confirmedBy: 1 },
  ]);
});

test("a data provider is set up with the keys of the verifiers' ceremony alone", async () => {
  await joinWith("provider");
  const nowhere = { write: () => true };
  const output = createOutput({ json: true, stdout: nowhere, stderr: nowhere });
  const context = createContext({ home: join(folder, "provider"), json: true }, output, new AbortController().signal);
  const hashes = (await deployed()).verifiers.scorecard;
  assert.equal(await chooseKeys(context, undefined, undefined, hashes), undefined, "the shipped keys need no folder");
  await assertCode(chooseKeys(context, undefined, undefined, [keccak256("0x00")]), "USAGE_COMMAND_LINE");
  await assertCode(chooseKeys(context, undefined, ceremony, [keccak256("0x00")]), "USAGE_CEREMONY");
  await assertCode(chooseKeys(context, undefined, ceremony, hashes), "ARTIFACTS_MISSING");
});

test("deposits and withdraws each token with the approval that it supports, leaving no allowance", async (t) => {
  const { market } = await joinWith("payer");
  // It ends with USDC paused.
  const id = await anvil.test.snapshot();
  t.after(() => anvil.test.revert({ id }));
  const account = privateKeyToAccount(devKeys[1] as Hex);
  const me = account.address;
  const wallet = createWalletClient({ account, chain: { ...localChain, id: 137 }, transport: http(anvil.url) });
  const client: MarketClient = { public: anvil.public, wallet, chainId: 137, market };
  await fund(anvil.url, tokens, me);
  await assertCode(signPermit(client, { token: getTokenAddress("DAI"), value: 1n }), "PERMIT_UNSUPPORTED");
  for (const [symbol, transactions] of Object.entries({ USDC: 1, DAI: 2, WETH: 2, Mute: 2, USDT: 3 })) {
    const token = getTokenAddress(symbol);
    // Left by a payment that was given up.
    await approveToken(client, { token, amount: 3n });
    const before = await sentBy(me);
    await assertCode(depositTokens(client, { token, amount: 10n ** 27n }), "TOKEN_BALANCE_TOO_LOW");
    await depositTokens(client, { token, amount: 70n });
    assert.equal((await sentBy(me)) - before, transactions, symbol);
    const args = [me, client.market] as const;
    assert.equal(
      await anvil.public.readContract({ address: token, abi: erc20Abi, functionName: "allowance", args }),
      0n,
    );
    await withdraw(client, { token, to: me, amount: 20n });
    assert.equal((await getAccount(client, { token, account: me })).free, 50n, symbol);
  }
  const { free, otherTokens } = await quorate("payer", "account", "show", me);
  assert.deepEqual([free, ...otherTokens.map((each: { free: string }) => each.free)], ["50", "50", "50", "50"]);

  const hash = await wallet.sendTransaction({ to: getTokenAddress("USDC"), data: toFunctionSelector("pause()") });
  await anvil.public.waitForTransactionReceipt({ hash });
  const paused = await assertCode(
    depositTokens(client, { token: getTokenAddress("USDC"), amount: 1n }),
    "TOKEN_REFUSED",
  );
  assert.match(paused.message, /Pausable: paused/);
});
