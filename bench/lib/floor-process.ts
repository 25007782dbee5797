// The process that measures the floor: a package's module without metering, in a Node started with `--no-liftoff`. It
// reads the package from stdin, and prints the CPU time and the output as JSON.
import { buffer } from "node:stream/consumers";
import { decodeInput } from "../../packages/sandbox/src/internal/frames.ts";
import { randomSeed } from "../../packages/sandbox/src/internal/random.ts";
import { ProgramExit } from "../../packages/sandbox/src/internal/stops.ts";
import { WasiHost } from "../../packages/sandbox/src/internal/wasi/host.ts";

const { manifest, files } = decodeInput(await buffer(process.stdin));
const module = new WebAssembly.Module(files.get(manifest.program) as Uint8Array<ArrayBuffer>);
const seed = await randomSeed({ manifest, files });

function run(): string {
  const host = new WasiHost({ manifest, files }, seed);
  const { exports } = new WebAssembly.Instance(module, { wasi_snapshot_preview1: host.imports() });
  host.connect({ memory: () => (exports.memory as WebAssembly.Memory).buffer, charge() {}, hold: () => true });

  try {
    (exports._start as () => void)();
  } catch (error) {
    if (!(error instanceof ProgramExit)) throw error;
  }
  return new TextDecoder().decode(host.output.bytes());
}

// The first run compiles each function that it calls, which isn't part of the floor.
run();

const before = process.cpuUsage();
const value = run();
const { user, system } = process.cpuUsage(before);
console.log(JSON.stringify({ seconds: Number(((user + system) / 1e6).toFixed(2)), value }));
