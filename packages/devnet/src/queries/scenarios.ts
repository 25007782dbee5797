import type { DatasetDefinition, Statement } from "@quorate/proofs/internal";
import { testCreditFile, testIncome } from "@quorate/sdk/internal/checks";
import { generatePeople, type Person } from "./people.ts";

/** The local market's data providers. */
export type DataProviderSlug = "payroll" | "credit";

/** How a query ends. */
export type QueryOutcome = "Answered" | "RefusedBySubject" | "RefusedByProvider" | "Refunded";

/** A query scenario: who asks what, what goes wrong, and the expected outcome. */
export type QueryScenario = {
  /** Name in the summary. */
  readonly name: string;
  /** A one-line title. */
  readonly title: string;
  /** Background for a newcomer. */
  readonly explanation: string;
  /** Who presents their identity document to the lender. */
  readonly applicant: string;
  /** Whose key and record are presented instead of the applicant's own. */
  readonly lentBy?: string;
  readonly at: DataProviderSlug;
  readonly manner: "looks" | "refuses" | "blindly";
  /** Kills the provider's process once it's asked. */
  readonly goesSilent?: true;
  /** The lender submits the answer to a contract, publicly. */
  readonly actsOnChain?: true;
  readonly expected: boolean | null;
  readonly outcome: QueryOutcome;
};

/** The income that the lender requires, in dollars a year. */
export const MIN_INCOME = 104_250;
/** The share of income that may go to loan payments. */
const MAX_DEBT_PERCENT = 36;
const MIN_SCORE = 700;

/** The providers' datasets. */
export const datasets: Readonly<Record<DataProviderSlug, DatasetDefinition>> = {
  payroll: { version: 1, name: "Payroll", history: false, attributes: [testIncome], scorecards: [] },
  credit: { version: 1, name: "Credit files", history: false, attributes: [], scorecards: [testCreditFile] },
};

/**
 * The statement that the lender asks a provider about.
 *
 * @param asOf - The statement's date, in Unix seconds.
 */
export function getStatement(at: DataProviderSlug, asOf: number): Statement {
  if (at === "payroll") {
    return { kind: "attribute", attribute: testIncome, relation: "at-least", value: String(MIN_INCOME), asOf };
  }
  return {
    kind: "scorecard",
    scorecard: testCreditFile,
    clauses: [
      // debt <= 36 % of income
      {
        coefficients: { "annual income": String(MAX_DEBT_PERCENT), "debt service": "-100" },
        atLeast: "0",
        weight: 1,
      },
      { coefficients: { "credit score": "1" }, atLeast: String(MIN_SCORE), weight: 1 },
    ],
    cutoff: 2,
    asOf,
  };
}

const earns = ({ income: dollars }: Person): boolean => dollars >= MIN_INCOME;
const qualifies = ({ income: dollars, debtService, score }: Person): boolean =>
  debtService * 100 <= dollars * MAX_DEBT_PERCENT && score >= MIN_SCORE;

/** Each applicant is the first person who meets the condition and isn't chosen yet. */
const applicantCriteria: Readonly<Record<string, (person: Person) => boolean>> = {
  ada: earns,
  bruno: (person) => !earns(person),
  chiara: () => true,
  dario: earns,
  eva: (person) => !earns(person),
  ines: earns,
  greta: qualifies,
  hugo: qualifies,
  selma: earns,
  nadia: earns,
};

/** The applicant whose record expires before the query. */
export const STALE_APPLICANT = "dario";
/** The applicant who has an identity document but no record, and borrows someone else's. */
const BORROWER = "eva";

/** The people of the local market. */
export type Population = {
  /** Everyone on the payroll. */
  readonly people: readonly Person[];
  readonly applicants: Readonly<Record<string, Person>>;
};

const SEED = 20_261_122;

/** Generates `count` people, and chooses the applicants. */
export async function createPopulation(count: number): Promise<Population> {
  const people = await generatePeople(count, SEED);
  const taken = new Set<Person>();
  const applicants = Object.fromEntries(
    Object.entries(applicantCriteria).map(([slug, fits]) => {
      const person = people.find((candidate) => !taken.has(candidate) && fits(candidate));
      if (person === undefined) throw new Error(`nobody of ${count} people can play ${slug}`);
      taken.add(person);
      return [slug, person];
    }),
  );
  return { people, applicants };
}

/** The person for a web app user to play. They get an enrollment code, but aren't enrolled. */
export const VISITOR = "selma";

/** The person that anyone can play in the web app, which has their code and key. See `DemoPerson` in `@quorate/web`. */
export const DEMO_PERSON = "nadia";

/** The applicants who enroll with each provider using their own client. */
export const enrollments: Readonly<Record<DataProviderSlug, readonly string[]>> = {
  payroll: Object.keys(applicantCriteria).filter(
    (slug) => ![BORROWER, VISITOR, DEMO_PERSON, "greta", "hugo"].includes(slug),
  ),
  credit: ["greta", "hugo"],
};

/** The query scenarios, in order. */
export const queryScenarios: readonly QueryScenario[] = [
  {
    name: "income-true",
    title: "Is the income high enough? Yes",
    explanation:
      `A lender asks a payroll data provider whether an applicant earns at least $${MIN_INCOME.toLocaleString("en")} ` +
      "a year. It gets a yes or no with a zero-knowledge proof, and never sees the income.",
    applicant: "ada",
    at: "payroll",
    manner: "looks",
    expected: true,
    outcome: "Answered",
  },
  {
    name: "income-false",
    title: "The same query about somebody who earns less",
    explanation: "A no is proved and paid for like a yes. The privacy checks below compare the two.",
    applicant: "bruno",
    at: "payroll",
    manner: "looks",
    expected: false,
    outcome: "Answered",
  },
  {
    name: "refused",
    title: "An applicant refuses",
    explanation: "Without consent there's no query. Nothing reaches the data provider or the chain.",
    applicant: "chiara",
    at: "payroll",
    manner: "refuses",
    expected: null,
    outcome: "RefusedBySubject",
  },
  {
    name: "stale-record",
    title: "An expired record proves nothing",
    explanation: "The applicant's record expired last month, but a careless app consents anyway.",
    applicant: STALE_APPLICANT,
    at: "payroll",
    manner: "blindly",
    expected: null,
    outcome: "RefusedByProvider",
  },
  {
    name: "borrowed-record",
    title: "A borrowed record proves nothing either",
    explanation: "Someone shows their own ID, and has a friend who earns more sign the consent.",
    applicant: BORROWER,
    lentBy: "ada",
    at: "payroll",
    manner: "blindly",
    expected: null,
    outcome: "RefusedByProvider",
  },
  {
    name: "scorecard",
    title: "Debt ratio and credit score in one answer",
    explanation: `Are loan payments at most ${MAX_DEBT_PERCENT}% of the income, and is the credit score at least ${MIN_SCORE}?`,
    applicant: "greta",
    at: "credit",
    manner: "looks",
    expected: true,
    outcome: "Answered",
  },
  {
    name: "silent",
    title: "A data provider that doesn't answer isn't paid",
    explanation: "When its deadline has passed, anyone can end the query.",
    applicant: "hugo",
    at: "credit",
    manner: "looks",
    goesSilent: true,
    expected: null,
    outcome: "Refunded",
  },
  {
    name: "contract",
    title: "A smart contract acts on an answer",
    explanation: "This applicant lets the lender show the answer to a contract, which makes it public.",
    applicant: "ines",
    at: "payroll",
    manner: "looks",
    actsOnChain: true,
    expected: true,
    outcome: "Answered",
  },
];
