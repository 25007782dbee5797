import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { parseFile } from "../input/json-file.ts";
import type { Output } from "../output/output.ts";
import { safeWriteFile } from "../state/atomic-write.ts";

const getFilePath = (home: string): string => join(home, "workers.json");

/** The database that queues work between this folder's servers and their workers, if there is one. */
export function readWorkers(home: string): string | undefined {
  const file = getFilePath(home);
  if (!existsSync(file)) return undefined;
  try {
    const { database } = parseFile(file) as { readonly database?: unknown };
    if (typeof database === "string") return database;
  } catch {
    // Reported below without quoting the file, which may contain a password.
  }
  throw new FatalError("CONFIG_INVALID", `${file} doesn't name a database. Write it again with quorate worker use.`);
}

/** Saves the workers' database URL in a private file. Undefined removes it. */
export function writeWorkers(home: string, database: string | undefined): void {
  if (database === undefined) rmSync(getFilePath(home), { force: true });
  else safeWriteFile(getFilePath(home), `${JSON.stringify({ database }, undefined, 2)}\n`);
}

/** Validates a database URL, without repeating it in the error. */
export async function parseDatabase(text: string, what: string): Promise<string> {
  const { postgresSetting } = await import("@quorate/cluster/internal");
  const [issue] = postgresSetting.safeParse(text).error?.issues ?? [];
  if (issue === undefined) return text;
  throw new FatalError(
    "USAGE_DATABASE",
    `${what} isn't valid: ${issue.message}. In a password, write # as %23, / as %2F and ? as %3F.`,
  );
}

/** Warns if the workers' database also holds a server's data. */
export async function warnOfSharedDatabase(
  output: Pick<Output, "warn">,
  queue: string | undefined,
  data: readonly (string | undefined)[],
): Promise<void> {
  if (queue === undefined) return;
  const { databaseName } = await import("@quorate/cluster/internal");
  const name = databaseName(queue);
  if (data.some((url) => url !== undefined && databaseName(url) === name))
    output.warn(
      `Your workers and your data share the database ${name}. Workers run strangers' programs, and whoever can ` +
        "write to your data can make your agent send transactions. " +
        "Give the workers a database and a user of their own, and name it with quorate worker use.",
    );
}

/** Warns that a saved URL depends on `PG*` variables, which a service won't have. */
export async function warnOfVariables(output: Pick<Output, "warn">, url: string): Promise<void> {
  const { variables } = (await import("@quorate/cluster/internal")).embedVariables(url);
  if (variables.length > 0)
    output.warn(
      `The saved URL doesn't include ${variables.join(", ")}. Set the same wherever your servers start: ` +
        "for a systemd service, with systemctl edit.",
    );
}
