import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { createFaucet } from "@quorate/devnet/faucet";
import { freePorts } from "@quorate/testkit";
import type { NetworkConfig } from "@quorate/web/internal";
import { createRelayClient, type RelayClient } from "@quorate/wire";
import { type Address, createPublicClient, http, type PublicClient } from "viem";
import { dollars, organizations } from "../../../../packages/devnet/src/organizations.ts";
import type { SiteSettings } from "../../../../packages/devnet/src/queries/site-settings.ts";

const cli = fileURLToPath(new URL("../../../../scripts/quorate.ts", import.meta.url));

/** As the local market starts its chain. */
const BLOCK_TIME_MS = 1_000;

/** A running job market with its web app. */
export type JobMarket = {
  /** Address of the web app. */
  readonly url: string;
  readonly network: NetworkConfig;
  readonly rpc: string;
  readonly token: Address;
  readonly client: PublicClient;
  readonly relays: RelayClient;
  /** The compute providers, cheapest first. */
  readonly providers: readonly { readonly provider: Address; readonly organization: string }[];
  /** Sends whole test dollars, and gas money unless the account is a contract. */
  fund(account: Address, amount: number): Promise<void>;
  /** Tests use the `chain` fixture instead, which turns mining back on. */
  setMining(isOn: boolean): Promise<void>;
};

/** A whole local market, with real agents and data providers. */
export type WebMarket = JobMarket & {
  readonly folder: string;
  /** What a site needs to check this market's receipts. */
  readonly site: SiteSettings;
};

/** Implements {@link JobMarket.fund}. */
export async function fundAccount(
  { client, token }: Pick<JobMarket, "client" | "token">,
  account: Address,
  amount: number,
): Promise<void> {
  const isContract = (await client.getCode({ address: account })) !== undefined;
  await createFaucet(client, token).fund([{ account, tokens: dollars(amount), ...(!isContract && { ether: "5" }) }]);
}

/** Connects to the market that runs in a folder. */
export function connectToMarket(folder: string): WebMarket {
  const read = (...path: string[]) => JSON.parse(readFileSync(join(folder, ...path), "utf8"));
  const network: NetworkConfig = read("web.json").config.networks[0];
  const site: SiteSettings = read("site.json");
  const rpc = network.rpc[0] as string;
  const token = network.tokens[0]?.address as Address;
  const client = createPublicClient({ transport: http(rpc), pollingInterval: 250, cacheTime: 0 }) as PublicClient;
  return {
    url: site.app as string,
    folder,
    network,
    site,
    rpc,
    token,
    client,
    relays: createRelayClient(site.relays),
    providers: organizations.map(({ name, slug }) => ({
      provider: read(slug, "agent.json").provider,
      organization: name,
    })),
    fund: (account, amount) => fundAccount({ client, token }, account, amount),
    async setMining(isOn) {
      await client.request({ method: "evm_setIntervalMining", params: [isOn ? BLOCK_TIME_MS : 0] } as never);
    },
  };
}

/** How long a market may take to start. */
export const START_TIMEOUT_MS = 300_000;

/**
 * Starts a local market without its demo scenarios, in a temporary folder.
 *
 * @throws Error with its output if it doesn't start.
 */
export async function startWebMarket(): Promise<WebMarket & AsyncDisposable> {
  const scratch = mkdtempSync(join(tmpdir(), "quorate-web-"));
  const folder = join(scratch, "market");
  const port = await freePorts(6);
  const args = [cli, "devnet", "start", "--no-demo", "--port", String(port), "--folder", folder];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const stop = async (): Promise<void> => {
    child.kill("SIGINT");
    await ended;
    rmSync(scratch, { recursive: true, force: true });
  };
  let output = "";
  let timer: NodeJS.Timeout | undefined;
  try {
    await new Promise<void>((resolve, reject) => {
      timer = setTimeout(() => reject(new Error(`The market didn't start in time:\n${output}`)), START_TIMEOUT_MS);
      const onData = (chunk: Buffer): void => {
        output += chunk.toString();
        if (/web app\s+http:/.test(output)) resolve();
      };
      child.stdout.on("data", onData);
      child.stderr.on("data", onData);
      void ended.then(() => reject(new Error(`The market stopped:\n${output}`)));
    });
    return { ...connectToMarket(folder), [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stop();
    throw error;
  } finally {
    clearTimeout(timer);
  }
}
