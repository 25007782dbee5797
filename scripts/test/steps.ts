// The steps of each test tier. Packages, test folders, browser tests, benchmarks and chaos scenarios are found
// automatically.
import { globSync } from "node:fs";
import { basename } from "node:path";
import { packageNames, root } from "../lib/workspace.ts";
import { BUILD_STEPS, CHECK_STEPS } from "./command-steps.ts";
import { commands, type Step, script, type Work } from "./step.ts";

type Folder = Partial<Pick<Step, "tier" | "after" | "conflicts">> & { readonly isolation?: "process" };

/** Acceptance and presets run dozens of processes at once. Beside another market, requests time out on two cores. */
const MARKET_STEPS = ["browser", "e2e", "bench", "chaos"];

/**
 * Test folders that need something special, or aren't in the extended tier. `folder/name` makes `name.test.ts` a
 * separate step.
 */
const FOLDERS: Readonly<Record<string, Folder>> = {
  // A check's link leads to the web app, which `npm start` builds too.
  "e2e smoke": { tier: "quick", after: ["web build"] },
  // The money rules: confirmation, budgets, paying once, and wrong quorums.
  "integration sdk/run-job": { tier: "quick" },
  "integration sdk/run-batch": { tier: "quick" },

  // Payments. See always-run.ts for these three groups.
  "integration agent": { tier: "core" },
  "integration agent/kill": { tier: "core" },
  "integration agent/orders": { tier: "core" },
  "integration agent/unfair-orders": { tier: "core" },
  "integration attacks": { tier: "core", after: ["compile"] },
  "integration chain/outbox": { tier: "core", after: ["compile"] },
  "integration chain/outbox-kill": { tier: "core", after: ["compile"] },
  "integration cli/batches": { tier: "core" },
  "integration cli/external-accounts": { tier: "core" },
  "integration cli/pruned": { tier: "core" },
  "integration cli/python-versions": { tier: "core" },
  "integration cli/second-panel": { tier: "core" },
  "integration cli/shared-connection": { tier: "core" },
  "integration cluster/runs": { tier: "core" },
  "integration contracts": { tier: "core", after: ["compile"] },
  "integration differential": { tier: "core", after: ["compile"] },
  "integration domain": { tier: "core" },
  "integration queries": { tier: "core", after: ["compile"] },
  "integration sdk": { tier: "core", after: ["compile"] },
  "integration sdk/saved-runs": { tier: "core" },
  "integration stores": { tier: "core" },
  "integration workflows": { tier: "core" },

  // Verdicts.
  "integration circuits/receipts": { tier: "core", after: ["compile"] },
  "integration cli/links": { tier: "core" },
  "integration cli/verify-receipt": { tier: "core" },
  "integration sdk/certificate": { tier: "core" },
  "integration sdk/changed-jobs": { tier: "core" },
  "integration sdk/draws": { tier: "core" },
  "integration sdk/draw-registry": { tier: "core" },
  "integration sdk/run-links": { tier: "core" },
  "integration tables": { tier: "core" },
  "integration web": { tier: "core", after: ["web build"] },

  // Stored formats. `released` is every file with that word in its name, from any folder.
  released: { tier: "core", after: ["compile", "web build"], isolation: "process" },
  "integration replicas": { tier: "core" },

  // Locks, TLS and projects.
  "integration chain/bad-endpoint": { tier: "core" },
  "integration cluster/state": { tier: "core" },
  "integration cluster/connect": { tier: "core" },
  "integration cluster/revocation": { tier: "core" },
  "integration projects": { tier: "core" },

  "e2e acceptance": { after: ["packed"], conflicts: MARKET_STEPS },
  "e2e cli": { after: ["compile"] },
  "e2e launch": { after: ["packed"] },
  "e2e presets": { after: ["packed"], conflicts: MARKET_STEPS },
  "e2e queries": { after: ["web build"] },
  "e2e rewards": { after: ["packed"], conflicts: MARKET_STEPS },
  "e2e start": { after: ["packed", "git install"], isolation: "process" },
  "e2e tutorials": { after: ["packed"] },
  "integration chain": { after: ["compile"], isolation: "process" },
  "integration circuits": { after: ["compile", "keys"] },
  "integration pack": { after: ["packed", "git install"], isolation: "process" },
  "integration pack/pack": { after: ["packed"] },
  "integration pack/solidity": { after: ["packed", "compile"] },
};

/** Steps in which one test or suite walks through a whole guide or market. */
const LONG_SCENARIOS = /^e2e (acceptance|cli|launch|presets|queries|rewards|start|tutorials)$/;

/** The packages whose unit tests are light enough for `npm test`. The others are in the core tier. */
const QUICK_PACKAGES = ["agent", "core", "programs", "proofs", "receipt-check", "relay", "sdk", "tables", "wire"];

/** The browser tests of money, secrets and verdicts. */
const CORE_SPECS = [
  "cheap-payment",
  "check-privacy",
  "consent-refused",
  "overdue-question",
  "phone-wallet",
  "scripted/announce-link",
  "scripted/contract-account",
  "scripted/draw-once",
  "scripted/durable-pay",
  "scripted/earlier-jobs",
  "scripted/other-browser",
  "scripted/resume-request",
  "scripted/second-panel",
  "scripted/show-to-others",
  "scripted/upgrade",
].map((name) => `test/e2e/web/${name}.spec.ts`);

/** In one piece, the other tests with real agents would unbalance the shards. Each part starts its own market. */
const BROWSER_PARTS = 2;

/** These build on the scenarios of `e2e launch` and `e2e presets`, and have no smaller size. */
const E2E_WRAPPERS = ["bench launch", "chaos presets", "chaos production"];

/** A second launched market would take each shard of `.ci/run` over its budget. */
const RELEASE_CHECKS = ["chaos years"];

const findFiles = (pattern: string): readonly string[] =>
  globSync(pattern, { cwd: root, exclude: (path) => path.includes("node_modules") }).sort();

function nodeTests(pattern: string, isolation: "process" | "none" = "none"): Work {
  return { kind: "node-test", files: findFiles(pattern), isolation };
}

function getStepName(file: string): string {
  if (basename(file).includes("released")) return "released";

  const [, kind, folder, ...path] = file.replace(/\.test\.ts$/, "").split("/");
  const separate = `${kind} ${folder}/${path.join("/")}`;
  return separate in FOLDERS ? separate : `${kind} ${folder}`;
}

function listFolderSteps(): readonly Step[] {
  const found = Map.groupBy(findFiles("test/{e2e,integration}/*/**/*.test.ts"), getStepName);
  return [...new Set([...Object.keys(FOLDERS), ...found.keys()])].map((name) => {
    const { isolation = "none", tier = "extended", ...rest } = FOLDERS[name] ?? {};
    const work: Work = { kind: "node-test", files: found.get(name) ?? [], isolation };
    return { name, tier, ...rest, usesSystemPackages: tier !== "quick", isLong: LONG_SCENARIOS.test(name), work };
  });
}

function listBrowserSteps(): readonly Step[] {
  const needs = { after: ["web build", "compile"], usesSystemPackages: true };
  const findExtended = (folder: string): readonly string[] =>
    findFiles(`${folder}/*.spec.ts`).filter((file) => !CORE_SPECS.includes(file));
  const files = findExtended("test/e2e/web");
  const scripted = findExtended("test/e2e/web/scripted");

  const parts = Array.from(
    { length: BROWSER_PARTS },
    (_, index): Step => ({
      name: `browser/${index + 1}`,
      tier: "extended",
      ...needs,
      work: { kind: "playwright", files, shard: `${index + 1}/${BROWSER_PARTS}` },
    }),
  );

  return [
    { name: "browser/core", tier: "core", ...needs, work: { kind: "playwright", files: CORE_SPECS, shard: "1/1" } },
    {
      name: "browser/scripted",
      tier: "extended",
      ...needs,
      work: { kind: "playwright", files: scripted, shard: "1/1" },
    },
    {
      name: "browser/engines",
      tier: "extended",
      ...needs,
      usesAllBrowsers: true,
      work: { kind: "playwright", files: findExtended("test/e2e/web/engines"), shard: "1/1" },
    },
    ...parts,
  ];
}

function listPackageSteps(): readonly Step[] {
  const steps = packageNames().map(
    (name): Step => ({
      name: `unit ${name}`,
      tier: QUICK_PACKAGES.includes(name) ? "quick" : "core",
      work: nodeTests(`packages/${name}/**/*.test.ts`),
    }),
  );
  return steps.filter(({ work }) => work.kind === "node-test" && work.files.length > 0);
}

function createSmokeStep(name: string, command: string): Step {
  return {
    name,
    tier: name === "chaos upgrade" ? "core" : "extended",
    after: ["compile", "web build"],
    // Seven agents of the installed package keep real deadlines.
    ...(name === "chaos succession" && { after: ["packed"], conflicts: MARKET_STEPS }),
    usesSystemPackages: true,
    usesAllBrowsers: name === "bench conformance",
    work: commands(script(`${name} gives correct results at its smallest size`, `${command} --smoke`)),
  };
}

function listSmokeSteps(): readonly Step[] {
  const listNames = (folder: string): readonly string[] =>
    findFiles(`${folder}/*.ts`).map((file) => basename(file, ".ts"));
  const benchmarks = listNames("bench").map((name) => createSmokeStep(`bench ${name}`, `bench/${name}.ts`));
  const scenarios = listNames("bench/chaos/scenarios").map((name) =>
    createSmokeStep(`chaos ${name}`, `bench/chaos/main.ts ${name}`),
  );
  return [...benchmarks, ...scenarios].filter(({ name }) => ![...E2E_WRAPPERS, ...RELEASE_CHECKS].includes(name));
}

export function listSteps(): readonly Step[] {
  return [
    ...BUILD_STEPS,
    ...CHECK_STEPS,
    { name: "solidity", tier: "quick", after: ["compile"], work: { kind: "solidity" } },
    { name: "scripts", tier: "core", work: nodeTests("scripts/**/*.test.ts", "process") },
    { name: "circuits", tier: "extended", work: nodeTests("test/circuits/**/*.test.ts") },
    ...listPackageSteps(),
    ...listFolderSteps(),
    ...listBrowserSteps(),
    ...listSmokeSteps(),
  ];
}
