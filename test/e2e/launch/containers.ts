// Stands in for `docker compose up`. Compose validates the file, and each service's command runs under bubblewrap, with
// the service's mounts and none of the party's other files. No image is built.
import assert from "node:assert/strict";
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "@quorate/core/internal";
import { until } from "@quorate/testkit";
import { getCondaProgram } from "../../../scripts/test/conda.ts";
import type { Running, User } from "../support/user.ts";
import type { Party } from "./guide.ts";

type Service = {
  readonly command: readonly string[];
  readonly user?: string;
  readonly build?: { readonly context: string; readonly dockerfile: string; readonly args: { NODE_VERSION: string } };
  readonly volumes: readonly { type: string; source: string; target: string; read_only?: boolean }[];
  readonly healthcheck?: { readonly test: readonly string[] };
};

export type Container = Running & { readonly mounts: readonly string[] };

const SYSTEM = ["/usr", "/bin", "/lib", "/lib64", "/etc", "/sys"].flatMap((path) => ["--ro-bind-try", path, path]);
const PATIENCE = { timeoutMs: 300_000, everyMs: 1_000 };

/** Starts the services of a `docker compose … up` line, and waits until they're healthy. */
export async function composeUp(user: User, party: Party, line: string): Promise<Readonly<Record<string, Container>>> {
  const [, project] = /^docker compose (--project-directory \S+) up\b/.exec(line) ?? assert.fail(line);
  const config = await party.run(`${shellWord(getCondaProgram("docker-compose"))} ${project} config --format json`);
  const services: Record<string, Service> = JSON.parse(config).services;

  const containers: Record<string, Container> = {};
  for (const [name, service] of Object.entries(services)) containers[name] = await startService(user, party, service);
  return containers;
}

async function startService(user: User, party: Party, service: Service): Promise<Container> {
  const { command, build, volumes, healthcheck } = service;
  const authority = party.env.NODE_EXTRA_CA_CERTS as string;
  const volume = join(party.folder, "volume");
  mkdirSync(volume, { recursive: true });

  const mounts = volumes.flatMap(({ type, source, target, read_only }) => [
    read_only ? "--ro-bind" : "--bind",
    type === "bind" ? source : volume,
    target,
  ]);
  const image = build === undefined ? getCaddyImage() : getQuorateImage(build, authority);
  const sandbox = [
    "bwrap",
    "--die-with-parent",
    "--unshare-pid",
    "--clearenv",
    "--setenv",
    "PATH",
    "/image:/usr/bin",
    ...SYSTEM,
  ];
  const scratch = [
    "--proc",
    "/proc",
    "--dev",
    "/dev",
    "--perms",
    "1777",
    "--tmpfs",
    "/tmp",
    "--setenv",
    "HOME",
    "/tmp",
  ];
  const inside = (words: readonly string[]): string =>
    [...sandbox, ...scratch, ...image.options, ...mounts, ...switchUser(user, service), ...words]
      .map(shellWord)
      .join(" ");

  const running = user.open(inside([...image.entrypoint, ...command]));
  await running.waitFor(/certificate obtained|Press Ctrl-C/);
  if (build === undefined) {
    appendFileSync(authority, readFileSync(join(volume, "caddy/pki/authorities/local/root.crt")));
  } else {
    const probe = inside(healthcheck?.test.slice(1) ?? assert.fail("a service has no health check"));
    await until(async () => (await user.shell(probe)).code === 0, { ...PATIENCE, what: "a healthy container" });
  }
  return { ...running, mounts: volumes.map(({ source }) => source) };
}

/** Anyone but root already is the service's user. */
function switchUser({ isRoot }: User, { build, user = "" }: Service): readonly string[] {
  if (build === undefined) return [];

  const [, uid = "", gid = ""] = /^([1-9]\d*):(\d+)$/.exec(user) ?? assert.fail(`it runs as "${user}"`);
  return isRoot ? ["setpriv", "--reuid", uid, "--regid", gid, "--clear-groups"] : [];
}

function getCaddyImage() {
  const options = ["--ro-bind", getCondaProgram("caddy"), "/image/caddy", "--setenv", "XDG_DATA_HOME", "/data"];
  return { options, entrypoint: [] };
}

function getQuorateImage({ context, dockerfile, args }: NonNullable<Service["build"]>, authority: string) {
  assert.equal(args.NODE_VERSION, process.versions.node);
  assert.ok(existsSync(join(context, dockerfile)));
  const steps = readFileSync(join(context, dockerfile), "utf8");
  const read = (pattern: RegExp): string => pattern.exec(steps)?.[1] ?? assert.fail(steps);

  const files = ["--ro-bind", process.execPath, "/image/node", "--ro-bind", context, read(/^COPY \. (.+)$/m)];
  const trust = ["--ro-bind", authority, "/image/ca.pem", "--setenv", "NODE_EXTRA_CA_CERTS", "/image/ca.pem"];
  return {
    options: ["--dir", "/image", "--dir", "/opt", ...files, ...trust],
    entrypoint: JSON.parse(read(/^ENTRYPOINT (.+)$/m)) as string[],
  };
}
