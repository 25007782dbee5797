// Steady-state gas of a query on Hardhat's in-process network, with real proofs under the development keys.
import { getBytes, Wallet } from "ethers";
import { FUNDS, mined, type Proven, proven, TestQueryMarket } from "../../test/integration/queries/support/market.ts";
import { actorKey } from "../../test/integration/queries/support/parties.ts";

export type QueryMeasurement = {
  readonly codeBytes: number;
  readonly ask: number;
  /** By circuit. */
  readonly answer: Readonly<Record<string, number>>;
  /** `answerBatch` by the number of proofs of sealed answers in it. */
  readonly answerBatch: Readonly<Record<string, number>>;
  /** Marginal gas per proof: the largest difference between batches of n and n + 1. */
  readonly furtherProof: number;
  readonly expire: number;
};

/** Proofs for one verifier that don't conflict with each other. */
const BATCH = ["true", "false", "false, second use"];

/** The largest difference between a value and the next. */
export const largestStep = (values: readonly number[]): number =>
  Math.max(...values.slice(1).map((value, index) => value - (values[index] ?? 0)));

/** Measures a question's transactions: quotes by an agent, accounts and counters used before. */
export async function measureQueries(): Promise<QueryMeasurement> {
  const chain = await TestQueryMarket.create();
  const { connection, market, provider, domain, stranger } = chain;
  const agent = new Wallet(actorKey("agent of the payroll"), connection.ethers.provider);
  await mined(market.connect(provider).authorize(agent.address, chain.token.target, FUNDS, 300, 2_000_000_000));
  const gasOf = async (sending: Parameters<typeof mined>[0]): Promise<number> => Number((await mined(sending)).gasUsed);
  const asked = async (question: Proven) => {
    const quote = await chain.quote(question);
    return { quote, ask: Number((await chain.ask(quote, agent)).gasUsed) };
  };
  const answered = async (question: Proven) => {
    const { quote, ask } = await asked(question);
    return { quote, ask, answer: await gasOf(chain.answer(quote, question)) };
  };
  /** Runs an action, then reverts it. */
  const aside = async <T>(measure: () => Promise<T>): Promise<T> => {
    const rewind = await chain.snapshot();
    const measured = await measure();
    await rewind();
    return measured;
  };

  const codeBytes = getBytes(await connection.ethers.provider.getCode(domain.market)).length;
  // Initialize the storage slots of every account and counter before measuring.
  const expired = await chain.quote({ query: chain.freshQuery(), root: proven("true").root, circuit: "sealed-answer" });
  await chain.ask(expired, agent);
  await mined(market.connect(provider).expire(expired));
  const { answer: scorecard } = await aside(() => answered(proven("scorecard")));
  const { quote: first } = await answered(proven("scorecard"));
  const { ask, answer } = await aside(() => answered(proven("true")));
  const expire = await aside(async () => {
    const { quote } = await asked(proven("true"));
    await chain.nextAt((await chain.now()) + quote.window + 1);
    return gasOf(market.connect(stranger).expire(quote));
  });
  const answerBatch: Record<string, number> = {};
  for (let count = 1; count <= BATCH.length; count++) {
    const questions = BATCH.slice(0, count).map(proven);
    answerBatch[count] = await aside(async () => {
      const answers = [];
      for (const question of questions) {
        const { cipher, nullifier, proof } = question;
        answers.push({ quote: (await asked(question)).quote, cipher, nullifier, proof });
      }
      return gasOf(market.connect(stranger).answerBatch(answers));
    });
    for (const { query } of questions)
      if ((await chain.status({ provider: first.provider, query })) !== 0n)
        throw new Error("a measured batch was not taken back");
  }
  return {
    codeBytes,
    ask,
    answer: { "sealed-answer": answer, scorecard },
    answerBatch,
    furtherProof: largestStep(Object.values(answerBatch)),
    expire,
  };
}
