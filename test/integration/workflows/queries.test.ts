// One table of scenarios, for every way to ask about a person. They have to agree on the ending and on what is paid.
// The data provider quotes but never proves, so a paid query ends with its refund.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, it, type TestContext } from "node:test";
import { queryMarketAbi } from "@quorate/abi";
import { type Hex, pauseUnlessAborted } from "@quorate/core/internal";
import { getTestSecret } from "@quorate/sdk/internal/checks";
import { createSubject, memorySubjectStore, type QueryView } from "@quorate/sdk/internal/queries";
import { connect } from "@quorate/sdk/node";
import {
  ANSWER_WINDOW,
  CODE,
  deployQueryMarket,
  papers,
  scriptedDomain,
  YES_CODE_HASH,
  YES_VERIFIER,
} from "../sdk/query-fixture.ts";
import { type RelayMarket, startRelayMarket } from "../sdk/relay-market.ts";
import { launch, listen, runCommand } from "./launched-market.ts";
import { type Ask, QUERY_FRONT_ENDS } from "./query-front-ends.ts";

type Scenario = {
  /** When a ceremony makes another verifier the current one. */
  readonly replacedAt?: "joining" | "start" | "/v1/keys" | "/v1/questions" | "payment";
  /** The data provider already offers that one. */
  readonly offersNewVerifier?: boolean;
  readonly lacksKey?: boolean;
  /** How it ends, and again when it's repeated. */
  readonly ends: string;
  /** How often the data provider gets the consent. */
  readonly quoted: number;
  readonly paid: number;
};

const REFUSED = { ends: "VERIFIER_UNKNOWN", quoted: 0, paid: 0 };
const PAID = { ends: "unanswered", quoted: 1, paid: 1 };

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  "pays once for a repeated query, which query status lists": PAID,
  "refuses a verifier that was replaced before joining": { ...REFUSED, replacedAt: "joining" },
  "refuses a verifier that was replaced since connecting": { ...REFUSED, replacedAt: "start" },
  "keeps the consent if the verifier is replaced meanwhile": { ...REFUSED, replacedAt: "/v1/keys" },
  "pays no quote whose verifier is replaced meanwhile": { ...REFUSED, replacedAt: "/v1/questions", quoted: 1 },
  "finishes a paid query whose verifier is replaced": { ...PAID, replacedAt: "payment" },
  "takes a new ceremony's verifier": { ...PAID, replacedAt: "start", offersNewVerifier: true },
  "never pays silently without the verification key": { ...REFUSED, lacksKey: true, ends: "VERIFICATION_KEY_MISSING" },
};

/** The commands make the same calls, so these variants run only through the SDK. */
const MIDWAY: readonly Scenario["replacedAt"][] = ["/v1/keys", "/v1/questions", "payment"];

const OTHER_HASH: Hex = `0x${"22".repeat(32)}`;

const KEY_FILE = new URL("../../../circuits/keys/sealed-answer.json", import.meta.url);
const { verificationKey } = JSON.parse(readFileSync(KEY_FILE, "utf8"));

function getKeySettings(hashes: readonly Hex[], { lacksKey }: Scenario) {
  return {
    verifiers: { "sealed-answer": hashes },
    verifierAddresses: { "sealed-answer": YES_VERIFIER },
    verificationKeys: hashes.includes(YES_CODE_HASH) && !lacksKey ? { [YES_CODE_HASH]: verificationKey } : {},
  };
}

function getEnding(ask: Ask): Promise<unknown> {
  return ask().catch((error) =>
    error.code === "QUERY_EXPIRED" ? "unanswered" : (error.details?.status ?? error.code ?? error),
  );
}

async function setUp(t: TestContext, market: RelayMarket, scenario: Scenario) {
  const { chain } = market;
  const queries = await deployQueryMarket(chain);
  const domain = await scriptedDomain(chain, queries, 5);

  const hashes = scenario.offersNewVerifier ? [OTHER_HASH, YES_CODE_HASH] : [YES_CODE_HASH, OTHER_HASH];
  const keys = getKeySettings(scenario.replacedAt === "joining" ? hashes : hashes.slice(0, 1), scenario);
  const launched = await launch(t, market, { queryMarket: queries.market, app: "http://127.0.0.1:9/", ...keys });
  const reach = async (moment: string | undefined): Promise<void> => {
    if (moment === scenario.replacedAt) await launched.redeploy(getKeySettings(hashes, scenario));
  };

  const { url: providerUrl } = await listen(t, async (request, response) => {
    const answer = await domain.fetch(`${domain.url}${request.url}`, { body: Buffer.concat(await request.toArray()) });
    await reach(request.url);
    response.writeHead(answer.status, Object.fromEntries(answer.headers)).end(await answer.text());
  });

  const subject = createSubject({
    client: queries.client(6),
    secret: getTestSecret("above"),
    provider: domain.provider,
    providerUrl,
    fetch: domain.fetch,
    store: memorySubjectStore(),
    verifiers: { "sealed-answer": [YES_CODE_HASH], scorecard: [] },
  });
  await subject.enrol({ code: CODE, papers });

  const asked = { address: queries.market, abi: queryMarketAbi, eventName: "QuestionAsked", fromBlock: 0n } as const;
  const countPaid = async (): Promise<number> => (await chain.public.getContractEvents(asked)).length;
  const expireOncePaid = async (signal: AbortSignal): Promise<void> => {
    while (!signal.aborted && (await countPaid()) === 0) await pauseUnlessAborted(200, signal);
    if (signal.aborted) return;
    await reach("payment");
    await chain.advance(ANSWER_WINDOW + 1);
  };

  const home = await launched.join();
  const open = () => connect({ network: "test", home, wallet: chain.account(1), onWarning: () => {} });
  return {
    asker: { home, providerUrl, subject, log: [] as string[], connect: open },
    domain,
    reach,
    countPaid,
    expireOncePaid,
  };
}

for (const [name, frontEnd] of Object.entries(QUERY_FRONT_ENDS)) {
  describe(name, () => {
    let market: RelayMarket;
    before(async () => {
      market = await startRelayMarket({ accounts: [] });
    });
    after(() => market.stop());

    for (const [claim, scenario] of Object.entries(SCENARIOS)) {
      if (name.startsWith("query ") && MIDWAY.includes(scenario.replacedAt)) continue;
      it(claim, async (t) => {
        const { asker, domain, reach, countPaid, expireOncePaid } = await setUp(t, market, scenario);
        const ask = await frontEnd(asker);
        await reach("start");

        const ended = new AbortController();
        const [first] = await Promise.all([getEnding(ask).finally(() => ended.abort()), expireOncePaid(ended.signal)]);

        // This command has always paid without a key.
        const onlyWarns = name === "query ask" && scenario.lacksKey === true;
        const { ends, quoted, paid } = onlyWarns ? PAID : scenario;
        assert.equal(asker.log.join("").includes("no verification key"), onlyWarns);
        assert.deepEqual([first, await getEnding(ask)], [ends, ends]);
        assert.deepEqual([domain.questions.length, await countPaid()], [quoted, paid]);
        if (scenario !== PAID) return;

        const { queries } = await runCommand<{ queries: QueryView[] }>(asker.home, ["query", "status"]);
        assert.deepEqual(
          queries.map(({ stage }) => stage),
          ["expired"],
        );
        const prefix = String(queries[0]?.queryId.slice(0, 10));
        assert.deepEqual(await runCommand(asker.home, ["query", "status", prefix]), queries[0]);
      });
    }
  });
}
