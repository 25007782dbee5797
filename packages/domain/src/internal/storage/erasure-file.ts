// A backup lacks the erasures that came after it, so they're also kept in a file that the operator can copy.
import { existsSync, readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { FatalError } from "@quorate/core";
import { writeFileAtomicSync } from "@quorate/core/internal/node";
import { bytesToHex, type Hex, isHash } from "viem";
import * as z from "zod";
import { createErasures, type StoredErasure } from "./erasures.ts";
import type { State } from "./state.ts";
import type { Vault } from "./vault.ts";

const FILE = "erasures.json";
const VERSION = 1;

const hashSchema = z.custom<Hex>((value) => typeof value === "string" && isHash(value));
const headerSchema = z.object({ version: z.int() });
const fileSchema = z.object({
  owner: hashSchema,
  erasures: z.array(z.object({ id: z.string(), tags: z.array(hashSchema) })),
  mac: hashSchema,
});

/**
 * Adds the database's erasures to the file in the data folder. What only the file has stays, since it may be newer than
 * a restored database.
 *
 * @returns The file's path.
 * @throws FatalError `ERASURES_INVALID`, `STORE_VERSION_UNKNOWN`
 */
export function updateErasureFile(state: State): string {
  const { db, vault } = state;
  const path = resolve(dirname(db.path), FILE);
  const advice = "Move it away and try again, which writes a new one from your database.";
  const earlier = existsSync(path) ? readErasureFile(vault, path, advice) : [];

  const byId = new Map([...earlier, ...createErasures(state).list()].map((erasure) => [erasure.id, erasure]));
  const erasures = [...byId.values()];
  const content = { version: VERSION, owner: computeOwner(vault), erasures, mac: computeMac(vault, erasures) };
  writeFileAtomicSync(path, `${JSON.stringify(content)}\n`);
  return path;
}

/**
 * Reads a file that {@link updateErasureFile} wrote for this data provider, under any of its agent keys.
 *
 * @param advice Ends an error's message.
 * @throws FatalError `ERASURES_INVALID`, `STORE_VERSION_UNKNOWN`
 */
export function readErasureFile(vault: Vault, path: string, advice: string): readonly StoredErasure[] {
  const invalid = (problem: string, cause?: unknown): FatalError =>
    new FatalError("ERASURES_INVALID", `Nothing was erased, because ${path} ${problem}. ${advice}`, {
      cause,
      docsPath: "operate/data-provider.md#erasures-after-a-restore",
    });
  const damaged = "is damaged, or isn't a list of erasures";

  let json: unknown;
  try {
    json = JSON.parse(readFileSync(path, "utf8"));
  } catch (cause) {
    if (cause instanceof SyntaxError) throw invalid(damaged);
    throw invalid((cause as NodeJS.ErrnoException).code === "ENOENT" ? "doesn't exist" : "can't be read", cause);
  }

  const version = headerSchema.safeParse(json).data?.version;
  if (version !== undefined && version > VERSION)
    throw new FatalError(
      "STORE_VERSION_UNKNOWN",
      `Nothing was erased, because a newer version of Quorate wrote ${path}. Update this program.`,
    );

  const file = fileSchema.safeParse(json).data;
  if (version !== VERSION || file === undefined) throw invalid(damaged);
  if (file.owner !== computeOwner(vault)) throw invalid("belongs to another data provider's database");
  if (file.mac !== computeMac(vault, file.erasures)) throw invalid(damaged);
  return file.erasures;
}

/** Another database's tags would match nobody, which must not look like success. */
function computeOwner(vault: Vault): Hex {
  return bytesToHex(vault.portableTag("erasure-file-owner", ""));
}

function computeMac(vault: Vault, erasures: readonly StoredErasure[]): Hex {
  return bytesToHex(vault.portableTag("erasure-file", JSON.stringify(erasures.map(({ id, tags }) => [id, tags]))));
}
