import { FatalError, pause, readAmount, systemClock, unixSeconds } from "@quorate/core/internal";
import {
  buildStatement,
  checkStatement,
  compareIdentities,
  type DatasetDefinition,
  describeStatement,
  encodeValue,
  evaluateStatement,
  personOf,
  SCORECARD_FIELDS,
  type Statement,
} from "@quorate/receipt-check/internal/questions";
import { type MockQueryMarket, mockQueryMarket } from "@quorate/receipt-check/testing";
import {
  checkAlreadyPaid,
  checkChanged,
  checkUnknown,
  hashParameters,
  validateEnd,
  validateFinish,
  validateStart,
} from "../../queries/checks/parameters.ts";
import { type CheckSource, reportChecks } from "../../queries/checks/report-results.ts";
import {
  getTestRecord,
  type TestPersonName,
  testCreditFile,
  testIncome,
  testPeople,
} from "../../queries/checks/test-people.ts";
import type {
  CheckLifecycle,
  CheckResult,
  CheckSummary,
  Checks,
  StartCheckParameters,
} from "../../queries/checks/types.ts";

/** A stand-in for a connection's checks. `client` and `listen` are the chain that confirms its receipts. */
export type MockChecks = Checks &
  CheckLifecycle &
  Pick<MockQueryMarket, "client" | "listen"> & {
    /** Opens a check's link as a test person, who replies as on the local market. Returns the `returnUrl`. */
    visit(url: string, person: TestPersonName): string | undefined;
    /** Ends the check behind a link with a status, whoever it's about. Returns the `returnUrl`. */
    end(url: string, status: Ending): string | undefined;
  };

type Ending = Exclude<CheckResult["status"], "pending">;
type MockCheck = {
  readonly parameters: StartCheckParameters;
  readonly statement: Statement;
  /** It only becomes the result if `finishCheck` finds it before the deadline. */
  reply?: CheckResult;
  result: CheckResult;
};

const DAY_S = 86_400;
const POLL_INTERVAL_MS = 10;
const LOCAL_TOKEN = { symbol: "tUSD", decimals: 6 };
const LOCAL_DATASET: DatasetDefinition = {
  version: 1,
  name: "Test people",
  history: false,
  attributes: [testIncome],
  scorecards: [testCreditFile],
};

/**
 * Runs checks in memory, for unit tests. Anyone can forge its receipts.
 *
 * @param definition Your data provider's dataset. Default: the local market's attribute and scorecard.
 */
export function mockChecks(definition: DatasetDefinition = LOCAL_DATASET): MockChecks {
  const market = mockQueryMarket();
  const checks = new Map<string, MockCheck>();
  const reported = new Set<string>();

  const create = (id: string, parameters: StartCheckParameters): MockCheck => {
    const now = unixSeconds(systemClock);
    checkPrice(parameters.maxPrice);
    const statement = buildStatement(parameters.statement, definition, now);
    checkStatement(statement, { now, history: definition.history });

    const url = `https://data-provider.invalid/consent/${crypto.randomUUID()}`;
    const deadline = now + Math.min(parameters.expiresInS ?? DAY_S, DAY_S);
    return {
      parameters,
      statement,
      result: { id, url, statement: describeStatement(statement), deadline, status: "pending" },
    };
  };

  const find = (url: string): MockCheck => {
    const found = [...checks.values()].find(({ result }) => result.url === url);
    if (found === undefined) throw new FatalError("HANDOVER_NOT_FOUND", "This mock didn't make that link.");
    return found;
  };

  const end: MockChecks["end"] = (url, status) => {
    const check = find(url);
    const { parameters, statement, result } = check;
    const { identityDocument, returnUrl } = parameters;
    if (check.reply !== undefined || result.status !== "pending") return returnUrl;

    if (status === "yes" || status === "no") {
      const { verificationKeys = {} } = market.accepts;
      const accepts = {
        ...market.accepts,
        verificationKeys,
        statement,
        person: `${personOf(identityDocument)}` as const,
      };
      const receipt = market.receipt({ statement, papers: identityDocument, kind: status });
      check.reply = { ...result, status, isYes: status === "yes", receipt, accepts };
    } else {
      check.reply = { ...result, status };
    }
    return returnUrl;
  };

  const visit: MockChecks["visit"] = (url, person) => end(url, getEnding(find(url), person));

  const requireCheck = (id: string): MockCheck => {
    const check = checks.get(id);
    if (check === undefined) throw checkUnknown();
    return check;
  };

  const finishCheck: Checks["finishCheck"] = async (id, options = {}) => {
    validateFinish(options);
    const { wait = true, signal } = options;
    const isWaiting = (check: MockCheck): boolean => check.reply === undefined && summarize(check).status === "pending";
    while (wait && isWaiting(requireCheck(id))) await pause(POLL_INTERVAL_MS, signal);

    const check = requireCheck(id);
    if (check.result.status === "pending")
      check.result = isLate(check) ? { ...check.result, status: "expired" } : (check.reply ?? check.result);
    return structuredClone(check.result);
  };

  return {
    client: market.client,
    listen: market.listen,
    visit,
    end,

    async startCheck(parameters, options = {}) {
      validateStart(parameters, options);
      const { id = crypto.randomUUID(), answerAs } = parameters;
      const check = checks.get(id) ?? create(id, parameters);
      if (hashParameters(check.parameters) !== hashParameters(parameters)) throw checkChanged(id);
      checks.set(id, check);

      const { url, statement, deadline } = check.result;
      if (answerAs !== undefined) visit(url, answerAs);
      return { id, url, statement, deadline };
    },

    finishCheck,

    finishChecks(options) {
      const source: CheckSource<MockCheck> = {
        list: async () => [...checks.values()].filter(({ result }) => !reported.has(result.url)),
        getId: async ({ result }) => result.id,
        finish: (id) => finishCheck(id, { wait: false }),
        markReported: async ({ url }) => void reported.add(url),
        warn: (message) => console.warn(`quorate: ${message}`),
        gapMs: 1,
      };
      return reportChecks(source, options);
    },

    listChecks: async () => [...checks.values()].map(summarize).sort((a, b) => a.deadline - b.deadline),

    async cancelCheck(id, options = {}) {
      validateEnd("cancelCheck", id, options);
      const check = requireCheck(id);
      const { result } = check;
      if (result.receipt !== undefined) throw checkAlreadyPaid(id);
      if (summarize(check).status === "pending") check.result = { ...result, status: "expired", isCanceled: true };
      return summarize(check);
    },

    async eraseCheck(id, options = {}) {
      validateEnd("eraseCheck", id, options);
      if (!checks.delete(id)) throw checkUnknown();
    },
  };
}

function summarize(check: MockCheck): CheckSummary {
  const { receipt: _receipt, accepts: _accepts, ...summary } = check.result;
  return summary.status === "pending" && isLate(check) ? { ...summary, status: "expired" } : summary;
}

function checkPrice(maxPrice: StartCheckParameters["maxPrice"]): void {
  const problem = typeof maxPrice === "string" ? readAmount(maxPrice, LOCAL_TOKEN).problem : undefined;
  if (problem === undefined) return;
  throw new FatalError("QUERY_PARAMETERS_INVALID", `The query can't be written. maxPrice "${maxPrice}" ${problem}`);
}

function isLate({ result }: MockCheck): boolean {
  return unixSeconds(systemClock) >= result.deadline;
}

function getEnding({ parameters, statement }: MockCheck, person: TestPersonName): Ending {
  if (person === "declines") return "declined";

  const isNamed = compareIdentities(testPeople[person], parameters.identityDocument).length === 0;
  if (person === "expired" || !isNamed) return "unanswered";

  const { income, debtService, score } = getTestRecord(person);
  const record = new Map([
    ["annual income", income],
    ["debt service", debtService],
    ["credit score", score],
  ]);
  const fields = statement.kind === "attribute" ? [statement.attribute] : statement.scorecard.fields;
  if (!fields.every(({ name }) => record.has(name))) return "unanswered";

  const values = fields.map((field) => encodeValue(`${record.get(field.name)}`, field));
  const length = statement.kind === "attribute" ? 1 : SCORECARD_FIELDS;
  const padded = Array.from({ length }, (_, index) => values[index] ?? 0n);
  return evaluateStatement(statement, padded) ? "yes" : "no";
}
