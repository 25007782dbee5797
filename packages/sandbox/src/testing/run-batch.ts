import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { fileURLToPath } from "node:url";
import type { Engine, Package } from "@quorate/core/internal";
import { type EngineResult, hostFailure, NO_USAGE } from "../internal/engine.ts";
import { decodeResult, encodeInput, frameLength, PREFIX_BYTES } from "../internal/frames.ts";
import { buildCommand, type Isolation } from "../node/isolation.ts";
import { getStackLimits } from "../node/start-process.ts";

const child = fileURLToPath(new URL("./batch-child.ts", import.meta.url));

/**
 * Runs packages in sequence in one process per engine, started like a single-package child. If the process dies, that
 * package gets a report and a new process continues.
 *
 * @param flags Extra Node flags, such as those that select V8's compiler.
 * @param node A command that replaces Node, such as an emulator with another build.
 */
export async function runBatch(
  packages: readonly Package[],
  isolation: Isolation,
  flags: readonly string[] = [],
  node?: readonly string[],
): Promise<readonly EngineResult[]> {
  const byEngine = new Map<string, EngineResult[]>();
  for (const engine of new Set(packages.map(({ manifest }) => manifest.engine.name))) {
    const own = packages.filter(({ manifest }) => manifest.engine.name === engine);
    const results: EngineResult[] = [];
    while (results.length < own.length) {
      const { answers, words } = await runUntilEnd(own.slice(results.length), isolation, flags, engine, node);
      results.push(...answers);
      if (results.length < own.length) results.push(hostFailure(new Error(words), NO_USAGE));
    }
    byEngine.set(engine, results);
  }
  return packages.map(({ manifest }) => byEngine.get(manifest.engine.name)?.shift() as EngineResult);
}

async function runUntilEnd(
  packages: readonly Package[],
  isolation: Isolation,
  flags: readonly string[],
  engine: Engine["name"],
  node: readonly string[] | undefined,
): Promise<{ readonly answers: readonly EngineResult[]; readonly words: string }> {
  const limits = {
    dataBytes: 4 * 2 ** 30,
    cpuSeconds: 3_600,
    memoryPages: 65_536,
    heapMebibytes: 256,
    ...getStackLimits(engine),
    sharesMemory: false,
  };
  const [binary, ...binaryArgs] = node ?? [];
  const { file, args } = buildCommand(isolation, [...flags, child], limits, binary);
  // The binary's path comes right before Node's first flag.
  const command = args.toSpliced(args.indexOf("--permission"), 0, ...binaryArgs);
  const running = spawn(file, command, { stdio: ["pipe", "pipe", "pipe"], env: {}, cwd: "/" });
  let words = "";
  running.stderr.on("data", (chunk: Buffer) => (words += chunk.toString()));
  running.stdin.on("error", () => {});
  for (const pkg of packages) for (const part of encodeInput(pkg)) running.stdin.write(part);
  running.stdin.end();
  const chunks: Uint8Array[] = [];
  for await (const chunk of running.stdout) chunks.push(chunk as Uint8Array);
  const answers: EngineResult[] = [];
  for (let rest: Uint8Array = Buffer.concat(chunks); rest.length >= PREFIX_BYTES; ) {
    const end = frameLength(rest);
    if (end > rest.length) break;
    answers.push(decodeResult(rest.subarray(0, end), Number.POSITIVE_INFINITY));
    rest = rest.subarray(end);
  }
  return { answers, words };
}

/**
 * Summarizes a result's deterministic parts in one line: outcome, bytes, fuel and memory. A report is only named, since
 * it isn't an answer.
 */
export function summarizeResult(
  result: Pick<EngineResult, "usage"> &
    (
      | { readonly kind: "ok"; readonly output: Uint8Array }
      | { readonly kind: "failed"; readonly cause: string; readonly exitCode: number }
      | { readonly kind: "report" }
    ),
): string {
  const { fuel, memoryBytes } = result.usage;
  switch (result.kind) {
    case "ok":
      return `ok ${createHash("sha256").update(result.output).digest("hex").slice(0, 32)} ${fuel} ${memoryBytes}`;
    case "failed":
      return `${result.cause} ${result.exitCode} ${fuel} ${memoryBytes}`;
    case "report":
      return "report";
    default:
      return result satisfies never;
  }
}
