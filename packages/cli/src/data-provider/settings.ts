import { existsSync } from "node:fs";
import { join } from "node:path";
import { chainOf } from "@quorate/chain/internal";
import { type Address, addressSetting, FatalError } from "@quorate/core/internal";
import * as z from "zod";
import { readMembership } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { requireQueryMarket } from "../framework/context.ts";
import { parseFile } from "../input/json-file.ts";
import { countProxies } from "../server/proxies.ts";
import { readWorkers } from "../server/workers-file.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { locateProvingKeys } from "./proving-keys.ts";

export function dataProviderFolder(home: string): string {
  return join(home, "domain");
}

/** An offer as `domain.json` stores it. Amounts are decimal strings in base units. */
export type OfferSettings = {
  readonly dataset: string;
  readonly circuit: string;
  readonly verifier: string;
  readonly token: string;
  readonly price: string;
  readonly bond: string;
  readonly window: number;
};

/**
 * A data provider's settings. `data-provider init` writes them, and the operator may add any agent setting, which the
 * agent validates. Chain, market, RPC endpoints, relays and confirmations default to the network's.
 */
export type DataProviderSettings = Readonly<Record<string, unknown>> & {
  readonly version: 1;
  /** The account that owns the bond and the datasets. */
  readonly provider: Address;
  /** Name of the agent's key file. */
  readonly agentKey: string;
  /** The agent keys that it replaced, oldest first. Setup keeps them revoked. */
  readonly formerAgents?: readonly Address[] | undefined;
  readonly name: string;
  readonly offers: readonly OfferSettings[];
  readonly maxRecordAgeS?: number | undefined;
  /** What one native coin is worth, in base units by token. Only `earnings` uses it. */
  readonly coinRates?: Readonly<Record<string, string>> | undefined;
};

const settingsSchema = z.looseObject({
  version: z.literal(1),
  provider: addressSetting,
  agentKey: z.string().min(1),
  formerAgents: z.array(addressSetting).optional(),
  name: z.string().min(1),
  offers: z.array(z.looseObject({ dataset: z.string() })),
  maxRecordAgeS: z.int().positive().optional(),
  coinRates: z.record(addressSetting, z.string().regex(/^\d+$/)).optional(),
});

function settingsFile(home: string): string {
  return join(dataProviderFolder(home), "domain.json");
}

/**
 * Reads the data provider's settings, or returns undefined before `data-provider init`.
 *
 * @throws FatalError `CONFIG_INVALID`, naming the invalid fields.
 */
export function findDataProviderSettings(home: string): DataProviderSettings | undefined {
  const file = settingsFile(home);
  if (!existsSync(file)) return undefined;
  let json: unknown;
  try {
    json = parseFile(file);
  } catch (error) {
    throw new FatalError("CONFIG_INVALID", `${file} can't be used. ${(error as Error).message}. Repair it.`, {
      cause: error,
    });
  }
  const parsed = settingsSchema.safeParse(json);
  if (parsed.success) return parsed.data as unknown as DataProviderSettings;
  throw new FatalError(
    "CONFIG_INVALID",
    `${file} is not usable:\n${z.prettifyError(parsed.error)}\nCorrect these fields.`,
  );
}

/**
 * Reads the data provider's settings.
 *
 * @throws FatalError `CONFIG_NO_DOMAIN` before `data-provider init`, `CONFIG_INVALID`.
 */
export function readDataProviderSettings(home: string): DataProviderSettings {
  const settings = findDataProviderSettings(home);
  if (settings !== undefined) return settings;
  throw new FatalError(
    "CONFIG_NO_DOMAIN",
    `There's no data provider in ${home} yet. ` +
      "Make one with quorate join LINK --data-provider FILE, or without a link, with quorate data-provider setup.",
  );
}

/** Writes the settings atomically, and returns the file's path. */
export function writeDataProviderSettings(home: string, settings: DataProviderSettings): string {
  safeWriteFile(settingsFile(home), `${JSON.stringify(settings, null, 2)}\n`);
  return settingsFile(home);
}

export function dataProviderDataFolder(home: string): string {
  return join(dataProviderFolder(home), "data");
}

/** Where the agent remembers the proving keys that it has verified. */
export function verifiedKeysFolder(home: string): string {
  return join(dataProviderDataFolder(home), "verified-keys");
}

/** The agent's configuration: the network's settings, overridden by the operator's. */
export function buildDataProviderConfig(
  context: Context,
  stored: DataProviderSettings = readDataProviderSettings(context.home),
): Readonly<Record<string, unknown>> {
  const { network } = context.network();
  const {
    version: _version,
    agentKey: _agentKey,
    formerAgents: _formerAgents,
    coinRates: _rates,
    ...settings
  } = stored;
  const login = settings.login as { readonly redirectUri?: string } | undefined;

  return {
    chainId: network.chainId,
    market: requireQueryMarket(context),
    fromBlock: network.fromBlock,
    rpcUrls: network.rpc,
    ...(network.rpcLimits === undefined ? {} : { rpcLimits: network.rpcLimits }),
    gas: {
      maxFeePerGasWei: String(Math.floor((network.maxFeeGwei ?? chainOf(network.chainId)?.maxFeeGwei ?? 200) * 1e9)),
    },
    finality: { confirmations: network.confirmations },
    relays: network.relays.length === 0 ? undefined : { urls: network.relays, market: network.market },
    workers: readWorkers(context.home),
    trustProxy: countProxies(readMembership(context).dataProviderUrl, login?.redirectUri),
    ...settings,
    prover: locateProvingKeys(dataProviderFolder(context.home), settings.prover),
    dataDir: dataProviderDataFolder(context.home),
  };
}
