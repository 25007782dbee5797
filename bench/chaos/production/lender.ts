// Two replicas of examples/lender, set up as its README says, and their applicants.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "@quorate/core/internal";
import type { Page } from "playwright-core";
import type { Hex } from "viem";
import { generatePrivateKey } from "viem/accounts";
import { PASSWORD } from "../../../packages/domain/src/testing/certified-issuer.ts";
import { press, withPage } from "../../../test/e2e/launch/browser.ts";
import { TIMEOUT_MS } from "../../../test/e2e/presets/member.ts";
import type { Running } from "../../../test/e2e/support/user.ts";
import { joinAndFund, type Market } from "./market.ts";
import { type Person, QUESTION } from "./payroll.ts";
import { waitForPort } from "./wait-for-port.ts";

export type Lender = { readonly key: Hex; readonly replicas: readonly Running[] };

type Decision = { status: string; approved: boolean; keyRisk?: string; receipt?: unknown };

/** Creates the project and its account, and returns the account's key. */
export async function createLender(market: Market): Promise<Hex> {
  const site = market.getParty("Site");
  const key = generatePrivateKey();
  await site.run("quorate create lender lender; cd lender; npm install --no-audit");
  await site.run(`quorate account import site <<< ${key}`);
  await joinAndFund(market, { party: "Site", line: "quorate join $LINK --rpc $RPC --account site" });

  const app = join(site.folder, "lender/src/app.ts");
  writeFileSync(app, readFileSync(app, "utf8").replace(/(?<=const QUESTION = ).*(?=;)/, JSON.stringify(QUESTION)));
  return key;
}

export async function startLender(market: Market, key: Hex): Promise<Lender> {
  const { user, sites, rpc } = market;
  const cwd = join(market.getParty("Site").folder, "lender");
  const env = {
    NETWORK: market.link,
    RPC_URL: rpc.join(),
    PRIVATE_KEY: key,
    PROVIDER_URL: sites.harbor.url,
    PUBLIC_RPC: rpc.join(),
    DATABASE_URL: market.databaseUrl,
    ORIGIN: sites.lender.url,
    NODE_EXTRA_CA_CERTS: market.authority,
  };

  // They share no state folder, as on two machines.
  const replicas = sites.lender.ports.map((port) =>
    user.open("npm start", { cwd, env: { ...env, PORT: `${port}`, QUORATE_HOME: join(cwd, `state-${port}`) } }),
  );
  await Promise.all(replicas.map((replica) => replica.waitFor(/ is at https/)));
  await Promise.all(sites.lender.ports.map(waitForPort));
  return { key, replicas };
}

/**
 * A person applies, signs in, agrees and is signed out. Their browser and a third party verify the receipt.
 *
 * @param beforeAgreeing - Runs while they see the answer.
 * @returns The status that the lender got. A person without a current record can only decline.
 */
export function apply(market: Market, person: Person, beforeAgreeing?: () => Promise<unknown>): Promise<string> {
  return withPage("application", async (page) => {
    await signIn(page, market, person);
    await beforeAgreeing?.();
    await press(page, /^(I agree|Decline)$/);
    const [decision] = await Promise.all([readDecision(page), press(page, "Yes, sign me out")]);
    await assertSignedOut(page, market);
    if (decision.receipt === undefined) return decision.status;

    // Whoever made this phase 1 could forge answers, so the site must approve nobody.
    assert.deepEqual([decision.keyRisk, decision.approved], ["unknown-phase-1", false]);
    await page.getByText(decision.status === "yes" ? "It claims that income" : "It denies that income").waitFor();
    await verifyReceipt(market, person, decision);
    return decision.status;
  });
}

async function signIn(page: Page, market: Market, person: Person): Promise<void> {
  await page.goto(market.sites.lender.url);
  await page.getByLabel(/^Name/).fill(person.name);
  await page.getByLabel(/birth/i).fill(person.birthDate);
  await page.getByLabel(/number/i).fill(person.documentNumber);
  await press(page, "Verify my income");
  await press(page, "Sign in");
  await page.getByLabel("Employee number").fill(person.employee);
  await page.getByLabel("Password").fill(PASSWORD);
  await press(page, "Log in");
  await page.waitForURL(`${market.sites.harbor.url}/**`);
}

async function assertSignedOut(page: Page, { login }: Market): Promise<void> {
  const portal = await page.request.get(login.portalUrl, { ignoreHTTPSErrors: true });
  assert.match(await portal.text(), /<h1>Log in/, "the issuer's other client asks for a password");
}

async function readDecision(page: Page): Promise<Decision> {
  const options = { timeout: TIMEOUT_MS };
  const response = await page.waitForResponse((each) => each.url().includes("/decision/") && each.ok(), options);
  return await response.json();
}

async function verifyReceipt({ getParty, accounts }: Market, person: Person, decision: Decision): Promise<void> {
  const { folder, run } = getParty("Lender");
  const file = `receipt-${crypto.randomUUID()}.json`;
  writeFileSync(join(folder, file), JSON.stringify(decision.receipt));
  writeFileSync(join(folder, "statement.json"), JSON.stringify(QUESTION));

  const id = ["--name", person.name, "--birth-date", person.birthDate, "--document", person.documentNumber];
  const required = `--provider ${accounts.get("Harbor")} --expect statement.json ${id.map(shellWord).join(" ")}`;
  const { verdict, isYes } = JSON.parse(await run(`quorate query verify ${file} ${required} --json || test $? = 6`));
  assert.deepEqual([verdict, isYes], ["untrusted", false]);
}
