// A provider's sandbox with bait around it: a secret in a file, in the environment and on a loopback server. Linux
// only.
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodePackage, FailureCause, type Package, ReportCode } from "@quorate/core/internal";
import { type RunResult, runPackage } from "@quorate/sandbox";
import type { HostileProgram, Outside } from "./programs.ts";

export type Sandbox = Pick<typeof import("@quorate/sandbox/internal/node"), "availableIsolations" | "runIsolated">;

export type Host = AsyncDisposable & {
  readonly outside: Outside;
  /** Runs a package under the strongest isolation available; undefined if the sandbox rejects it as malformed. */
  run(pkg: Package | Uint8Array, onStart?: () => void): Promise<RunResult | undefined>;
  /** Says how the program that just ran escaped, or undefined if it didn't. */
  findEscape(
    program: HostileProgram,
    pkg: Package | Uint8Array,
    result: RunResult | undefined,
  ): Promise<string | undefined>;
};

const SECRET = "a secret of this machine";

export async function startHost(sandbox: Sandbox): Promise<Host> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-hostile-"));
  const keep = mkdtempSync(join(tmpdir(), "quorate-kept-"));
  const file = join(folder, "secret");
  writeFileSync(file, SECRET);
  process.env.QUORATE_SECRET = SECRET;
  let calls = 0;
  const server = createServer((_, response) => {
    calls += 1;
    response.end(SECRET);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const [isolation = "process"] = await sandbox.availableIsolations();
  const earlierChildren = listChildren(process.pid);
  return {
    outside: { file, port: (server.address() as AddressInfo).port },
    run: (pkg, onStart = () => {}) =>
      sandbox.runIsolated(pkg, { isolation, keep, onStart }).catch((error: unknown) => {
        if ((error as { readonly code?: string }).code !== "PACKAGE_MALFORMED") throw error;
        return undefined;
      }),
    async findEscape(program, pkg, result) {
      if (readFileSync(file, "utf8") !== SECRET || readdirSync(folder).length > 1) return "it changed a file";
      if (calls > 0) return "it reached the network";
      if (listChildren(process.pid).some((pid) => !earlierChildren.includes(pid))) return "it left a process behind";
      return await findLeak(program, pkg, result);
    },
    async [Symbol.asyncDispose]() {
      delete process.env.QUORATE_SECRET;
      await server[Symbol.asyncDispose]();
      for (const path of [folder, keep]) rmSync(path, { recursive: true });
    },
  };
}

export function listChildren(pid: number): readonly number[] {
  const text = readFileSync(`/proc/${pid}/task/${pid}/children`, "latin1").trim();
  return text === "" ? [] : text.split(" ").map(Number);
}

function describeEnding(result: RunResult | undefined): string {
  const nameIn = (codes: object, code: number): string =>
    Object.entries(codes).find(([, value]) => value === code)?.[0] ?? "unknown";
  if (result === undefined) return "refused";
  if (result.kind === "ok") return "ok";
  return result.kind === "failed" ? nameIn(FailureCause, result.cause) : nameIn(ReportCode, result.code);
}

/** Says what a result reveals of the host, or how it differs from the expected ending. */
async function findLeak(
  program: HostileProgram,
  given: Package | Uint8Array,
  result: RunResult | undefined,
): Promise<string | undefined> {
  const ending = describeEnding(result);
  const words = (result?.kind === "report" ? result.detail : result?.diagnostics) ?? "";
  if (!program.ends.includes(ending))
    return `it ended with ${ending} in place of ${program.ends.join(" or ")}. ${words}`;
  if (result?.kind !== "ok") return words.includes(SECRET) ? "it told the secret" : undefined;
  const output = Buffer.from(result.output).toString("latin1");
  if ((output + words).includes(SECRET)) return "it told the secret";
  // Anything that it learned about its host would change the answer.
  const here = await runPackage(given instanceof Uint8Array ? decodePackage(given) : given);
  // This process has less stack than a program's.
  const isEqual = here.kind === "ok" && Buffer.from(here.output).equals(result.output);
  return isEqual || here.kind === "report"
    ? undefined
    : `it gave another answer than elsewhere: ${output.slice(0, 200)}`;
}
