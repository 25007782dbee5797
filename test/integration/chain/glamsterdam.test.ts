// Hardhat's `amsterdam` has EIP-8037's prices for code and storage, but not the other new prices.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { jobMarketAbi, jobOrdersAbi, MARKET_DIRECTORY, testTokenAbi } from "@quorate/abi";
import { jobOrdersArtifact, marketDirectoryArtifact, testTokenArtifact } from "@quorate/abi/artifacts";
import {
  commitmentOf,
  contentHashOf,
  derivePackageKeys,
  deriveResultKey,
  encodePackage,
  jobIdOf,
  Outcome,
  offerTypes,
  resultHashOf,
  termsOf,
  typedDomain,
} from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import { deployContract } from "@quorate/sdk/internal/actions";
import { directoryCalls, getDocumentId, readJsonDocument } from "@quorate/sdk/internal/directory";
import {
  depositOrderFunds,
  getOrderBalance,
  getOrderJobOptions,
  getOrderStake,
  getOrderState,
  placeOrder,
  publishOrderProgram,
  withOrderInput,
} from "@quorate/sdk/internal/orders";
import { createOutbox } from "@quorate/service/internal";
import { buildRequest, startRpcNode, testAddress, testHash, until } from "@quorate/testkit";
import { createHardhatRuntimeEnvironment } from "hardhat/hre";
import {
  type Address,
  createPublicClient,
  createWalletClient,
  encodeDeployData,
  encodeFunctionData,
  getContractAddress,
  type Hex,
  hexToBytes,
  http,
  type PrivateKeyAccount,
  type PublicClient,
  parseEventLogs,
  toHex,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { encodeNumber, getSumOfSquares, squares } from "../../../bench/lib/order-samples.ts";
import { sendCall } from "../../../packages/sdk/src/chain/sending/send-call.ts";
import { deriveJobKeys, publicSecret } from "../../../packages/sdk/src/jobs/steps/storage/derive-job-keys.ts";
import { getNoncePrefix } from "../../../packages/sdk/src/orders/order.ts";
import { runHere } from "../../e2e/cli/quorate.ts";
import { step } from "../../support/fixtures.ts";
import { devKeys, localChain } from "./anvil.ts";

const CAP = 2n ** 24n;
/** `ORDER_SETTLEMENT_GAS`. The contract accepts no request with another value. */
const SETTLEMENT_GAS = 200_000;

type Member = MarketClient & { readonly signer: PrivateKeyAccount };
type TraceStep = { readonly op: string; readonly depth: number; readonly gas: number };

test("with Glamsterdam's prices, every transaction stays within its limits", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-glamsterdam-"));
  const chain = {
    type: "edr-simulated",
    hardfork: "amsterdam",
    blockGasLimit: 60e6,
    transactionGasCap: false,
  } as const;
  const config = { paths: { artifacts: folder }, networks: { chain } };
  const connection = await (await createHardhatRuntimeEnvironment(config, {}, import.meta.dirname)).network.create(
    "chain",
  );
  const ask = (method: string, params: readonly unknown[]) => connection.provider.request({ method, params });
  let isGreedy = false;
  const ceilings: bigint[] = [];
  const endpoint = await startRpcNode({}, (method, params) => {
    if (!isGreedy || method !== "eth_estimateGas") return ask(method, params);
    ceilings.push(BigInt(Object(params[0]).gas ?? 0));
    return toHex(45_000_000);
  });
  const relay = createServer((_, response) => response.writeHead(404).end()).listen(0, "127.0.0.1");
  await once(relay, "listening");
  const relayUrl = `http://127.0.0.1:${(relay.address() as AddressInfo).port}`;
  t.after(async () => {
    relay.close();
    await endpoint.close();
    await connection.close();
    rmSync(folder, { recursive: true, force: true });
  });
  const transport = http(endpoint.url);
  const node = createPublicClient({ chain: localChain, transport, pollingInterval: 50 }) as PublicClient;
  const account = privateKeyToAccount(devKeys[0] as Hex);
  const client = { public: node, wallet: createWalletClient({ account, transport }), chainId: localChain.id };

  let [market, token] = [testAddress(0), testAddress(0)];

  await step(t, "the market is deployed in one block, with little gas to spare", async () => {
    const data = encodeDeployData({ ...testTokenArtifact, args: ["Test dollar", "tUSD", 6] });
    token = (await deployContract(client, { data })).receipt.contractAddress as Address;
    const out = join(folder, "network.json");
    const options = [
      "--rpc",
      endpoint.url,
      "--token",
      token,
      "--relay",
      relayUrl,
      "--out",
      out,
      "--yes",
      "--confirmations",
      "1",
    ];
    const { code, stderr } = await runHere(["network", "deploy", "new", ...options], join(folder, "home"), "horse");
    assert.equal(code, 0, stderr);
    const network = JSON.parse(readFileSync(out, "utf8"));
    market = network.market;
    const hash = network.deployments.market as Hex;
    const [{ gas }, { gasUsed }] = await Promise.all([
      node.getTransaction({ hash }),
      node.getTransactionReceipt({ hash }),
    ]);
    t.diagnostic(`deployment: ${gasUsed} gas, with a limit of ${gas}`);
    assert.ok(gasUsed > 45_000_000n && gas < 48_000_000n);
    // The deployment guide finds the helper contract this way.
    assert.notEqual(await node.getCode({ address: getContractAddress({ from: market, nonce: 1n }) }), undefined);
  });

  await step(t, "the directory stores a document of 24 kB, with gas above the cap", async () => {
    await ask("hardhat_setCode", [MARKET_DIRECTORY, marketDirectoryArtifact.deployedBytecode]);
    const content = { keys: "7".repeat(24_000) };
    const document = toHex(JSON.stringify(content));

    const { receipt } = await sendCall({ ...client, market }, directoryCalls.publish(document));
    assert.ok(receipt.gasUsed > CAP);
    assert.deepEqual(await readJsonDocument(client, getDocumentId(document)), content);
  });

  await step(t, "an order is delivered, though its settlement refills the keeper's empty balance", async () => {
    const domain = { chainId: localChain.id, market };
    const [consumer, keeper, other] = [devKeys[0] as Hex, testHash(2), testHash(3)].map((key) => {
      const signer = privateKeyToAccount(key);
      return { ...client, market, signer, wallet: createWalletClient({ account: signer, transport }) };
    }) as [Member, Member, Member];
    const send = (from: Member, to: Address, functionName: string, ...args: unknown[]) => {
      const abi = { [token]: testTokenAbi, [market]: jobMarketAbi }[to] ?? jobOrdersAbi;
      return sendCall(from, { to, data: encodeFunctionData({ abi, functionName, args } as never), value: 0n });
    };
    const data = encodeDeployData({ ...jobOrdersArtifact, args: [market] });
    const jobOrders = (await deployContract(client, { data })).receipt.contractAddress as Address;
    const panel = [keeper, other];
    const providers = panel.map(({ signer }) => signer.address);
    const provider = keeper.signer.address;
    for (const each of providers) await ask("hardhat_setBalance", [each, toHex(10n ** 20n)]);
    const terms = {
      ...{ token, providers, seats: 2, quorum: 2, spares: 0, maxPrice: 1_000n, bond: 1_000n, keeperFee: 1_000n },
      ...{ commitWindow: 3_600, revealWindow: 3_600, turn: 3_600, timeout: 86_400, callbackGas: 100_000 },
    };
    await send(consumer, token, "mint", account.address, 100_000n);
    await send(consumer, token, "approve", market, 2n * terms.bond);
    for (const each of providers) await send(consumer, market, "deposit", token, each, terms.bond);
    await depositOrderFunds(consumer, { jobOrders, token, amount: 10_000n });
    await depositOrderFunds(consumer, { jobOrders, token, account: provider, amount: getOrderStake(terms) });
    await publishOrderProgram(consumer, { jobOrders, program: squares });
    const input = encodeNumber(10);
    const { order, orderId } = await placeOrder(consumer, { jobOrders, programId: squares.id, input, terms });
    await ask("evm_increaseTime", [terms.turn]);
    await ask("evm_mine", []);

    const nonce = getNoncePrefix(orderId, provider) << 128n;
    const { packageKey } = await deriveJobKeys(publicSecret, nonce, domain);
    const plaintext = encodePackage(withOrderInput(squares, hexToBytes(input)));
    const request = buildRequest({
      ...(getOrderJobOptions(terms) as object),
      ...{ requester: jobOrders, callback: jobOrders, callbackGas: SETTLEMENT_GAS, nonce },
      contentHash: contentHashOf(derivePackageKeys(packageKey).contentKey, plaintext),
      expiry: Number((await node.getBlock()).timestamp) + 3_600,
    });
    const jobId = jobIdOf(request, domain);
    // The higher price sets the escrow, so the lower one leaves a refund.
    const offers = await Promise.all(
      panel.map(async ({ signer }, place) => {
        const price = terms.maxPrice - BigInt(place);
        const message = {
          jobId,
          provider: signer.address,
          price,
          encryptionKey: testHash(9),
          roles: 7,
          expiry: request.expiry,
        };
        const typed = { domain: typedDomain(domain), types: offerTypes, primaryType: "Offer", message } as const;
        return { ...message, signature: await signer.signTypedData(typed), keyWrap: toHex(1, { size: 80 }) };
      }),
    );
    await send(keeper, jobOrders, "announce", order, provider, request);
    await send(keeper, jobOrders, "open", order, provider, squares.parts, request, 0, offers);
    const getBalance = () => getOrderBalance(keeper, { jobOrders, token, account: provider });
    assert.equal(await getBalance(), 0n);

    const [result, resultKey] = [getSumOfSquares(input), deriveResultKey(packageKey, jobId)];
    const vote = { outcome: Outcome.Ok, resultHash: resultHashOf(resultKey, hexToBytes(result)), salt: testHash(1) };
    const jobTerms = termsOf(request, 0, offers);
    const commitments = [];
    for (const [place, member] of panel.entries()) {
      const commitment = commitmentOf({ jobId, provider: member.signer.address, ...vote }, domain);
      await send(member, market, "commit", jobId, jobTerms, place, commitment);
      commitments.push({ place, commitment });
    }
    const openings = commitments.map(({ place }) => ({ place, ...vote }));
    const { hash, receipt } = await send(other, market, "reveal", jobId, jobTerms, commitments, openings);
    const [called] = parseEventLogs({ abi: jobMarketAbi, eventName: "CallbackCalled", logs: receipt.logs });
    assert.deepEqual([called?.args.success, await getBalance()], [true, getOrderStake(terms)]);

    const options = { disableMemory: true, disableStack: true, disableStorage: true };
    const { structLogs } = (await ask("debug_traceTransaction", [hash, options])) as { structLogs: TraceStep[] };
    const rest = structLogs.slice(structLogs.findLastIndex(({ op }) => op === "CALL") + 1);
    const callback = rest.filter(({ depth }) => depth === rest[0]?.depth);
    assert.equal(Number(callback[0]?.gas), SETTLEMENT_GAS);
    const used = SETTLEMENT_GAS - Number(callback.at(-1)?.gas);
    const writes = callback.filter(({ op }) => op === "SSTORE").length;
    t.diagnostic(`onJobSettled: ${used} of ${SETTLEMENT_GAS} gas, with ${writes} writes`);
    // It fills no new slot, and has room for EIP-8038's 12,100 per write, which Hardhat doesn't charge.
    assert.ok(used < 97_920 && used + 12_100 * writes < SETTLEMENT_GAS);

    await send(keeper, jobOrders, "deliver", order, jobId, toHex(resultKey), result);
    assert.equal((await getOrderState(keeper, { jobOrders, orderId })).status, "delivered");
    assert.equal(await getBalance(), getOrderStake(terms) + terms.keeperFee);
  });

  await step(t, "a settlement gets no gas above the cap, which its callback could spend on storage", async () => {
    const to = testAddress(0x5e77);
    await ask("hardhat_setCode", [to, "0x00"]);
    // Hardhat's gas above the cap isn't reserved for state, so a greedy callback's estimate is made up.
    isGreedy = true;
    const { hash } = await sendCall({ ...client, market: to }, { to, data: "0x01", value: 0n });
    const outbox = createOutbox({
      db: new DatabaseSync(":memory:"),
      clients: [node],
      account: privateKeyToAccount(devKeys[1] as Hex),
      chainId: localChain.id,
      policy: { maxFeeCap: 10n ** 12n, confirmations: 1, requestTimeoutMs: 60_000 },
    });
    await outbox.submit({ key: "settle", to, data: "0x01" });
    const agents = await until(
      async () => {
        await outbox.tick();
        return outbox.status("settle")?.hashes[0];
      },
      { timeoutMs: 60_000, what: "the outbox's call" },
    );
    for (const each of [hash, agents]) assert.equal((await node.getTransaction({ hash: each })).gas, CAP);
    assert.deepEqual(ceilings, [CAP, CAP]);
  });
});
