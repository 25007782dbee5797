// Checks that imports point one way, packages declare what they import, and front ends leave workflows to the SDK. The
// sandbox's allowlist is in biome.json.
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { cruise, type ICruiseResult, type IForbiddenRuleType } from "dependency-cruiser";
import { checkMain } from "./lib/check.ts";
import { isTestFile } from "./lib/files.ts";
import { checkFrontEnd } from "./lib/front-ends.ts";
import { checkTransports } from "./lib/transports.ts";
import { entriesOf, packageNames, readManifest, root } from "./lib/workspace.ts";

/** Packages, lowest first: each imports from lower layers only. */
const LAYERS = [
  ["core", "abi", "contracts", "programs"],
  ["wire", "chain", "sandbox", "tables", "postgres"],
  ["receipt-check", "runtimes"],
  ["proofs"],
  ["sdk", "service"],
  ["cluster"],
  ["agent", "domain", "relay", "web"],
  ["devnet"],
  ["cli"],
];
/** Folders of the web app, lowest first; no feature imports another one. */
const APP_LAYERS = [["lib"], ["ui", "data", "workers"], ["market"], ["connection"], ["shell"], ["parts"], ["features"]];
/** Folders of the SDK, lowest first. */
const SDK_LAYERS = "common store chain programs verify queries market jobs links orders load client".split(" ");
/** Subfolders of the SDK that import nothing else of their own folder, apart from those listed. */
const SDK_BASES: Readonly<Record<string, readonly string[]>> = {
  "jobs/steps": [],
  "market/trust": [],
  "verify/wording": ["verify/findings"],
  "verify/parse": ["verify/findings", "verify/wording"],
  "verify/read": ["verify/findings", "verify/parse"],
  "verify/compare": ["verify/findings", "verify/parse", "verify/read"],
};
/** Packages that also run in browsers: their main entry must not load a Node module. */
const ISOMORPHIC = "core|abi|programs|wire|chain|sandbox|tables|receipt-check|runtimes|proofs|sdk";
const SDK_IN_BROWSERS = "chain/actions|jobs|jobs/draws|jobs/steps|orders|programs/tasks|verify";

const TESTS = String.raw`\.test\.m?tsx?$|/(test|testing|fixtures)(/|\.m?tsx?$)|^packages/testkit/`;
const NETWORK =
  "^(node:)?(net|tls|dgram|dns|https?|http2|inspector|cluster)(/|$)|node_modules/(ws|undici|viem|ethers|express|@noble/curves|@hpke)/";

/** A layer may not import from its own layer, a higher one, or anything outside the layers. */
function upward(folder: string, layers: readonly (readonly string[])[], name: string): IForbiddenRuleType[] {
  return layers.map((layer, at) => {
    const lower = layers.slice(0, at).flat();
    return {
      name,
      severity: "error",
      from: { path: `^${folder}/(${layer.join("|")})/`, pathNot: TESTS },
      to: {
        path: `^${folder}/[^/]+/`,
        pathNot: [`^${folder}/$1/`, `^${folder}/(${[...lower, "testkit"].join("|")})/`],
      },
    };
  });
}

const rule = (name: string, from: object, to: object): IForbiddenRuleType => ({ name, severity: "error", from, to });

/** Patterns for the files in a package's `exports`. */
function listEntryPoints(at: string, name: string): string[] {
  const entries = entriesOf(readManifest(join(at, "packages", name)));
  return entries.map(({ file }) => `^${posix.join("packages", name, file)}$`);
}

/** The entry points that are in no folder stand outside the SDK's layers. Other files don't. */
function listSdkRules(entryPoints: readonly string[]): IForbiddenRuleType[] {
  const sdk = "^packages/sdk/src/";
  const inFolders = (folders: readonly string[]): string => `${sdk}(${folders.join("|")})/`;
  // A folder's internal entry point includes its public one.
  const toPublicEntry = `${sdk}(actions|certificates|draws|jobs|orders|queries|steps)[.]ts$`;
  const name = "imports of the SDK point down: see docs/contribute/architecture.md";

  const downward = SDK_LAYERS.flatMap((folder, at) => {
    const allowed = inFolders(SDK_LAYERS.slice(0, at + 1));
    const from = inFolders([folder]);
    return [
      rule(name, { path: from, pathNot: [TESTS, "/index[.]ts$"] }, { path: sdk, pathNot: allowed }),
      rule(name, { path: `${from}.*index[.]ts$` }, { path: sdk, pathNot: [allowed, toPublicEntry] }),
    ];
  });
  const bases = Object.entries(SDK_BASES).map(([base, others]) =>
    rule(
      name,
      { path: inFolders([base]), pathNot: TESTS },
      { path: inFolders([posix.dirname(base)]), pathNot: `${sdk}(${[base, ...others].join("|")})(/|[.]ts$)` },
    ),
  );
  const outside = { path: sdk, pathNot: [TESTS, ...entryPoints, inFolders(SDK_LAYERS)] };
  return [...downward, ...bases, rule("the file is in no layer of the SDK", outside, {})];
}

const listRules = (at: string): IForbiddenRuleType[] => [
  ...upward("packages", LAYERS, "imports point from high layers to low ones"),
  ...upward("packages/web/app", APP_LAYERS, "imports of the app point down: see docs/contribute/web.md"),
  rule(
    "no page imports another one",
    { path: "^packages/web/app/features/([^/]+)/", pathNot: TESTS },
    { path: "^packages/web/app/features/", pathNot: "^packages/web/app/features/$1/" },
  ),
  rule(
    "the package stands in no layer",
    { path: "^packages/", pathNot: `^packages/(${[...LAYERS.flat(), "testkit"].join("|")})/` },
    {},
  ),
  rule(
    "a package is imported by its name",
    { path: "^packages/([^/]+)/" },
    {
      path: "^(packages|scripts|test|bench)/",
      pathNot: ["^packages/$1/", "^scripts/lib/programs"],
      dependencyTypes: ["local"],
    },
  ),
  rule(
    "product code imports no scripts, benchmarks or tests",
    { path: "^packages/", pathNot: TESTS },
    { path: "^(scripts|bench|test)/" },
  ),
  ...listSdkRules(packageNames(at).includes("sdk") ? listEntryPoints(at, "sdk") : []),
  rule("tests are for tests only", { path: "^packages/", pathNot: TESTS }, { path: TESTS }),
  rule("there is no such file or export", {}, { couldNotResolve: true, pathNot: String.raw`\?url$` }),
  rule("imports go in a circle", {}, { circular: true }),
  rule(
    "runs in browsers too",
    {
      path: [
        `^packages/(${ISOMORPHIC})/src/(index|internal).ts$`,
        `^packages/sdk/src/(${SDK_IN_BROWSERS})/index.ts$`,
        "^packages/sdk/src/links.ts$",
      ],
    },
    {
      path: "^(node:|fs|path|os|crypto|util|stream|net|https?|child_process|worker_threads|url|zlib)",
      reachable: true,
    },
  ),
  rule(
    "the sandbox reaches nothing but core",
    { path: "^packages/sandbox/src/", pathNot: TESTS },
    { path: `^packages/(?!core/|sandbox/)|${NETWORK}` },
  ),
];

/** Checks the imports of every package of a repository. */
export async function checkImports(at: string = root): Promise<readonly string[]> {
  const { output } = await cruise(
    ["packages"],
    {
      baseDir: at,
      validate: true,
      ruleSet: { forbidden: listRules(at) },
      doNotFollow: { path: "node_modules" },
      exclude: { path: "^packages/[^/]+/(dist|site|artifacts|examples)/" },
      tsPreCompilationDeps: true,
      moduleSystems: ["es6"],
      skipAnalysisNotInRules: true,
    },
    // Without the condition `node`, a package's `imports` lead where they do in a browser.
    { exportsFields: ["exports"], conditionNames: ["import", "browser", "default"] },
  );
  const { modules, summary } = output as ICruiseResult;
  const findings = summary.violations.map(({ from, to, rule, cycle, via }) => {
    const way = (cycle ?? via ?? []).map(({ name }) => name);
    return `${[from, ...(way.length > 0 ? way : [to])].join(" → ")}: ${rule.name}`;
  });
  const tools = readManifest(join(at, "scripts")).devDependencies ?? {};
  for (const name of packageNames(at)) {
    const folder = `packages/${name}/`;
    const { dependencies = {}, devDependencies = {}, ...manifest } = readManifest(join(at, folder));
    const listed = { ...dependencies, ...manifest.optionalDependencies, ...manifest.peerDependencies };
    let text = "";
    for (const { source, dependencies: imports } of modules.filter(({ source }) => source.startsWith(folder))) {
      const isTest = isTestFile(source.slice(folder.length));
      // The app is bundled, so its imports are development dependencies.
      const allowed = {
        ...listed,
        ...(isTest ? { ...tools, "@quorate/testkit": "" } : {}),
        ...(isTest || !source.includes("/src/") ? devDependencies : {}),
      };
      if (!isTest) {
        const code = readFileSync(join(at, source), "utf8");
        text += code;
        findings.push(...checkFrontEnd(source, code), ...checkTransports(source, code));
      }
      for (const { module, coreModule } of imports) {
        const [dependency] = /^(@[^/]+\/)?[^/.:#]+(?=\/|$)/.exec(module) ?? [];
        if (dependency === undefined || coreModule) continue;
        if (!(dependency in allowed)) findings.push(`${source}: ${dependency} is not in ${folder}package.json`);
      }
    }
    for (const dependency of Object.keys(dependencies))
      if (!text.includes(`"${dependency}`)) findings.push(`${folder}package.json: ${dependency} is never named`);
    for (const [dependency, version] of Object.entries({ ...dependencies, ...devDependencies }))
      if (!/^(npm:.+@)?\d+\.\d+\.\d+(-[\w.]+)?$/.test(version))
        findings.push(`${folder}package.json: ${dependency} is not pinned to a version`);
  }
  return findings;
}

await checkMain(import.meta.url, "Checks the direction of imports, and what package.json lists.", () => checkImports());
