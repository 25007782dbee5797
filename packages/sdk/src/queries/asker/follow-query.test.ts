import assert from "node:assert/strict";
import { test } from "node:test";
import { QuestionStatus } from "@quorate/core/internal";
import { FakeChain } from "../../testing/fake-chain.ts";
import { makeQueryRecord } from "../../testing/query-record.ts";
import { skipWaits } from "../../testing/skip-waits.ts";
import { getAsker, toAskerOptions } from "../client.ts";
import { memoryQueryStore } from "../storage/store.ts";
import { createAskerContext } from "./create-asker.ts";
import { requireAnswered } from "./follow-query.ts";

const { Answered, Pending } = QuestionStatus;
const CIPHER = 7n;
const attribute = { name: "income", unit: "EUR", scale: 0, signed: false, description: "Monthly income" };
const statement = { kind: "attribute", attribute, relation: "at-least", value: "1", asOf: 5 };

/** A paid query whose status reads give these in turn, and then the last one. */
async function setUp(...statuses: QuestionStatus[]) {
  const chain = new FakeChain();
  chain.views.questionOf = () => [statuses.length > 1 ? statuses.shift() : statuses[0], 2_000_000_000, CIPHER];

  const record = makeQueryRecord(1, { chainId: chain.keyClient.chainId, statement });
  const queryStore = memoryQueryStore();
  await queryStore.put(record);

  const client = {
    client: chain.keyClient,
    network: { chainId: record.chainId, queryMarket: record.market },
    queryStore,
  };
  return {
    asker: getAsker(client),
    queryId: record.queryId,
    readInNextStep: () => requireAnswered(createAskerContext(toAskerOptions(client)), record),
  };
}

for (const step of ["wait", "resume"] as const) {
  test(`once ${step} has seen an answer, the next step waits for an endpoint that lags`, async (t) => {
    skipWaits(t);
    const { asker, queryId, readInNextStep } = await setUp(Answered, Pending, Answered);

    assert.equal((await asker[step](queryId)).stage, "answered");
    assert.equal(await readInNextStep(), CIPHER);
  });
}

test("an answer that nobody has seen isn't waited for", async () => {
  const { readInNextStep } = await setUp(Pending, Answered);
  await assert.rejects(readInNextStep(), { code: "QUERY_PENDING" });
});

test("the wait ends if a reorg has taken the answer back", async (t) => {
  skipWaits(t);
  const { asker, queryId, readInNextStep } = await setUp(Answered, Pending);

  await asker.wait(queryId);
  await assert.rejects(readInNextStep(), { code: "QUERY_PENDING" });
});
