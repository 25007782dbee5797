import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import type { BucketOptions, Moved, StorageLayout } from "@quorate/cluster/internal";
import { FatalError } from "@quorate/core";
import { lockState } from "@quorate/service/internal";
import type { Command } from "commander";
import { loadDataProvider } from "../data-provider/access.ts";
import { dataProviderDataFolder } from "../data-provider/settings.ts";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { dataFolder, loadAgent } from "../provider/agent-config.ts";
import { hasProvider } from "../provider/settings.ts";
import { parseDatabase, readWorkers, warnOfSharedDatabase, warnOfVariables } from "../server/workers-file.ts";

type MigrateOptions = {
  readonly to: string;
  readonly data?: string;
  readonly blocks?: string;
  readonly name?: string;
  readonly force?: boolean;
};

type Server = StorageLayout & { readonly server: "provider" | "data provider" | "relay" };

/** `quorate migrate`: moves the servers' data to PostgreSQL and back. */
export function migrateCommand(command: Command): void {
  command
    .requiredOption("--to <where>", "postgres://user@host/database, or sqlite to move back")
    .option("--data <folder>", "move just this data folder (default: those of your provider, data provider and relay)")
    .option("--blocks <url>", "S3 bucket for a relay's blocks, with AWS_REGION and the usual AWS credentials")
    .option("--name <name>", "name that separates this data from other data in the same database")
    .option("--force", "with --to sqlite: if PostgreSQL or the bucket has lost data, continue with this machine's copy")
    .action(action(migrate));
}

async function migrate(context: Context, options: MigrateOptions): Promise<void> {
  const { output, signal } = context;
  const { checkBucket, databaseName, moveToPostgres, moveToSqlite } = await import("@quorate/cluster/internal");
  const { force, blocks, name } = options;
  const url = options.to.toLowerCase() === "sqlite" ? undefined : await parseDatabase(options.to, "--to");
  if (url === undefined ? (blocks ?? name) !== undefined : force === true)
    throw new FatalError(
      "USAGE_MIGRATE",
      "--blocks and --name go with --to postgres://…, and --force with --to sqlite.",
    );

  const servers = await findServers(context.home, options.data);
  if (blocks !== undefined && !servers.some(({ blobs }) => blobs !== undefined))
    throw new FatalError(
      "USAGE_MIGRATE",
      "--blocks is for a relay, and there's none here. Name its folder with --data.",
    );
  const bucket = blocks === undefined ? undefined : parseBucket(blocks);

  // Nothing is moved while any of the servers is running.
  for (const { folder, files } of servers)
    if (existsSync(folder)) for (const file of files) lockState(join(folder, file)).close();
  // Other servers move before the relay does.
  if (bucket !== undefined) await checkBucket(bucket, signal);
  if (url !== undefined) await warnOfSharedDatabase(output, readWorkers(context.home), [url]);

  const place = url === undefined ? "SQLite" : `PostgreSQL at ${databaseName(url)}`;
  const moved: (Partial<Moved> & Pick<Server, "server" | "folder">)[] = [];
  for (const { server, ...holdings } of servers) {
    output.progress(`moving the ${server}'s data`);
    const counts = await (url === undefined
      ? moveToSqlite(holdings, { force, signal })
      : moveToPostgres(
          holdings,
          { url, name: name === undefined ? server : `${name} ${server}`, bucket: holdings.blobs && bucket },
          signal,
        ));

    const what = `${counts?.rows} rows${holdings.blobs === undefined ? "" : ` and ${counts?.blobs} blocks`}`;
    output.step(
      counts === undefined
        ? `the ${server}'s data was there already`
        : `moved the ${server}'s data: ${counts.rows === 0 ? "it's new, so there's nothing in it yet" : what}`,
    );
    if (counts?.lostTables)
      output.warn(
        `The ${server}'s data couldn't be fetched from PostgreSQL. ` +
          "It goes on with what this machine has, which is usually nothing.",
      );
    if (counts?.lostBlobs)
      output.warn(`${counts.lostBlobs} blocks weren't found. Whoever needs one has to upload it again.`);
    moved.push({ server, folder: holdings.folder, ...counts });
  }

  if (bucket !== undefined && bucket.accessKeyId === undefined)
    output.step("no credentials were saved: each relay process needs its own, such as a role or an AWS profile");
  if (url !== undefined && moved.some(({ rows }) => rows !== undefined)) await warnOfVariables(output, url);
  output.result({ to: url === undefined ? "sqlite" : databaseName(url), moved }, [
    ...moved.map(({ server, folder }) => `The ${server}'s data (${folder}) is in ${place}.`),
    `${options.data === undefined ? "" : "No other folder was moved. "}Start your servers as usual.`,
    url === undefined
      ? `Run ${servers.map(({ server }) => `the ${server}`).join(" and ")} on this machine only.`
      : "To add a machine, first copy this folder there with quorate backup and quorate restore.",
  ]);
}

async function findServers(home: string, data: string | undefined): Promise<readonly Server[]> {
  const [agent, domain, relay] = await Promise.all([
    loadAgent(),
    loadDataProvider(),
    import("@quorate/relay/internal"),
  ]);
  const all: readonly Server[] = [
    { server: "provider", ...agent.getAgentStorage(resolve(data ?? dataFolder(home))) },
    { server: "data provider", ...domain.getDomainStorage(resolve(data ?? dataProviderDataFolder(home))) },
    { server: "relay", ...relay.getRelayStorage(resolve(data ?? join(home, "relay"))) },
  ];
  const found = all.filter(
    ({ server, folder, files }) =>
      files.some((file) => existsSync(join(folder, file))) ||
      (server === "provider" && data === undefined && hasProvider(home)),
  );
  if (found.length > 0) return found;
  throw new FatalError(
    "STATE_MISSING",
    `There's no data of a provider, a data provider or a relay in ${resolve(data ?? home)}. ` +
      "Start the server once, or name its folder with --data.",
  );
}

/** Only a permanent key from the environment is saved. Other credentials expire, or have a place of their own. */
function parseBucket(url: string): BucketOptions {
  const { env } = process;
  if (!/^https?:\/\/[^@?#]+$/.test(url) || !URL.canParse(url))
    throw new FatalError("USAGE_MIGRATE", "--blocks isn't valid: write it like https://s3.example.com/bucket.");
  const inName = /\bs3[.-](?:dualstack\.)?([a-z]+(?:-[a-z]+)+-\d)\.amazonaws\.com$/.exec(new URL(url).hostname)?.[1];
  const region = inName ?? (env.AWS_REGION || env.AWS_DEFAULT_REGION || "us-east-1");
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = env;
  const isPermanent = accessKeyId && secretAccessKey && !env.AWS_SESSION_TOKEN && !env.AWS_CREDENTIAL_EXPIRATION;
  return isPermanent ? { url, region, accessKeyId, secretAccessKey } : { url, region };
}
