// Runs the site samples from docs/integrate/receipts.md through a compiler, a browser and Node.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { build } from "esbuild";
import { launchChromium } from "../../../scripts/lib/chromium.ts";
import { TSC } from "../../../scripts/lib/compile.ts";
import { root } from "../../../scripts/lib/workspace.ts";

const guide = readFileSync(join(root, "docs/integrate/receipts.md"), "utf8");
let folder = "";

/** Writes a sample of the guide where it finds the packages. */
function writeSample(name: string): void {
  const [, sample] = guide.split(`<!-- example: ${name} -->\n`)[1]?.match(/^```\w+\n([\s\S]*?)\n```$/m) ?? [];
  assert.ok(sample !== undefined, `the guide has a sample ${name}`);
  writeFileSync(join(folder, name), sample.replaceAll('"quorate/', '"@quorate/'));
}

/** Both elements with properties, events and a style of their own. */
const TAGS = `import type { ResultElement } from "@quorate/sdk/result-element";
import { Proof } from "./Proof.tsx";
const accepts = { chainId: 1, market: "0x00000000000000000000000000000000000000b2", providers: [] } as const;
export const tags = <>
  <Proof receipt="{}" options={{ accepts: { ...accepts, verifiers: { "sealed-answer": [], scorecard: [] } } }} onChecked={() => {}} />
  <quorate-receipt key="a" receipt="{}" style={{ "--quorate-ink": "red" }} onquorate-receipt-checked={({ detail }) => detail.isYes} />
  {/* @ts-expect-error A receipt is no certificate. */}
  <quorate-receipt certificate="{}" />
  <quorate-result src="draw.json" options={{ accepts }} ref={(element: ResultElement | null) => void element?.check()} />
</>;
`;

/** A page that a server rendered; what the check found becomes its title. */
const PAGE = `import { personOf } from "@quorate/receipt-check";
import { mockQueryMarket } from "@quorate/receipt-check/testing";
import { hydrateRoot } from "react-dom/client";
import { renderToString } from "react-dom/server";
import { Proof } from "./Proof.tsx";
const papers = { name: "Ada Sample", birthDate: "1990-05-17", documentNumber: "X-1" };
const attribute = { name: "yearly income", unit: "EUR", scale: 2, signed: false, description: "Gross income" };
const statement = { kind: "attribute", attribute, relation: "at-least", value: "100000" } as const;
const { accepts, client, receipt } = mockQueryMarket();
const options = { accepts: { ...accepts, statement, person: personOf(papers) }, client };
const page = <Proof receipt={receipt({ statement, papers })} options={options} onChecked={({ isYes }) => { document.title = String(isYes); }} />;
document.body.innerHTML = renderToString(page);
hydrateRoot(document.body, page);
`;

describe("samples for sites", { timeout: 120_000 }, () => {
  before(() => {
    mkdirSync(join(root, ".cache"), { recursive: true });
    folder = mkdtempSync(join(root, ".cache", "samples-"));
    for (const name of ["Proof.tsx", "site.test.mjs"]) writeSample(name);
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  test("React's types accept the elements, and reject a wrong property", () => {
    writeFileSync(join(folder, "tags.tsx"), TAGS);
    const compilerOptions = { isolatedDeclarations: false, declaration: false };
    const config = { extends: "../../tsconfig.base.json", compilerOptions, files: ["tags.tsx"] };
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
    const { stdout } = spawnSync(process.execPath, [...TSC, folder], { encoding: "utf8" });
    assert.equal(stdout, "");
  });

  test("the component checks a receipt on a page that a server rendered", async (t) => {
    const { outputFiles } = await build({
      stdin: { contents: PAGE, resolveDir: folder, loader: "tsx" },
      bundle: true,
      write: false,
      jsx: "automatic",
      platform: "browser",
      logLevel: "silent",
      define: { "process.env.NODE_ENV": '"production"' },
    });
    const browser = await launchChromium();
    t.after(() => browser.close());
    const page = await browser.newPage();
    await page.setContent("<!doctype html><title>A lender</title>");
    await page.addScriptTag({ content: outputFiles[0]?.text ?? "" });
    await page.getByRole("heading", { name: "The receipt is good." }).waitFor();
    assert.equal(await page.title(), "true");
  });

  test("the test of a site runs as it is printed", () => {
    const { NODE_TEST_CONTEXT: _, ...env } = process.env;
    const run = spawnSync(process.execPath, ["--test", "site.test.mjs"], { cwd: folder, encoding: "utf8", env });
    assert.equal(run.status, 0, run.stdout);
    assert.match(run.stdout, /only a valid yes opens the door/);
  });
});
