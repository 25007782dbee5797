import type { DatasetDefinition, Statement } from "@quorate/proofs";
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
      "The lender asks the payroll provider about someone whose ID it has seen. The applicant reads what the " +
      "lender would learn, and agrees. " +
      "The answer lands on chain, encrypted, with its proof, and is paid in the same transaction.",
    applicant: "ada",
    at: "payroll",
    manner: "looks",
    expected: true,
    outcome: "Answered",
  },
  {
    name: "income-false",
    title: "The same question about somebody who earns less",
    explanation: "A no is proved like a yes, and costs the same. On the chain, nobody can tell them apart.",
    applicant: "bruno",
    at: "payroll",
    manner: "looks",
    expected: false,
    outcome: "Answered",
  },
  {
    name: "refused",
    title: "An applicant refuses",
    explanation: "If the person doesn't agree, there's no question. Nothing reaches the provider or the chain.",
    applicant: "chiara",
    at: "payroll",
    manner: "refuses",
    expected: null,
    outcome: "RefusedBySubject",
  },
  {
    name: "stale-record",
    title: "An expired record proves nothing",
    explanation:
      "The applicant's record expired last month, but a careless app agrees anyway. " +
      "Nothing can be proved, so the provider refuses without saying why.",
    applicant: STALE_APPLICANT,
    at: "payroll",
    manner: "blindly",
    expected: null,
    outcome: "RefusedByProvider",
  },
  {
    name: "borrowed-record",
    title: "A borrowed record proves nothing either",
    explanation:
      "Someone with a low income shows their own ID, and has a friend who earns more sign the consent. " +
      "The friend's record doesn't match the ID.",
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
    explanation:
      "Loans cost at most 36 % of the income, and the score is at least 700: " +
      "two conditions, and one yes or no. The lender doesn't learn which one decided.",
    applicant: "greta",
    at: "credit",
    manner: "looks",
    expected: true,
    outcome: "Answered",
  },
  {
    name: "silent",
    title: "A provider that doesn't answer isn't paid",
    explanation:
      "The credit provider is shut down right after it's asked. When its time is up, anyone can end the " +
      "question. The lender gets its money back, and the provider loses its bond.",
    applicant: "hugo",
    at: "credit",
    manner: "looks",
    goesSilent: true,
    expected: null,
    outcome: "Refunded",
  },
  {
    name: "contract",
    title: "A contract acts on an answer",
    explanation:
      "This applicant agreed that the lender and the contract may show the answer. The contract checks that it " +
      "fits its own question, decrypts it and approves the loan. Everything it's told is public from then on.",
    applicant: "ines",
    at: "payroll",
    manner: "looks",
    actsOnChain: true,
    expected: true,
    outcome: "Answered",
  },
];
