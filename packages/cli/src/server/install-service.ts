import { chownSync, existsSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { FatalError, shellWord } from "@quorate/core/internal";
import type { Command } from "commander";
import { createServiceKey, isServicePassphrase } from "../account/service-key.ts";
import { type Context, isPassphraseTyped, reloadContext } from "../framework/context.ts";
import { getProxyVariables } from "../framework/proxy.ts";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";
import { renderEnvironment, renderUnit, type ServiceUnit } from "./service-unit.ts";
import { DATA_PROVIDER_UNIT_NAME } from "./unit-command.ts";

export type InstallOptions = {
  readonly print?: boolean;
  readonly force?: boolean;
  /** Whether the service gets a passphrase of its own. By default, if it has one, or in place of a typed one. */
  readonly copiesKey?: boolean;
};

/** A server that can run as a systemd service. */
export type Server = {
  /** The command group that has its `start` command. */
  readonly name: "provider" | "data-provider" | "relay" | "worker";
  /** Name of its signing key, if any. */
  readonly key?: string;
  /** Options for its `start` command. */
  readonly options?: readonly string[];
  /** A folder that it writes to besides the state folder. */
  readonly folder?: string;
};

/** Where unit files and their secrets are stored. */
export type UnitLocation = {
  /** Root installs system units. Other users install user units. */
  readonly isSystem: boolean;
  readonly units: string;
  readonly secrets: string;
};

function getUnitLocation(): UnitLocation {
  if (process.getuid?.() === 0) return { isSystem: true, units: "/etc/systemd/system", secrets: "/etc/quorate" };
  const settings = process.env.XDG_CONFIG_HOME || join(homedir(), ".config");
  return { isSystem: false, units: join(settings, "systemd", "user"), secrets: join(settings, "quorate") };
}

/** A unit keeps its name, or installing it again would leave two for one server. */
export function getUnitName({ name }: Server): string {
  return `quorate-${toUnitWord(name)}`;
}

function toUnitWord(name: Server["name"]): string {
  return name === "data-provider" ? DATA_PROVIDER_UNIT_NAME : name;
}

/** Registers a server's `install` command. */
export function installCommand(group: Command): Command {
  return group
    .command("install")
    .description("install it as a systemd service that starts on boot")
    .option("--print", "print the unit file without installing it")
    .option("--force", "replace an existing unit file");
}

/**
 * Writes a systemd unit for a server: a system unit as root, otherwise a user unit.
 *
 * @throws FatalError `SERVICE_EXISTS`, `USAGE_SERVICE`, `PASSPHRASE_WRONG`
 */
export async function install(
  context: Context,
  server: Server,
  options: InstallOptions,
  place: UnitLocation = getUnitLocation(),
): Promise<void> {
  const { home, output } = context;
  const { name, key, folder } = server;
  const { isSystem } = place;
  const unit = getUnitName(server);
  const file = join(place.units, `${unit}.service`);

  const savedFile = join(place.secrets, `${unit}.passphrase`);
  const { copiesKey = isPassphraseTyped(context) || keepsOwnPassphrase(context, savedFile) } = options;
  const givenFile = copiesKey ? undefined : context.options.passphraseFile;
  const passphraseFile = key === undefined ? undefined : resolve(givenFile ?? savedFile);

  const folders = [home, ...(folder === undefined || folder.startsWith(join(home, "/")) ? [] : [folder])];
  const owner = statSync(home, { throwIfNoEntry: false });
  const variables = getProxyVariables(process.env);
  const names = Object.keys(variables).join(", ");
  const environmentFile = names === "" ? undefined : join(place.secrets, `${unit}.env`);

  const render = (group: string): string =>
    renderUnit({
      description: `Quorate ${group}`,
      command: buildStartCommand(context, group, server),
      passphraseFile,
      environmentFile,
      folders,
      ...(isSystem ? { uid: owner?.uid ?? 0 } : {}),
    });
  const text = render(name);

  if (options.print === true) {
    output.result({ file, unit: text }, [text.trimEnd()]);
    if (passphraseFile !== undefined && !existsSync(passphraseFile))
      output.step(
        `if you install it by hand, put the passphrase of ${key} in ${passphraseFile} and make that file private`,
      );
    if (environmentFile !== undefined && !existsSync(environmentFile))
      output.step(`if you install it by hand, set ${names} in ${environmentFile} and make that file private`);
    return;
  }

  if (process.platform !== "linux")
    throw new FatalError(
      "USAGE_SERVICE",
      "Services are made for systemd, which runs on Linux only. Find another way to keep the start command running.",
    );
  // One that only differs by running `domain start` is the same unit.
  const isOther = existsSync(file) && ![text, render(toUnitWord(name))].includes(readFileSync(file, "utf8"));
  if (isOther && options.force !== true) {
    throw new FatalError(
      "SERVICE_EXISTS",
      `${file} already exists with different content. ` +
        "See the new one with install --print, or replace it with install --force. What you changed with systemctl edit stays.",
    );
  }

  if (key !== undefined && passphraseFile !== undefined) await savePassphrase(context, key, passphraseFile, copiesKey);
  if (environmentFile !== undefined) {
    safeWriteFile(environmentFile, renderEnvironment(variables));
    output.step(`wrote ${names} to ${environmentFile}, which only you can read`);
  }

  for (const path of folders) {
    if (existsSync(path)) continue;
    mkdirSync(path, { recursive: true, mode: 0o700 });
    if (isSystem && owner !== undefined) chownSync(path, owner.uid, owner.gid);
  }
  safeWriteFile(file, text, SHARED);

  if (isSystem && (owner?.uid ?? 0) === 0)
    output.warn(
      `The service will run as root, because ${home} belongs to root. ` +
        "Give the folder to a user of its own, then install again.",
    );
  if (process.execPath.includes("/quorate/parts/"))
    output.step(`the service runs ${process.execPath}. If you clear that cache, install the service again`);

  const systemctl = isSystem ? "systemctl" : "systemctl --user";
  output.result({ file, unit: text, passphraseFile }, [
    `Wrote ${file}`,
    `Next: ${systemctl} daemon-reload && ${systemctl} enable --now ${unit}` +
      `${isSystem ? "" : " && loginctl enable-linger"}`,
    `Its log: journalctl ${isSystem ? "" : "--user "}-fu ${unit}`,
  ]);
}

/** The command line that starts the server. It pins the state folder and network, in case the defaults change. */
function buildStartCommand(context: Context, group: string, { options = [] }: Server): ServiceUnit["command"] {
  const launcher = process.argv[1] as string;
  const { network } = context.options;
  // A relay may get its markets from a config file instead.
  const hasNoNetwork = network === undefined && Object.keys(context.config.networks).length === 0;
  const chosen = hasNoNetwork ? [] : ["--network", context.network().name];
  return [process.execPath, launcher, "--home", context.home, ...chosen, group, "start", ...options];
}

/** The operator's passphrase may open the account's key, so it replaces the service's own only if its file is named. */
function keepsOwnPassphrase({ options }: Context, savedFile: string): boolean {
  if (options.passphraseFile !== undefined || !existsSync(savedFile)) return false;
  return isServicePassphrase(readFileSync(savedFile, "utf8").trim());
}

/** A service can't prompt, so the passphrase goes into a private file. */
async function savePassphrase(context: Context, key: string, file: string, copiesKey: boolean): Promise<void> {
  const agent = reloadContext(context, { account: key });
  await agent.account();
  const passphrase = await agent.passphrase();

  if (copiesKey) {
    const own = isServicePassphrase(passphrase) ? passphrase : await createServiceKey(context.home, key, passphrase);
    safeWriteFile(file, `${own}\n`);
    context.output.step(`wrote a passphrase that opens only ${key} to ${file}, which only you can read`);
  } else if (context.options.passphraseFile === undefined) {
    safeWriteFile(file, `${passphrase}\n`);
    context.output.step(`wrote the passphrase of ${key} to ${file}, which only you can read`);
  } else if ((statSync(file).mode & 0o077) !== 0) {
    throw new FatalError(
      "USAGE_PASSPHRASE_FILE",
      `Others can read ${file}. Nothing was installed. Make it private first: chmod 600 ${shellWord(file)}`,
    );
  }
}
