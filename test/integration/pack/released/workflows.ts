// A program for release c8374195, which added connections, batches, series and orders.
import { readFileSync } from "node:fs";
import { jobOrdersArtifact } from "@quorate/abi/artifacts";
import { checkCertificate, encodeCertificate } from "@quorate/sdk";
import { listRuns } from "@quorate/sdk/jobs";
import { connect } from "@quorate/sdk/node";
import {
  depositOrderFunds,
  getOrder,
  getOrderState,
  placeOrder,
  publishOrderProgram,
  toOrderProgram,
} from "@quorate/sdk/orders";
import { type Address, createWalletClient, http } from "viem";
import { privateKeyToAccount } from "viem/accounts";

const { network, providers, privateKey } = JSON.parse(readFileSync("market.json", "utf8"));
const { chainId, market, token, rpc } = network;
const wallet = privateKeyToAccount(privateKey);
const quorate = await connect({ network, wallet, home: "home" });

const job = { program: "answer.js", files: { "answer.js": "print(6 * 7)" }, maxPrice: "150", id: "invoice-7" };
const { maxCost } = await quorate.estimateJob(job);
const events: string[] = [];
const { jobId, text, cost, verified } = await quorate.runJob(job, {
  confirm: ({ escrow }) => escrow <= maxCost,
  onEvent: ({ type }) => void events.push(type),
});
const isPaidOnce = (await quorate.runJob(job)).jobId === jobId;
const runs = (await listRuns(quorate.client.runStore)).length;

const certificate = encodeCertificate(await quorate.certify(jobId, { shows: "everything" }));
const { verdict } = await checkCertificate(certificate, { accepts: { chainId, market }, rpc });

const { results } = await quorate.runBatch({
  program: "square.js",
  files: { "square.js": "print(quorate.args[0] ** 2)" },
  tasks: [{ args: ["2"] }, { args: ["3"] }],
  maxPrice: "150",
});

const totals = { program: "totals", files: { "hours.csv": "group,amount\nAda,7.5\n" }, maxPrice: "150" };
const getJob = (month: string) => (month === "2026-01" ? totals : undefined);
const certified: string[] = [];
await quorate.runSeries(
  { id: "hours", every: "month", from: "2026-01-01", budget: "1000", getJob },
  { onCertificate: (month) => void certified.push(month) },
);

const { client } = quorate.client;
const deployer = createWalletClient({ account: wallet, transport: http(rpc[0]) });
const hash = await deployer.deployContract({ ...jobOrdersArtifact, args: [market], chain: null });
const jobOrders = (await client.public.waitForTransactionReceipt({ hash })).contractAddress as Address;
const program = toOrderProgram({
  manifest: {
    version: 1,
    engine: { name: "quickjs", version: "0.32.0+8" },
    program: "answer.js",
    args: [],
    env: {},
    limits: { fuel: 1_000_000_000, memoryBytes: 2 ** 26, outputBytes: 4_096, wallTimeMs: 10_000 },
  },
  files: new Map([["answer.js", new TextEncoder().encode("print(42)")]]),
});
await publishOrderProgram(client, { jobOrders, program });
await depositOrderFunds(client, { jobOrders, token, amount: 100_000_000n });

const panel = { providers, seats: 3, quorum: 2, spares: 0 };
const money = { token, maxPrice: 1_000_000n, bond: 1_000_000n, keeperFee: 1_000_000n };
const times = { commitWindow: 600, revealWindow: 600, turn: 300, timeout: 86_400 };
const terms = { ...panel, ...money, ...times, callbackGas: 500_000 };
const programId = program.id;
const { orderId } = await placeOrder(client, { jobOrders, programId, input: "0x2a", terms });
const { input } = await getOrder(client, { jobOrders, orderId });
const { status } = await getOrderState(client, { jobOrders, orderId });

console.log(
  JSON.stringify({
    job: { text, cost: String(cost), verified, isPaidOnce, runs, verdict },
    events,
    batch: results.map((result) => result?.text),
    certified,
    order: { programId, input, status },
  }),
);
