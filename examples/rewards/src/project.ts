import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isLocalChain } from "quorate/chain";
import type { MarketClient, Token } from "quorate/sdk";
import { getToken } from "quorate/sdk/actions";
import { createJobClient, type JobClient } from "quorate/sdk/jobs";
import { type Connection, connect } from "quorate/sdk/node";
import { parseTrustPolicy } from "quorate/sdk/steps";
import { testWallet } from "quorate/sdk/testing";
import { formatUnits, type Hex, parseUnits } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import * as z from "zod";
import { readJson } from "./files.ts";
import { addressSchema, readSettings, type Settings, STAND_IN_SAFE } from "./settings.ts";

const deploymentSchema = z.strictObject({
  version: z.literal(1),
  distributor: addressSchema,
  /** The ordinary key that gets the Safe's deposits. */
  operator: addressSchema,
  providers: z.array(addressSchema),
});

export type Deployment = z.infer<typeof deploymentSchema>;

/** The settings, and a connection to their market. */
export type Project = {
  readonly settings: Settings;
  readonly quorate: Connection;
  readonly client: MarketClient;
  /** What rewards and objection bonds are paid in. */
  readonly token: Token;
  /** What jobs are paid in. */
  readonly feeToken: Token;
  /** Has this chain's deployment, batches and link. */
  readonly folder: string;
  /** Whether nothing may be sent or written. */
  readonly isReview: boolean;
};

/** A project whose distributor is deployed. */
export type Payout = Project &
  Deployment & {
    /** Trusts only the distributor's providers. */
    readonly jobs: JobClient;
  };

export async function openProject(isReview: boolean): Promise<Project> {
  const settings = readSettings();
  const { network, safe } = settings;

  const options = { network, rpc: process.env.RPC_URL?.split(",") };
  const quorate = await connect({ ...options, ...(isReview ? createThrowawayKey() : { wallet: getWallet(network) }) });
  const { client } = quorate.client;

  const feeToken = quorate.token;
  if (feeToken === undefined) throw new Error("This network names no token to pay for jobs.");
  if (settings.token !== undefined && (await client.public.getCode({ address: settings.token })) === undefined)
    throw new Error(`There's no token at ${settings.token} on chain ${client.chainId}. Check "token" in rewards.json.`);

  const token =
    settings.token === undefined
      ? feeToken
      : { ...(await getToken(client, { token: settings.token })), address: settings.token };

  const isStandIn = safe === STAND_IN_SAFE && isLocalChain(client.chainId);
  if (!isStandIn && (await client.public.getCode({ address: safe })) === undefined)
    throw new Error(`There's no Safe at ${safe} on chain ${client.chainId}. Set "safe" in rewards.json.`);

  const folder = `deployments/${client.chainId}-${client.market.slice(2, 10).toLowerCase()}`;
  return { settings, quorate, client, token, feeToken, folder, isReview };
}

export function readDeployment({ folder }: Project): Deployment | undefined {
  return readJson(`${folder}/deployment.json`, deploymentSchema);
}

export function toPayout(project: Project, deployment: Deployment): Payout {
  const trustPolicy = parseTrustPolicy({ version: 1, allow: deployment.providers.map((provider) => ({ provider })) });
  return { ...project, ...deployment, jobs: createJobClient({ ...project.quorate.client, trustPolicy }) };
}

export function formatAmount(amount: bigint, { decimals, symbol }: Token): string {
  return `${formatUnits(amount, decimals)} ${symbol.replaceAll(/[^\w.$-]/g, "?").slice(0, 16)}`;
}

/** Unlike `parseUnits`, it never rounds. */
export function parseAmount(text: string, { decimals }: Token): bigint {
  const [, fraction = ""] = text.split(".");
  if (fraction.length > decimals) throw new Error(`${text} in rewards.json has more decimals than its token.`);
  return parseUnits(text, decimals);
}

export function formatTime(seconds: number): string {
  return `${new Date(seconds * 1_000).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

function getWallet(network: string): ReturnType<typeof testWallet> {
  const key = process.env.PRIVATE_KEY;
  if (!key && network === "local") return testWallet();
  if (!key) throw new Error("Set PRIVATE_KEY to an ordinary key with gas. To only look, use: npm run review");
  if (!/^0x[0-9a-f]{64}$/i.test(key)) throw new Error("PRIVATE_KEY has to be 0x and 64 hex digits.");
  return privateKeyToAccount(key as Hex);
}

/** An owner reviews a batch without any key of their own. */
function createThrowawayKey(): { readonly wallet: ReturnType<typeof testWallet>; readonly directory: string } {
  const directory = mkdtempSync(join(tmpdir(), "rewards-review-"));
  process.on("exit", () => rmSync(directory, { recursive: true, force: true }));
  return { wallet: privateKeyToAccount(generatePrivateKey()), directory };
}
