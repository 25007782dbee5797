// Calls runJob in a child process. Prints a JSON line for each event, and kills itself at the requested step.
import { writeSync } from "node:fs";
import { join } from "node:path";
import type { Hex } from "@quorate/core/internal";
import { newestEngine } from "@quorate/sandbox/internal";
import { createJobClient, runJob } from "@quorate/sdk/jobs";
import { fileKeyStore, fileRunStore } from "@quorate/sdk/node";
import { parseTrustPolicy } from "@quorate/sdk/steps";
import { keyAccountFrom } from "@quorate/service/internal";
import { createRelayClient } from "@quorate/wire";
import { createPublicClient, hexToBytes, http, keccak256, type PublicClient } from "viem";
import { createSigningClient } from "../../packages/devnet/src/keys.ts";
import { dollars } from "../../packages/devnet/src/organizations.ts";
import type { RequesterConfig } from "../../packages/devnet/src/requester-events.ts";
import type { Fault } from "./repair-agents.ts";

/** The only argument, as JSON. */
export type RequesterOrder = Pick<RequesterConfig, "rpc" | "chainId" | "market" | "token" | "fromBlock" | "relays"> & {
  readonly providers: readonly Hex[];
  readonly privateKey: Hex;
  readonly folder: string;
  readonly fault: Fault;
  /** The program prints its square. */
  readonly input: number;
  readonly twoFirst: boolean;
  /** The panel's number and an event, `signed`, `sent` or `result`, as in "2 opened". */
  readonly killAt: string | undefined;
};

export type RequesterLine = {
  readonly jobId?: Hex;
  readonly maxTotal?: string;
  readonly text?: string;
  readonly recomputed?: boolean;
};

const order = JSON.parse(process.argv[2] ?? "") as RequesterOrder;
const print = (line: RequesterLine): void => void writeSync(1, `${JSON.stringify(line)}\n`);
let panel = 1;
function reach(step: string): void {
  if (order.killAt === `${panel} ${step}`) process.kill(process.pid, "SIGKILL");
}

const transport = http(order.rpc);
const { fetch } = globalThis;
// A payment is the most delicate step: just before its broadcast, and before the reply has been seen.
globalThis.fetch = async (url, init) => {
  const isPayment = String(init?.body).includes("eth_sendRawTransaction");
  if (isPayment) reach("signed");
  const response = await fetch(url, init);
  if (isPayment) reach("sent");
  return response;
};
const node = createPublicClient({ transport, pollingInterval: 500 }) as PublicClient;
const client = createJobClient({
  client: createSigningClient({ ...order, client: node, account: keyAccountFrom(order.privateKey) }),
  relays: createRelayClient({ urls: [...order.relays], domain: { chainId: order.chainId, market: order.market } }),
  keyStore: fileKeyStore({
    directory: join(order.folder, "keys"),
    key: async () => hexToBytes(keccak256(order.privateKey)),
  }),
  runStore: fileRunStore({ directory: join(order.folder, "runs") }),
  trustPolicy: parseTrustPolicy({ version: 1, allow: order.providers.map((provider) => ({ provider })) }),
  fromBlock: order.fromBlock,
});
const manifest = {
  version: 1 as const,
  engine: newestEngine("quickjs"),
  program: "square.js",
  args: [order.fault],
  env: {},
  limits: { fuel: 1_000_000_000, memoryBytes: 33_554_432, outputBytes: 4_096, wallTimeMs: 10_000 },
};
const { text, recomputed } = await runJob(
  client,
  {
    package: { manifest, files: { "square.js": `print(${order.input} ** 2)` } },
    // Five providers serve every job, and each fault puts some on probation and costs them a bond.
    options: { token: order.token, priceCeiling: dollars(150), bond: dollars(5), acceptProbation: true },
    replication: order.twoFirst ? "two-first" : "majority",
  },
  {
    confirm({ maxTotal }) {
      print({ maxTotal: String(maxTotal) });
      return true;
    },
    onEvent(event) {
      if (event.type === "secondPanel") panel = 2;
      if (event.type === "requested") print({ jobId: event.jobId });
      if (event.type !== "status" || event.view.statusName !== "none") reach(event.type);
    },
    onResult: () => reach("result"),
  },
);
print({ text, recomputed });
