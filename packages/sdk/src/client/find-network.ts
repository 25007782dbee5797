import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { chainOf, isLocalChain } from "@quorate/chain/internal";
import { decodeText, FatalError } from "@quorate/core/internal";
import { readWrittenJson } from "@quorate/core/internal/node";
import * as z from "zod";
import {
  NETWORK_NAME,
  type Network,
  type NetworkFile,
  networkSchema,
  parseNetworkFile,
} from "../chain/clients/network.ts";

/** A network, and where it came from. */
export type FoundNetwork = {
  /** Its `rpc` is empty if a file lists no endpoint. */
  readonly network: Network;
  /** The command line's state folder that has it, if it was found by name. */
  readonly folder?: string;
};

/** The state folder of a local market's requester, relative to where the market was started. */
const LOCAL_MARKET = join(".quorate", "devnet", "requester");

const configSchema = z.object({ version: z.literal(1), networks: z.record(z.string(), z.unknown()) });

/** The command line's state folder. */
export function getDefaultHome(): string {
  // biome-ignore lint/plugin: a network's name must mean the same as on the command line.
  return resolve(process.env.QUORATE_HOME || join(homedir(), ".quorate"));
}

/**
 * Finds a network by its name, by the path of its file, or in that file's JSON.
 *
 * @throws FatalError `USAGE_FILE`, `CONFIG_INVALID`, `CONFIG_UNKNOWN_NETWORK`
 */
export function findNetwork(source: string | object, home: string): FoundNetwork {
  if (typeof source === "string" && NETWORK_NAME.test(source)) return findByName(source, home);

  return { network: completeNetwork(parseNetworkFile(readSource(source))) };
}

/** Adds the defaults for what a network file leaves to each member. */
export function completeNetwork(file: NetworkFile): Network {
  const confirmations = isLocalChain(file.chainId) ? 1 : (chainOf(file.chainId)?.confirmations ?? 2);
  return { rpc: [], ...file, confirmations };
}

function readSource(source: string | object): unknown {
  if (source instanceof URL) return readJsonFile(source);
  if (typeof source !== "string") return source;
  return source.trimStart().startsWith("{") ? parseJson(source, "The network") : readJsonFile(source);
}

function findByName(name: string, home: string): FoundNetwork {
  const saved = readNetworks(home);
  if (Object.hasOwn(saved, name)) return { network: parseSaved(saved[name], name, home), folder: home };

  const folder = resolve(LOCAL_MARKET);
  const local = name === "local" ? readNetworks(folder).local : undefined;
  const network = local === undefined ? undefined : parseSaved(local, name, folder);
  // A folder that came with someone's project mustn't point a wallet at real money.
  if (network !== undefined && isLocalChain(network.chainId)) return { network, folder };

  const advice =
    name === "local"
      ? "Start a local market in this folder with quorate devnet start."
      : `Pass the market's link, or the path of its file, such as ./${name}.json.`;
  throw new FatalError(
    "CONFIG_UNKNOWN_NETWORK",
    `There is no network "${name}" in ${home}. Known: ${Object.keys(saved).join(", ") || "none"}. ${advice}`,
  );
}

function readNetworks(folder: string): Readonly<Record<string, unknown>> {
  const file = join(folder, "config.json");
  if (!existsSync(file)) return {};
  const { data, error } = configSchema.safeParse(readJsonFile(file));
  if (data !== undefined) return data.networks;
  throw new FatalError("CONFIG_INVALID", `${file} is not usable:\n${z.prettifyError(error)}\nCorrect these fields.`);
}

function parseSaved(json: unknown, name: string, folder: string): Network {
  const { data, error } = networkSchema.safeParse(json);
  if (data !== undefined) return data;
  throw new FatalError(
    "CONFIG_INVALID",
    `Network "${name}" in ${folder} is not usable:\n${z.prettifyError(error)}\nCorrect these fields.`,
  );
}

/**
 * Reads a JSON file, which may have comments.
 *
 * @throws FatalError `USAGE_FILE`
 */
export function readJsonFile(path: string | URL): unknown {
  let text: string;
  try {
    text = decodeText(readFileSync(path));
  } catch (cause) {
    const shown = typeof path === "string" ? resolve(path) : path.href;
    throw new FatalError("USAGE_FILE", `${shown} can't be read. Check the path and its permissions.`, { cause });
  }
  return parseJson(text, String(path));
}

function parseJson(text: string, what: string): unknown {
  try {
    return readWrittenJson(text);
  } catch (cause) {
    throw new FatalError("USAGE_FILE", `${what} isn't JSON. ${(cause as Error).message}.`, { cause });
  }
}
