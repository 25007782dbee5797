// The command line, the web app and the local market collect input and show events. Fees and workflows stand once, in
// the SDK.
import ts from "typescript";

const FRONT_ENDS = /^packages\/(cli|web|devnet)\/.*\.tsx?$/;

/** The last is the divisor of basis points, for arithmetic that is written out. */
const FEE_ARITHMETIC = [
  "shareOf",
  "defaultCarrierFee",
  "DEFAULT_STANDBY_BPS",
  "escrowOf",
  "getMaxEscrow",
  "settlementOf",
  "getMinQuorum",
  "roundPrice",
  "completeJobOptions",
  "buildRequest",
  "BPS",
  "10000n",
];
const JOB_STEPS = ["requestJob", "continueRequest", "collectOffers", "selectOffers", "openJob", "openJobs"];
const PREPARATION_STEPS = ["checkSeed", "drawSeed", "fixDraw", "withDrawnSeed", "fitLimits", "fitTasks"];
const RESTRICTED = new Set([...FEE_ARITHMETIC, ...JOB_STEPS, ...PREPARATION_STEPS]);

/** The command line starts work only through its connection, which also prices it. A page can't have one. */
const CONNECTION_CALLS = [
  "runJob",
  "startRun",
  "runBatch",
  "runSeries",
  "estimateJob",
  "lockDraw",
  "suggestMaxPrice",
  "suggestSettlementFee",
];

/** The local market's scripted lender may take single steps. */
const USER_FRONT_ENDS = /^packages\/(cli|web)\//;
/** A check comes from the connection, and an asker from `getAsker`, so that both know the current verifiers. */
const QUERY_IMPORTS = ["createAsker", "startCheck", "finishCheck", "ask", "encodeAsk", "expire", "encodeExpire"];
/** The methods of an asker that write, send or pay. The others only read. */
const QUERY_STEPS = ["prepare", "quote", "ask", "refund"];

/** Restricted names that a file may use. Each needs a reason. */
const EXCEPTIONS: Readonly<Record<string, readonly string[]>> = {
  // A person picks providers from a live table of offers, which has to outlast `gatherOffers`. The SDK selects again
  // before it pays.
  "packages/web/app/features/request/job/offers/use-offers.ts": ["collectOffers"],
  "packages/web/app/features/request/job/offers/offers.ts": ["selectOffers"],
  // A page can't have a connection. Its query client refreshes the verifiers in the same way.
  "packages/web/app/features/questions/check/workflow.ts": ["startCheck"],
  // Previews, which need no market and pay nothing.
  "packages/cli/src/package/preview.ts": ["fitLimits"],
  "packages/web/app/features/request/needed-limits.tsx": ["fitLimits"],
  "packages/web/app/features/request/use-live-run.ts": ["fitTasks"],
};

/** Findings where a front end computes fees, or builds a workflow from the single steps of a job or query. */
export function checkFrontEnd(
  path: string,
  code: string,
  exceptions: Readonly<Record<string, readonly string[]>> = EXCEPTIONS,
): readonly string[] {
  if (!FRONT_ENDS.test(path)) return [];
  const used = new Set<string>();
  const visit = (node: ts.Node): void => {
    const name = getUsedName(node);
    if (name !== undefined && RESTRICTED.has(name)) used.add(name);
    if (name !== undefined && USER_FRONT_ENDS.test(path) && isQueryStep(node, name)) used.add(name);
    if (name !== undefined && path.startsWith("packages/cli/") && bypassesConnection(node, name)) used.add(name);
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(path, code, ts.ScriptTarget.Latest, true));
  const allowed = exceptions[path] ?? [];
  return [
    ...[...used]
      .filter((name) => !allowed.includes(name))
      .map((name) => `${path}: ${name} belongs in the SDK's workflows: use ${getAdvice(name)}`),
    ...allowed.filter((name) => !used.has(name)).map((name) => `${path}: no longer uses ${name}: remove the exception`),
  ];
}

function bypassesConnection(node: ts.Node, name: string): boolean {
  const isMethod = ts.isCallExpression(node) && node.expression.getText().replace(/\s/g, "") === `quorate.${name}`;
  return CONNECTION_CALLS.includes(name) && !isMethod;
}

function isQueryStep(node: ts.Node, name: string): boolean {
  if (ts.isImportSpecifier(node) || ts.isExportSpecifier(node)) return QUERY_IMPORTS.includes(name);

  // Both lists have common words, so it depends on whose member it is.
  const { parent } = node.parent;
  const declared = ts.isBindingElement(node) && ts.isVariableDeclaration(parent) ? parent.initializer : undefined;
  const owner = (ts.isCallExpression(node) ? node.expression : declared)?.getText() ?? "";
  if (QUERY_STEPS.includes(name) && /asker/i.test(owner)) return true;
  return QUERY_IMPORTS.includes(name) && /\bsdk\b/.test(owner);
}

function getAdvice(name: string): string {
  if (CONNECTION_CALLS.includes(name)) return "the connection";
  const isOfQuery = [...QUERY_IMPORTS, ...QUERY_STEPS].includes(name);
  return isOfQuery ? "the connection's checks, requestConsent or runQuery" : "@quorate/sdk/jobs";
}

/** The name that a node takes from another package or calls as a method. */
function getUsedName(node: ts.Node): string | undefined {
  if (ts.isBigIntLiteral(node)) return node.text;
  if (ts.isCallExpression(node) && ts.isPropertyAccessExpression(node.expression)) return node.expression.name.text;
  if (ts.isBindingElement(node)) return (node.propertyName ?? node.name).getText();
  if (!ts.isImportSpecifier(node) && !ts.isExportSpecifier(node)) return undefined;
  const { moduleSpecifier } = ts.isImportSpecifier(node) ? node.parent.parent.parent : node.parent.parent;
  return moduleSpecifier?.getText().startsWith('"@quorate/') ? (node.propertyName ?? node.name).text : undefined;
}
