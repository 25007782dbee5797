// Earlier releases recorded the job of an unfinished `job run` in `runs/`. The same command still finds it there.
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Address, encodePackage, type Hex, type Package, utf8 } from "@quorate/core/internal";
import { tryLock } from "@quorate/core/internal/node";
import { findProgram, TYPED_SEED } from "@quorate/programs/internal";
import { identifyProgram } from "@quorate/sdk/internal/certificates";
import type { JobOptions, Unlock } from "@quorate/sdk/internal/jobs";
import * as z from "zod";
import { toJson } from "../output/output.ts";
import { toLegacyPackage } from "./legacy-package.ts";

/** After this, the same command starts a new job. A daily script must not get yesterday's. */
const NOTE_TTL_MS = 12 * 3_600_000;

const noteSchema = z.object({ jobId: z.templateLiteral(["0x", z.string().regex(/^[0-9a-f]{64}$/)]), at: z.number() });

/** What distinguishes one `job run` from another. */
export type NotedCommand = {
  readonly chainId: number;
  readonly market: Address;
  readonly requester: Address;
  readonly pkg: Package;
  /** Includes only the flags' own defaults. */
  readonly options: JobOptions;
  readonly label: string;
  readonly public: boolean | undefined;
};

/**
 * Finds and locks the note that an earlier release left when the same command was interrupted.
 *
 * @param isPaid - Whether a job's payment was sent. Notes of unpaid jobs are skipped.
 * @param now - Unix ms.
 */
export async function takeRunNote(
  home: string,
  command: NotedCommand,
  isPaid: (jobId: Hex) => Promise<boolean>,
  now: number = Date.now(),
): Promise<{ readonly jobId: Hex; readonly unlock: Unlock } | undefined> {
  const notes = readNotes(home).filter(({ at }) => now - at < NOTE_TTL_MS);
  if (notes.length === 0) return undefined;
  const packages = [command.pkg, ...(await withFirstVersion(command.pkg))];
  const names = packages.map((pkg) => join(home, "runs", hashCommand({ ...command, pkg })));
  for (const { file, jobId } of notes) {
    const unlock = names.some((name) => file.startsWith(name)) && (await isPaid(jobId)) ? tryLock(file) : undefined;
    if (unlock === undefined) continue;
    // Its holder may have finished just now.
    if (existsSync(file)) return { jobId, unlock };
    await unlock();
  }
  return undefined;
}

/** Deletes a job's note once any command has seen the job end. */
export function forgetRun(home: string, jobId: Hex): void {
  for (const note of readNotes(home)) if (note.jobId === jobId) rmSync(note.file, { force: true });
}

/** The keys and their order must match the releases. */
function hashCommand({ chainId, market, requester, pkg, options, label, public: isPublic }: NotedCommand): string {
  const first =
    "token priceCeiling bond carrierFee seats quorum spares shadows calloutBps standbyBps " +
    "commitWindow revealWindow offerWindow";
  const jobOptions = {
    ...Object.fromEntries(first.split(" ").map((name) => [name, options[name as keyof JobOptions]])),
    calloutBps: options.calloutBps ?? 1_000,
    acceptProbation: options.acceptProbation === true,
    setVotes: options.setVotes === true,
    callback: options.callback,
    callbackGas: options.callbackGas,
  };
  const hash = createHash("sha256").update(toJson([chainId, market, requester, jobOptions, label, isPublic]));
  return hash
    .update(encodePackage(toLegacyPackage(pkg)))
    .digest("hex")
    .slice(0, 32);
}

/** The package that a ready program's bare name produced when it meant version 1.0. */
async function withFirstVersion(pkg: Package): Promise<readonly Package[]> {
  const program = identifyProgram(pkg);
  const first = program.kind === "ready" ? findProgram(`${program.name}@1.0`) : undefined;
  if (first === undefined) return [];
  const { manifest, files } = pkg;
  const args = manifest.args.map((arg) => arg.replace(`from=${TYPED_SEED}`, "from="));
  return [
    { manifest: { ...manifest, args }, files: new Map([...files, [manifest.program, utf8(await first.source())]]) },
  ];
}

/** Skips notes that are missing or damaged. */
function readNotes(home: string): readonly (z.infer<typeof noteSchema> & { readonly file: string })[] {
  const folder = join(home, "runs");
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith(".json")) : [];
  return names.flatMap((name) => {
    const file = join(folder, name);
    try {
      const note = noteSchema.safeParse(JSON.parse(readFileSync(file, "utf8"))).data;
      return note === undefined ? [] : { ...note, file };
    } catch (error) {
      if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === "ENOENT") return [];
      throw error;
    }
  });
}
