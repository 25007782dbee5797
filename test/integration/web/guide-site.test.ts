// Runs the site from docs/integrate/receipts.md against a mock market. test/e2e/web runs it against a real one.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { type MockReceiptKind, mockQueryMarket } from "@quorate/receipt-check/internal/testing";
import { freePorts } from "@quorate/testkit";
import { startGuideSite } from "./guide-site.ts";

const attribute = { name: "yearly income", unit: "EUR", scale: 2, signed: false, description: "Gross income of 2025" };
const statement = { kind: "attribute", attribute, relation: "at-least", value: "100000" } as const;
const papers = { name: "Ada Sample", birthDate: "1990-05-17", documentNumber: "X-1" };

test("the guide's site accepts a signed receipt once, about the right person, from the visitor that it redirected", async (t) => {
  const market = mockQueryMarket();
  const folder = mkdtempSync(join(tmpdir(), "quorate-site-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const settings = {
    app: "http://localhost:1/",
    accepts: market.accepts,
    rpc: await market.listen(),
    statement,
    papers,
  };
  writeFileSync(join(folder, "site.json"), JSON.stringify(settings));
  const site = await startGuideSite(join(folder, "site.json"), await freePorts(1));
  t.after(() => site.stop());

  const show = async (address: string, cookie: string): Promise<string> => {
    const response = await fetch(`${site.url}/proof`, {
      method: "POST",
      headers: { "content-type": "application/json", cookie },
      body: JSON.stringify({ address }),
    });
    return ((await response.json()) as { words: string }).words;
  };
  const come = async (kind: MockReceiptKind, own = papers): Promise<readonly [string, string]> => {
    const away = await fetch(`${site.url}/prove`, { redirect: "manual" });
    const cookie = away.headers.get("set-cookie")?.split(";")[0] ?? "";
    return [await market.visit(away.headers.get("location") ?? "", { papers: own, kind }), cookie];
  };

  const [address, cookie] = await come("yes");
  assert.ok(address.startsWith(`${site.url}/#`));
  assert.equal(await show(address, ""), "Start again.");
  assert.equal(await show(address, cookie), "The flat is yours to see.");
  assert.equal(await show(address, cookie), "Start again.");
  assert.equal(await show(...(await come("no"))), "You don't earn enough.");
  assert.match(await show(...(await come("copied"))), /hasn't signed the challenge/);
  assert.match(await show(...(await come("yes", { ...papers, name: "Bob Sample" }))), /doesn't match the ID details/);
});
