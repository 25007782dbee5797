// `npm run bench -- programs`: whether providers agree on real programs, and what metering and starting take.
import { newestPrograms as ready } from "@quorate/programs";
import { loadPackage } from "../packages/cli/src/package/load-package.ts";
import { bundledSandbox } from "../scripts/lib/programs.ts";
import { meteringRatio } from "./lib/metering.ts";
import { readBenchOptions } from "./lib/options.ts";
import { measurePrograms } from "./lib/programs.ts";

const USAGE = `usage: npm run bench -- programs [--json]

Runs the examples, ready programs and demo programs, each as a job of three providers. The Go example runs only once it's built.`;

const { json } = readBenchOptions(USAGE, { json: { type: "boolean" } });
const programs = await measurePrograms({
  packageOf: loadPackage,
  ready,
  meteringRatio,
  sandbox: await bundledSandbox(),
});
console.log(json ? JSON.stringify({ programs }) : programs);
if (programs.agreed < programs.count) process.exitCode = 1;
