// Writes a Compose project for a state folder's servers. Each container gets a state folder of its own, with only what
// its command needs, so none of them ever has the account's key or its passphrase.

import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { type Address, FatalError, shellWord } from "@quorate/core/internal";
import { copyKeystore } from "@quorate/service/internal";
import { isAddressEqual } from "viem";
import { requireKeyFile } from "../account/external-accounts.ts";
import { keyFile, keyFolder, readKeyAddress } from "../account/key-files.ts";
import { dataProviderFolder, findDataProviderSettings, writeDataProviderSettings } from "../data-provider/settings.ts";
import { getMarketFolder, readMembership } from "../directory/store.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { findKeyFolder } from "../network/key-files.ts";
import { getInstallation } from "../parts.ts";
import { hasProvider, providerFolder, readProvider, writeProvider } from "../provider/settings.ts";
import { readRelaySettings, relaySettingsFile } from "../server/relay-settings.ts";
import { CONTAINER_ID, SHARED, safeWriteFile } from "../state/atomic-write.ts";
import { writeConfig } from "../state/config.ts";
import { HEADER, type Mount, renderCaddyfile, renderCompose, type Service } from "./compose-file.ts";

type Listener = { readonly host?: string; readonly port?: number };

/** A service, and what to put into its state folder. */
type Plan = Omit<Service, "mounts"> & {
  /** Folders that it shares with the operator's state folder. */
  readonly shared: readonly Omit<Mount, "target">[];
  readonly agent?: { readonly agentKey: string; readonly provider: Address };
};

const STATE = "/state";
const PASSPHRASE_FILE = "agent.passphrase";
const HEALTH_PORTS = { provider: 7_601, dataProvider: 7_501 };

export function getComposeFolder(context: Context): string {
  return `quorate-${context.network().name}`;
}

export function describeComposeUp(folder: string): string {
  return `docker compose --project-directory ${shellWord(folder)} up --detach --build`;
}

/** `quorate compose` */
export async function compose(context: Context, named: string | undefined): Promise<void> {
  const folder = named ?? getComposeFolder(context);
  const services = await writeCompose(context, folder);
  context.output.result({ folder: resolve(folder), services }, [
    `Wrote ${join(folder, "compose.yaml")}, with ${new Intl.ListFormat("en").format(services)}. Keep the folder private.`,
    `Stop those that run outside Docker. Then: ${describeComposeUp(folder)} --force-recreate`,
  ]);
}

/**
 * @returns The services' names.
 * @throws FatalError `FILE_EXISTS`, `USAGE_SERVICE`
 */
export async function writeCompose(context: Context, folder: string): Promise<readonly string[]> {
  requireOwnFolder(folder);
  const plans = [planServer(context), planProvider(context), planDataProvider(context)].flatMap((plan) => plan ?? []);
  if (plans.length === 0)
    throw new FatalError(
      "USAGE_SERVICE",
      `${context.home} has no server or agent. Run quorate join or quorate serve first.`,
    );

  // A wrong passphrase fails before anything is replaced.
  for (const { agent } of plans) if (agent !== undefined) await unlockAgent(context, agent);

  const services = plans.map((plan) => toService(context, plan));
  const { root, node } = getInstallation();
  const user = chooseUser(context.home);
  safeWriteFile(join(folder, "compose.yaml"), renderCompose(services, { context: root, node, user }), SHARED);
  safeWriteFile(join(folder, ".gitignore"), "/state\n", SHARED);
  const caddyfile = renderCaddyfile(services);
  if (caddyfile !== undefined) safeWriteFile(join(folder, "Caddyfile"), caddyfile, SHARED);

  for (const plan of plans) await writeState(context, plan, join(folder, "state", plan.name));
  if (process.getuid?.() === 0) {
    const mounted = services.flatMap(({ mounts }) => mounts.map(({ source }) => resolve(folder, source)));
    // It doesn't follow the links that a container may have left.
    execFileSync("chown", ["-hR", user, ...mounted]);
  }
  return plans.map(({ name }) => name);
}

/** Containers run as the state folder's owner, unless that's root. */
function chooseUser(home: string): string {
  const { uid, gid } = statSync(home);
  return uid === 0 ? `${CONTAINER_ID}:${CONTAINER_ID}` : `${uid}:${gid}`;
}

function requireOwnFolder(folder: string): void {
  if (!existsSync(folder) || readdirSync(folder).length === 0) return;

  const file = join(folder, "compose.yaml");
  if (existsSync(file) && readFileSync(file, "utf8").startsWith(HEADER)) return;
  throw new FatalError("FILE_EXISTS", `${folder} has other files. Name a new folder: quorate compose FOLDER`);
}

function planServer(context: Context): Plan | undefined {
  const { server: url } = readMembership(context);
  if (url === undefined) return undefined;

  const settings = readRelaySettings(context.home, undefined);
  const file = relaySettingsFile(context.home);
  if (settings.dataDir !== undefined)
    throw new FatalError(
      "USAGE_SERVICE",
      `A container keeps the relay's data in ${dirname(file)}. Move it there, and remove dataDir from ${file}.`,
    );

  const upstream = toAddress(settings as Listener, 7_400);
  return {
    name: "server",
    command: ["serve"],
    shared: [{ source: dirname(file) }],
    readyUrl: `http://${upstream}/ready`,
    route: { url, upstream },
  };
}

function planProvider({ home }: Context): Plan | undefined {
  if (!hasProvider(home)) return undefined;

  const settings = readProvider(home);
  const health = { ...settings.health, port: settings.health.port || HEALTH_PORTS.provider };
  writeProvider(home, { ...settings, health });
  return {
    name: "provider",
    // Docker doesn't let bubblewrap create namespaces.
    command: ["provider", "start", "--isolation", "process"],
    shared: shareAgentFolder(providerFolder(home)),
    readyUrl: `http://${toAddress(health)}/ready`,
    agent: settings,
  };
}

function planDataProvider(context: Context): Plan | undefined {
  const { home } = context;
  const settings = findDataProviderSettings(home);
  if (settings === undefined) return undefined;

  const { health: known, listen } = settings as { readonly health?: Listener; readonly listen?: Listener };
  const health = { ...known, port: known?.port || HEALTH_PORTS.dataProvider };
  writeDataProviderSettings(home, { ...settings, health });
  const { dataProviderUrl: url } = readMembership(context);
  return {
    name: "data-provider",
    command: ["data-provider", "start"],
    shared: shareAgentFolder(dataProviderFolder(home)),
    readyUrl: `http://${toAddress(health)}/ready`,
    route: url === undefined ? undefined : { url, upstream: toAddress(listen ?? {}, 7_500) },
    agent: settings,
  };
}

/** The settings are read-only, because commands that hold the account's key act on them. */
function shareAgentFolder(folder: string): Plan["shared"] {
  return [{ source: folder, isReadOnly: true }, { source: join(folder, "data") }];
}

function toAddress({ host = "127.0.0.1", port }: Listener, defaultPort?: number): string {
  const reachable = ["0.0.0.0", "::"].includes(host) ? "127.0.0.1" : host;
  return `${reachable.includes(":") ? `[${reachable}]` : reachable}:${port ?? defaultPort}`;
}

function toService({ home }: Context, { shared, agent, ...plan }: Plan): Service {
  const secret = agent === undefined ? [] : ["--passphrase-file", `${STATE}/${PASSPHRASE_FILE}`];
  const mounts = shared.map((mount) => ({
    ...mount,
    target: `${STATE}/${relative(home, mount.source).replaceAll("\\", "/")}`,
  }));
  return {
    ...plan,
    command: [...plan.command, "--home", STATE, ...secret],
    mounts: [{ source: `./state/${plan.name}`, target: STATE }, ...mounts],
  };
}

async function unlockAgent(context: Context, { agentKey, provider }: NonNullable<Plan["agent"]>): Promise<void> {
  requireKeyFile(context.home, agentKey);
  if (isAddressEqual(readKeyAddress(context.home, agentKey), provider))
    throw new FatalError(
      "USAGE_SERVICE",
      "Your agent signs with your account's key, which must stay out of containers. Give it its own with --agent-key.",
    );
  await context.account(agentKey);
}

async function writeState(context: Context, { shared, agent }: Plan, state: string): Promise<void> {
  const { home } = context;
  const { name, network } = reloadContext(context).network();
  const locate = (path: string): string => join(state, relative(home, path));

  // The container may have left links here, which a write would follow. Its own data is in the shared folders.
  rmSync(state, { recursive: true, force: true });
  writeConfig(state, { version: 1, network: name, networks: { [name]: network } });

  const extra = agent === undefined ? findKeyFolder(context) : join(home, "workers.json");
  for (const path of [getMarketFolder(context), join(home, "tokens.json"), extra])
    if (path !== undefined && existsSync(path)) cpSync(path, locate(path), { recursive: true });

  // Docker would create missing mount points as root.
  for (const path of shared.flatMap(({ source }) => [source, locate(source)]))
    mkdirSync(path, { recursive: true, mode: 0o700 });
  if (agent === undefined) return;

  const file = keyFile(home, agent.agentKey);
  const current = await reloadContext(context, { account: agent.agentKey }).passphrase();
  const passphrase = randomBytes(32).toString("hex");
  await copyKeystore(file, current, keyFolder(state), { passphrase, name: basename(file) });
  safeWriteFile(join(state, PASSPHRASE_FILE), `${passphrase}\n`);
}
