import { chownSync, existsSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { FatalError, shellWord } from "@quorate/core";
import { loadKeystore } from "@quorate/service";
import type { Command } from "commander";
import { type Context, passphraseOf } from "./context.ts";
import { keyFile } from "./key-files.ts";
import { type ServiceUnit, unitText } from "./service-unit.ts";
import { SHARED, writeWhole } from "./write-whole.ts";

/** Options of `install`. */
export type InstallOptions = { readonly print?: boolean; readonly force?: boolean };

/** A server of the command line that a service can keep running. */
export type Server = {
  /** Group of commands whose `start` it is. */
  readonly name: "provider" | "domain" | "relay" | "worker";
  /** Name of the key that it signs with, if any. */
  readonly key?: string;
  /** Options of its `start`. */
  readonly options?: readonly string[];
  /** Folder that it writes to besides the state folder. */
  readonly folder?: string;
};

/** Where units are kept, and what they need. */
export type UnitPlace = {
  /** Root's units run for the system, those of others for their user. */
  readonly isSystem: boolean;
  /** Folder of the units. */
  readonly units: string;
  /** Folder for passphrases. */
  readonly secrets: string;
};

function unitPlace(): UnitPlace {
  if (process.getuid?.() === 0) return { isSystem: true, units: "/etc/systemd/system", secrets: "/etc/quorate" };
  const settings = process.env.XDG_CONFIG_HOME || join(homedir(), ".config");
  return { isSystem: false, units: join(settings, "systemd", "user"), secrets: join(settings, "quorate") };
}

/**
 * Adds the command that makes a service of a server.
 *
 * @param group - Its group of commands.
 */
export function installCommand(group: Command): Command {
  return group
    .command("install")
    .description("keep it running with systemd, also after a restart")
    .option("--print", "show the service, and write nothing")
    .option("--force", "replace the service that is there");
}

/**
 * Writes a unit of systemd that runs a server: one of the system as root, else one of the user's own.
 *
 * @param context - Of the command.
 * @param server - What is to run.
 * @param options - As typed.
 * @param place - Where units are kept; that of whoever runs the command unless told.
 * @throws FatalError `SERVICE_EXISTS`, `USAGE_SERVICE`, `PASSPHRASE_WRONG`
 */
export async function install(
  context: Context,
  server: Server,
  options: InstallOptions,
  place: UnitPlace = unitPlace(),
): Promise<void> {
  const { home, output } = context;
  const { name, key, folder } = server;
  const { isSystem } = place;
  const unit = `quorate-${name}`;
  const file = join(place.units, `${unit}.service`);
  const passphraseFile =
    key === undefined
      ? undefined
      : resolve(context.options.passphraseFile ?? join(place.secrets, `${unit}.passphrase`));
  const folders = [home, ...(folder === undefined || folder.startsWith(join(home, "/")) ? [] : [folder])];
  const owner = statSync(home, { throwIfNoEntry: false });
  const text = unitText({
    description: `Quorate ${name}`,
    command: commandOf(context, server),
    passphraseFile,
    folders,
    ...(isSystem ? { uid: owner?.uid ?? 0 } : {}),
  });
  if (options.print === true) {
    output.result({ file, unit: text }, [text.trimEnd()]);
    if (passphraseFile !== undefined && !existsSync(passphraseFile))
      output.step(
        `if you install it by hand, put the passphrase of ${key} in ${passphraseFile} and make that file private`,
      );
    return;
  }
  if (process.platform !== "linux")
    throw new FatalError(
      "USAGE_SERVICE",
      "Services are made for systemd, which runs on Linux only. Find another way to keep the start command running.",
    );
  if (existsSync(file) && readFileSync(file, "utf8") !== text && options.force !== true) {
    throw new FatalError(
      "SERVICE_EXISTS",
      `${file} already exists with different content. See the new one with --print, or replace it with --force. What you changed with systemctl edit stays.`,
    );
  }
  if (key !== undefined && passphraseFile !== undefined) await keepPassphrase(context, key, passphraseFile);
  for (const path of folders) {
    if (existsSync(path)) continue;
    mkdirSync(path, { recursive: true, mode: 0o700 });
    if (isSystem && owner !== undefined) chownSync(path, owner.uid, owner.gid);
  }
  writeWhole(file, text, SHARED);
  if (isSystem && (owner?.uid ?? 0) === 0)
    output.warn(
      `The service will run as root, because ${home} belongs to root. Give the folder to a user of its own, then install again.`,
    );
  const systemctl = isSystem ? "systemctl" : "systemctl --user";
  output.result({ file, unit: text, passphraseFile }, [
    `Wrote ${file}`,
    `Next: ${systemctl} daemon-reload && ${systemctl} enable --now ${unit}${isSystem ? "" : " && loginctl enable-linger"}`,
    `Its log: journalctl ${isSystem ? "" : "--user "}-fu ${unit}`,
  ]);
}

/** The command line that starts the server where this one works, whatever is the default later. */
function commandOf(context: Context, { name, options = [] }: Server): ServiceUnit["command"] {
  const launcher = process.argv[1] as string;
  const { network } = context.options;
  // A relay may have its markets from a file.
  const isAlone = network === undefined && Object.keys(context.config.networks).length === 0;
  const chosen = isAlone ? [] : ["--network", context.network().name];
  return [process.execPath, launcher, "--home", context.home, ...chosen, name, "start", ...options];
}

/** The service can't ask: a file that nobody else reads has the passphrase. */
async function keepPassphrase(context: Context, key: string, file: string): Promise<void> {
  const passphrase = await passphraseOf(context, `Passphrase of ${key}: `);
  await loadKeystore(keyFile(context.home, key), passphrase);
  if (context.options.passphraseFile === undefined) {
    writeWhole(file, `${passphrase}\n`);
    context.output.step(`wrote the passphrase of ${key} to ${file}, which only you can read`);
  } else if ((statSync(file).mode & 0o077) !== 0) {
    throw new FatalError(
      "USAGE_PASSPHRASE_FILE",
      `Others can read ${file}. Nothing was installed. Make it private first: chmod 600 ${shellWord(file)}`,
    );
  }
}
