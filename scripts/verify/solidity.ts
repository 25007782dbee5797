// Compiles modified copies of the contracts and runs Solidity tests against them. Tests deploy the markets with
// `vm.getCode`, which reads the artifacts passed to the runner, so tests needn't be recompiled for a modified market.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, posix } from "node:path";
import * as edr from "@nomicfoundation/edr";
import { root } from "../lib/workspace.ts";

export const JOB_MARKET = "contracts/JobMarket.sol:JobMarket";
export const JOB_ORDERS = "contracts/JobOrders.sol:JobOrders";
export const QUERY_MARKET = "contracts/QueryMarket.sol:QueryMarket";

/** Solidity sources by source unit name: a path from the root or in an npm package. */
export type Sources = ReadonlyMap<string, string>;
/** Compiled contracts by fully qualified name, as `test/contracts/Open.t.sol:OpenTest`. */
export type Artifacts = ReadonlyMap<string, edr.Artifact>;

/** Both parts of a fully qualified name. */
export const getFile = (name: string): string => name.replace(/:.*$/, "");
const getName = (name: string): string => name.replace(/^.*:/, "");

/** The compiler output fields that we read. */
export type Output = {
  readonly errors?: readonly {
    readonly severity: string;
    readonly formattedMessage: string;
    readonly message: string;
    readonly sourceLocation?: { readonly file: string; readonly start: number; readonly end: number };
  }[];
  readonly sources: Readonly<Record<string, { readonly ast: unknown }>>;
  readonly contracts?: Readonly<Record<string, Record<string, Compiled>>>;
};
type Code = { readonly object: string };
type Compiled = { readonly abi: unknown; readonly evm?: { readonly bytecode: Code; readonly deployedBytecode: Code } };

/**
 * Reads files and all that they import, by their paths from a folder; npm packages are always those of the repository.
 */
export function readSources(entries: readonly string[], folder: string = root): Map<string, string> {
  const sources = new Map<string, string>();
  const wanted = [...entries];
  for (let name = wanted.pop(); name !== undefined; name = wanted.pop()) {
    if (sources.has(name)) continue;
    const own = join(folder, name);
    const text = readFileSync(existsSync(own) ? own : join(root, "node_modules", name), "utf8");
    sources.set(name, text);
    for (const [, target = ""] of text.matchAll(/^\s*import\s[^;]*?"([^"]+)"\s*;/gm)) {
      wanted.push(target.startsWith(".") ? posix.join(posix.dirname(name), target) : target);
    }
  }
  return sources;
}

type Compiler = { compile(input: string, callbacks?: object): string };

/** Loading takes seconds, so it waits for the first use. */
export function loadCompiler(): Compiler {
  const require = createRequire(import.meta.url);
  return require("solc/wrapper")(require("../build/soljson.ts").default);
}

/** Runs the compiler, which may ask a solver. */
export function runCompiler(sources: Sources, settings: object, callbacks?: object): Output {
  const contents = Object.fromEntries([...sources].map(([name, content]) => [name, { content }]));
  const input = { language: "Solidity", sources: contents, settings: { evmVersion: "osaka", ...settings } };
  return JSON.parse(loadCompiler().compile(JSON.stringify(input), callbacks)) as Output;
}

/** Compiles contracts by fully qualified name with the production settings, except for the slow optimizer. */
export function compile(
  contracts: readonly string[],
  sources: Sources = readSources(contracts.map(getFile)),
  optimizer: object = { enabled: false },
): Artifacts {
  const wanted = ["abi", "evm.bytecode.object", "evm.deployedBytecode.object"];
  const outputSelection = Object.fromEntries(contracts.map((name) => [getFile(name), { [getName(name)]: wanted }]));
  const metadata = { bytecodeHash: "none", appendCBOR: false };
  const output = runCompiler(sources, { viaIR: true, optimizer, metadata, outputSelection });
  const entries = contracts.map((contract) => {
    const code = output.contracts?.[getFile(contract)]?.[getName(contract)];
    // After an error there may be a contract without code.
    if (!code?.evm) throw new Error(output.errors?.map((error) => error.formattedMessage).join("\n"));
    const [bytecode, deployed] = [code.evm.bytecode.object, code.evm.deployedBytecode.object];
    return [contract, toArtifact(contract, code.abi, `0x${bytecode}`, `0x${deployed}`)] as const;
  });
  return new Map(entries);
}

/** Compiles a contract that a patch has weakened: a sentence, then a unified diff of `contracts/`. */
export function compileWeakened(patch: string, contract: string): Artifacts {
  const folder = mkdtempSync(join(tmpdir(), "quorate-weakened-"));
  try {
    cpSync(join(root, "contracts"), join(folder, "contracts"), { recursive: true });
    const env = { ...process.env, GIT_CEILING_DIRECTORIES: tmpdir() };
    const argv = ["apply", "--whitespace=nowarn", join(root, patch)];
    const { status, stderr } = spawnSync("git", argv, { cwd: folder, encoding: "utf8", env });
    if (status !== 0) throw new Error(`${patch} does not apply: ${stderr.trim()}`);
    return compile([contract], readSources([getFile(contract)], folder));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function toArtifact(name: string, abi: unknown, bytecode: string, deployedBytecode: string): edr.Artifact {
  const code = { bytecode, deployedBytecode, linkReferences: {}, deployedLinkReferences: {} };
  const id = { name: getName(name), source: getFile(name), solcVersion: "0.8.37" };
  return { id, contract: { abi: JSON.stringify(abi), ...code } };
}

/** Reads what `hardhat build` left. */
export function loadArtifacts(): Artifacts {
  const folder = join(root, "artifacts");
  const artifacts = new Map<string, edr.Artifact>();
  for (const path of globSync("{contracts,test,@*}/**/*.sol/*.json", { cwd: folder }).sort()) {
    const file = JSON.parse(readFileSync(join(folder, path), "utf8"));
    // An artifact whose build is gone is a leftover.
    if (!existsSync(join(folder, "build-info", `${file.buildInfoId}.json`))) continue;
    const name = `${file.sourceName}:${file.contractName}`;
    artifacts.set(name, toArtifact(name, file.abi, file.bytecode, file.deployedBytecode));
  }
  return artifacts;
}

/** How one test ended. */
export type Outcome = {
  /** Fully qualified name of its contract. */
  readonly suite: string;
  /** Name of the function; `setUp` if that fails. */
  readonly test: string;
  /** Why it failed, as the runner says it; undefined if it passed. */
  readonly failure: string | undefined;
  /** Inputs that a property was tried with, or calls of an invariant's campaign. */
  readonly runs: number;
};

let context: edr.EdrContext | undefined;

/**
 * Runs the tests that match a regular expression, in test contracts that are wanted by their fully qualified names. The
 * artifacts hold the tests and all that they deploy; `config` is as the runner takes it: `blockCoinbase`, `fuzz`,
 * `invariant`, …
 */
export async function runTests(
  artifacts: Artifacts,
  isWanted: (suite: string) => boolean,
  testPattern: string,
  config: Partial<edr.SolidityTestRunnerConfigArgs> = {},
): Promise<readonly Outcome[]> {
  const isTest = ({ abi, bytecode }: edr.Artifact["contract"]): boolean =>
    bytecode !== "0x" && /"name":"(test|invariant)/.test(abi);
  const suites = [...artifacts].flatMap(([name, { id, contract }]) =>
    name.includes(".t.sol:") && isTest(contract) && isWanted(name) ? [id] : [],
  );
  if (suites.length === 0) return [];
  const settings: edr.SolidityTestRunnerConfigArgs = {
    projectRoot: root,
    hardfork: "osaka",
    testPattern,
    disableBlockGasLimit: true,
    disableTransactionGasCap: true,
    localPredeploys: edr.l1GenesisState(edr.l1HardforkFromString("osaka")),
    ...config,
    // The seed of Hardhat's own runner, so that properties get the same inputs as in `npm test`.
    fuzz: { seed: "0x7727ea51af0441c20da14dcd68a15dac8c9ebd589c5be8fa8c87c1d3720450bc", ...config.fuzz },
  };
  // Without build infos there are no stack traces, which nobody reads here.
  const tracing = { buildInfos: [], ignoreContracts: true };
  if (context === undefined) {
    context = new edr.EdrContext();
    await context.registerSolidityTestRunnerFactory(edr.L1_CHAIN_TYPE, edr.l1SolidityTestRunnerFactory());
  }
  const runner = context;
  const results = await new Promise<readonly edr.SuiteResult[]>((resolve, reject) => {
    const ended: edr.SuiteResult[] = [];
    const onEnd = (result: edr.SuiteResult): void => {
      if (ended.push(result) === suites.length) resolve(ended);
    };
    runner.runSolidityTests(edr.L1_CHAIN_TYPE, [...artifacts.values()], suites, settings, tracing, onEnd).catch(reject);
  });
  const outcomes = results.flatMap(({ id, testResults }) =>
    testResults.map(({ name, status, reason, kind }): Outcome => {
      const failure = status === "Success" ? undefined : (reason ?? status);
      const fuzzRuns = "runs" in kind ? kind.runs : 1;
      const runs = Number("calls" in kind ? kind.calls : fuzzRuns);
      return { suite: `${id.source}:${id.name}`, test: name.replace(/\(.*$/, ""), failure, runs };
    }),
  );
  return outcomes.sort((a, b) => (`${a.suite} ${a.test}` < `${b.suite} ${b.test}` ? -1 : 1));
}
