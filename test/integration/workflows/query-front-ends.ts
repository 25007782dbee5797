// The ways to ask about a person, behind one signature.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Hex } from "@quorate/core/internal";
import { parseConsentRequest, toJson } from "@quorate/proofs/internal";
import { requestConsent, runQuery, type SubjectClient, toConsentFile } from "@quorate/sdk/internal/queries";
import type { Connection } from "@quorate/sdk/node";
import { lazy } from "../../support/fixtures.ts";
import { papers } from "../sdk/query-fixture.ts";
import { runCommand } from "./launched-market.ts";

type Asker = {
  readonly home: string;
  readonly providerUrl: string;
  /** The test person `above`. */
  readonly subject: SubjectClient;
  /** Gets what the command that pays writes to standard error. */
  readonly log: string[];
  connect(): Promise<Connection>;
};

/** Takes the same query to its end at each call. It resolves with a status, or throws. */
export type Ask = () => Promise<unknown>;

const statement = { attribute: "yearly income", atLeast: 100_000 };
const FLAGS = [
  ...["--attribute", statement.attribute, "--at-least", String(statement.atLeast)],
  ...["--name", papers.name, "--birth-date", papers.birthDate, "--document", papers.documentNumber],
];

async function giveConsent(subject: SubjectClient, json: unknown): Promise<unknown> {
  const request = parseConsentRequest(json);
  return toConsentFile(await subject.consent(request, await subject.review(request)));
}

function writeJson(home: string, name: string, value: unknown): string {
  writeFileSync(join(home, name), JSON.stringify(toJson(value)));
  return join(home, name);
}

export const QUERY_FRONT_ENDS: Readonly<Record<string, (asker: Asker) => Promise<Ask>>> = {
  async runQuery({ connect, providerUrl, subject }) {
    const { queries } = await connect();
    const prepare = lazy(async () => {
      const parameters = { providerUrl, card: await subject.card(), statement, papers, maxPrice: "5" };
      const { queryId, request } = await requestConsent(queries, parameters);
      return { queryId, consent: await giveConsent(subject, request) };
    });
    return async () => runQuery(queries, await prepare());
  },

  async "startCheck and finishCheck"({ connect, providerUrl }) {
    const { startCheck, finishCheck } = await connect();
    const parameters = { providerUrl, statement, identityDocument: papers, maxPrice: "5" };
    return async () => {
      const { id } = await startCheck({ ...parameters, id: "loan", answerAs: "above" });
      return (await finishCheck(id)).status;
    };
  },

  async "query ask"({ home, providerUrl, subject, log }) {
    const prepare = lazy(async () => {
      const card = writeJson(home, "card.json", await subject.card());
      const words = ["query", "ask", "--url", providerUrl, "--subject", card, ...FLAGS];
      const { queryId, consentRequest } = await runCommand<{ queryId: Hex; consentRequest: unknown }>(home, words);
      return { queryId, consent: writeJson(home, "consent.json", await giveConsent(subject, consentRequest)) };
    });
    return async () => {
      const { queryId, consent } = await prepare();
      await runCommand(home, ["query", "ask", queryId, "--consent", consent, "--yes"], log);
      return runCommand(home, ["query", "answer", queryId]);
    };
  },

  async "query check"({ home, providerUrl }) {
    const flags = ["--url", providerUrl, "--test-person", "above", "--yes", ...FLAGS];
    return () => runCommand(home, ["query", "check", "loan", ...flags]);
  },
};
