// Installs StrykerJS into the cache, and runs it on a copy of one module's package.
import { execFileSync } from "node:child_process";
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../lib/workspace.ts";
import type { GuardModule } from "./modules/module.ts";
import type { Report } from "./report.ts";

const VERSION = "10.0.0";

/** All but ConditionalExpression, EqualityOperator and LogicalOperator. */
const OTHER_MUTATORS = [
  "ArithmeticOperator",
  "ArrayDeclaration",
  "ArrowFunction",
  "AssignmentOperator",
  "BlockStatement",
  "BooleanLiteral",
  "CallExpression",
  "MethodExpression",
  "ObjectLiteral",
  "OptionalChaining",
  "Regex",
  "StringLiteral",
  "UnaryOperator",
  "UpdateOperator",
];

/** Standard output is kept for the figures. */
function run(program: string, argv: readonly string[]): void {
  const env = { ...process.env, NODE_COMPILE_CACHE: join(root, ".cache", "mutants", "compiled") };
  execFileSync(program, argv, { cwd: root, env, stdio: ["ignore", process.stderr, "inherit"] });
}

function install(): string {
  const prefix = join(root, ".cache", `stryker-${VERSION}`);
  const program = join(prefix, "node_modules", ".bin", "stryker");
  if (!existsSync(program))
    run("npm", ["install", "--prefix", prefix, "--ignore-scripts", `@stryker-mutator/core@${VERSION}`]);
  return program;
}

const readReport = (file: string): Report => JSON.parse(readFileSync(file, "utf8"));

/** Stryker runs the mutants that its last report lacks. */
function forgetSurvivors(file: string): void {
  const report = readReport(file);
  for (const result of Object.values(report.files))
    result.mutants = result.mutants.filter(({ status }) => status === "Killed");
  writeFileSync(file, JSON.stringify(report));
}

/** @param onlySurvivors Skips the mutants that the last run detected. */
export function runStryker(name: string, module: GuardModule, onlySurvivors: boolean): Report {
  const folder = join(root, ".cache", "mutants", name);
  const reportFile = join(folder, "report.json");
  if (onlySurvivors && existsSync(reportFile)) forgetSurvivors(reportFile);
  else rmSync(folder, { recursive: true, force: true });

  const findFiles = (patterns: readonly string[]): readonly string[] =>
    patterns.flatMap((pattern) => globSync(`packages/${module.package}/src/${pattern}`, { cwd: root })).sort();
  const config = {
    mutate: findFiles(module.sources).filter((file) => !file.endsWith(".test.ts")),
    mutator: { excludedMutations: OTHER_MUTATORS },
    ignorePatterns: [
      "/**",
      `!/packages/${module.package}/{package.json,src/**,app/**,artifacts/**}`,
      "!/test/vectors/*.json",
    ],
    plugins: [import.meta.resolve("./runner.ts")],
    testRunner: "in-process",
    testRunnerNodeArgs: ["--single-threaded-gc"],
    inProcess: { files: findFiles(module.tests) },
    concurrency: 1,
    // Only for endless loops: the runner itself ends a test that waits.
    timeoutMS: 180_000,
    incremental: true,
    incrementalFile: reportFile,
    tempDirName: join(folder, "copy"),
    cleanTempDir: "always",
    disableTypeChecks: false,
    reporters: ["progress-append-only"],
    warnings: false,
  };

  const configFile = join(folder, "stryker.json");
  mkdirSync(folder, { recursive: true });
  writeFileSync(configFile, JSON.stringify(config));
  run(process.execPath, ["--import", import.meta.resolve("./loopback.ts"), install(), "run", configFile]);
  return readReport(reportFile);
}
