// One run of circom, started by circom.ts.
import fs from "node:fs";
import { createRequire } from "node:module";
import { workerData } from "node:worker_threads";

export type CircomRun = {
  readonly compiler: WebAssembly.Module;
  readonly args: readonly string[];
  /** The folders that it can open, by the names that it sees. */
  readonly preopens: Readonly<Record<string, string>>;
  /** The file descriptor for its messages. */
  readonly log: number;
};

const { bindings, CircomRunner } = createRequire(import.meta.url)("circom2");
const { compiler, args, preopens, log }: CircomRun = workerData;

function writeSync(
  descriptor: number,
  bytes: Uint8Array,
  offset: number,
  length: number,
  position: number | null,
): number {
  const isMessage = descriptor === 1 || descriptor === 2;
  return fs.writeSync(isMessage ? log : descriptor, bytes, offset, length, position);
}

const runner = new CircomRunner({ args, preopens, bindings: { ...bindings, fs: { ...fs, writeSync } } });
runner.compile = () => compiler;
await runner.execute();
