import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { isLocalChain } from "@quorate/chain";
import { FatalError } from "@quorate/core";
import { NETWORK_NAME, type Network, networkSchema } from "@quorate/sdk/internal";
import * as z from "zod";
import { parseFile } from "../input/json-file.ts";
import { safeWriteFile } from "./atomic-write.ts";

export { NETWORK_NAME, type Network, networkSchema };

/** The state folder's `config.json`. */
export type Config = {
  readonly version: 1;
  /** Name of the default network. */
  readonly network?: string | undefined;
  /** Name of the default key. */
  readonly account?: string | undefined;
  readonly networks: Readonly<Record<string, Network>>;
};

export function isLocal({ chainId }: Pick<Network, "chainId">): boolean {
  return isLocalChain(chainId);
}

const configSchema: z.ZodType<Config, unknown> = z.strictObject({
  version: z.literal(1),
  network: z.string().optional(),
  account: z.string().optional(),
  networks: z.record(z.string().regex(NETWORK_NAME), networkSchema),
});

/**
 * The state folder's absolute path: `--home`, `QUORATE_HOME` or `~/.quorate`.
 *
 * @throws FatalError `CONFIG_NO_HOME` if none is set and the user has no home directory.
 */
export function homeFolder(option: string | undefined, env: NodeJS.ProcessEnv): string {
  const named = option ?? env.QUORATE_HOME;
  if (named) return resolve(named);
  let folder = "";
  try {
    folder = homedir();
  } catch {
    // The user has no passwd entry.
  }
  if (folder === "") {
    throw new FatalError(
      "CONFIG_NO_HOME",
      "Can't find your home folder, because HOME isn't set. Choose a folder with --home or QUORATE_HOME.",
    );
  }
  return join(folder, ".quorate");
}

/**
 * Reads `config.json`. A missing file is an empty configuration.
 *
 * @throws FatalError `CONFIG_INVALID`, naming the file and each invalid field.
 */
export function readConfig(home: string): Config {
  const file = join(home, "config.json");
  let value: unknown;
  try {
    value = parseFile(file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return { version: 1, networks: {} };
    if (error instanceof SyntaxError) {
      throw new FatalError(
        "CONFIG_INVALID",
        `${file} can't be used. ${error.message}. Fix it, or move it away and add the network again.`,
        { cause: error },
      );
    }
    throw new FatalError(
      "CONFIG_INVALID",
      `${file} cannot be read. Check its permissions, or name another folder with --home.`,
      { cause: error },
    );
  }
  const parsed = configSchema.safeParse(value);
  if (!parsed.success) {
    throw new FatalError(
      "CONFIG_INVALID",
      `${file} is not usable:\n${z.prettifyError(parsed.error)}\nCorrect these fields.`,
    );
  }
  return parsed.data;
}

export function writeConfig(home: string, config: Config): void {
  safeWriteFile(join(home, "config.json"), `${JSON.stringify(configSchema.parse(config), null, 2)}\n`);
}

/** Makes a new key the default, unless there already is one. */
export function rememberKey({ config, home }: { readonly config: Config; readonly home: string }, name: string): void {
  if (config.account === undefined) writeConfig(home, { ...config, account: name });
}

/**
 * The network given with `--network`, or else the default.
 *
 * @throws FatalError `CONFIG_NO_NETWORK`, `CONFIG_UNKNOWN_NETWORK`
 */
export function chooseNetwork(config: Config, option: string | undefined): { name: string; network: Network } {
  const names = Object.keys(config.networks);
  const name = option ?? config.network ?? (names.length === 1 ? names[0] : undefined);
  if (name === undefined) {
    throw new FatalError(
      "CONFIG_NO_NETWORK",
      names.length === 0
        ? "No network is configured. Join a market with quorate join LINK. " +
            "For a local one, run quorate devnet start. It prints how to use it."
        : `Several networks are configured (${names.join(", ")}) and none is chosen. ` +
            "Name one with --network, or: quorate network use NAME.",
    );
  }
  const network = Object.hasOwn(config.networks, name) ? config.networks[name] : undefined;
  if (network === undefined) {
    throw new FatalError(
      "CONFIG_UNKNOWN_NETWORK",
      `There is no network "${name}". Known: ${names.join(", ") || "none"}. ` +
        "Use one of them, or join its market with quorate join LINK.",
    );
  }
  return { name, network };
}
