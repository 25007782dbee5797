// One table of scenarios, for every way to run a program. They have to agree on the result and on what is paid.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { type Address, utf8 } from "@quorate/core/internal";
import { temporaryFolder } from "../sdk/fixture.ts";
import { startRelayMarket } from "../sdk/relay-market.ts";
import type { Misbehave } from "../sdk/serve-jobs.ts";
import { type Call, type Caller, FRONT_ENDS, LUA } from "./front-ends.ts";

type Outcome = {
  readonly ends: string;
  /** The quorum of each job that was paid for. */
  readonly paid: readonly number[];
};

type Scenario = Outcome & {
  /** Default 3. */
  readonly providers?: number;
  readonly funds?: bigint;
  /** What the first panel's providers answer in every job. The right answer is 42. */
  readonly answers?: readonly number[];
  /** Default: one plain call. */
  readonly play?: (call: Caller) => Promise<string>;
  readonly except?: Partial<Record<keyof typeof FRONT_ENDS, Outcome>>;
};

/** Kills one call once it has paid, then makes another. */
const interrupted = (first: Call, second: Call) => async (call: Caller) => {
  assert.equal(await call({ ...first, shouldKill: (_, isPaid) => isPaid }), "killed");
  return call(second);
};

async function killAtEachStep(call: Caller): Promise<string> {
  const seen = new Set<string>();
  const shouldKill = (step: string): boolean => !seen.has(step) && seen.add(step).size > 0;

  for (let kills = 0; ; kills++) {
    const end = await call({ shouldKill });
    if (end === "killed") continue;
    assert.ok(kills >= 5, `only ${kills} kills`);
    return end;
  }
}

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  success: { ends: "42", paid: [2] },
  "too few offers": {
    providers: 2,
    ends: "TOO_FEW_OFFERS, retryable",
    paid: [],
    // The code that batches were released with.
    except: { batch: { ends: "SELECTION_INCOMPLETE, retryable", paid: [] } },
  },
  "no funds": { funds: 1n, ends: "FUNDS_MISSING, retryable", paid: [] },
  "a split": { providers: 5, answers: [40, 41, 42], ends: "42", paid: [2, 2] },
  "a lying quorum, and nobody else": { answers: [41, 41, 41], ends: "RESULT_WRONG", paid: [2] },
  "a lying quorum, paid for without a local run and resumed with one": {
    answers: [41, 41, 41],
    play: interrupted({ localRun: false }, {}),
    ends: "RESULT_WRONG",
    paid: [2],
    // A period keeps the terms that it began with.
    except: { series: { ends: "41", paid: [2] } },
  },
  "a higher price after payment": { play: interrupted({}, { price: 2 }), ends: "42", paid: [2] },
  "a higher quorum after payment": {
    play: interrupted({}, { quorum: 3 }),
    ends: "42",
    paid: [2, 3],
    except: {
      // A batch would mix results of both kinds.
      batch: { ends: "BATCH_CHANGED", paid: [2] },
      // A period keeps the terms that it began with, and its certificate states them.
      series: { ends: "42", paid: [2] },
    },
  },
  "an engine update after payment": { play: interrupted({ ...LUA, hasOlderEngine: true }, LUA), ends: "42", paid: [2] },
  "a lying quorum, and a kill at each step of both panels": {
    providers: 6,
    answers: [41, 41, 41],
    play: killAtEachStep,
    ends: "42",
    paid: [2, 2],
  },
};

function answerWith(answers: readonly number[]): Misbehave {
  let firstPanel: readonly Address[] | undefined;
  return ({ provider, panel, pkg }) => {
    firstPanel ??= panel;
    const answer = answers[firstPanel.indexOf(provider)];
    if (answer === undefined) return undefined;

    return { runs: { ...pkg, files: new Map([[pkg.manifest.program, utf8(`print(${answer})`)]]) } };
  };
}

for (const [title, scenario] of Object.entries(SCENARIOS)) {
  const { providers = 3, funds, answers = [], play = (call) => call(), except } = scenario;

  describe(title, () => {
    for (const [name, frontEnd] of Object.entries(FRONT_ENDS)) {
      it(`through a ${name}`, { timeout: 600_000 }, async (t) => {
        const accounts = [2, 3, 4, 5, 6, 7].slice(0, providers);
        const market = await startRelayMarket({ accounts, misbehave: answerWith(answers), ...(funds && { funds }) });
        t.after(() => market.stop());

        const ends = await play(await frontEnd(market, await temporaryFolder(t)));

        const filter = { abi: jobMarketAbi, eventName: "JobOpened", fromBlock: 0n, strict: true } as const;
        const paid = (await market.chain.public.getContractEvents(filter)).map(({ args }) => args.request.quorum);
        const expected = except?.[name as keyof typeof FRONT_ENDS] ?? scenario;
        assert.deepEqual({ ends, paid }, { ends: expected.ends, paid: expected.paid });
      });
    }
  });
}
