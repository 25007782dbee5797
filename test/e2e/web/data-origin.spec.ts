import { writeFileSync } from "node:fs";
import { encodeCertificate, type FetchedOrigin, fetchOrigins } from "@quorate/sdk";
import { hashRules } from "@quorate/sdk/certificates";
import { loadProgram } from "@quorate/sdk/node";
import { makePackage } from "@quorate/sdk/steps";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { changeOneLine, deployHeldToken } from "../support/holders.ts";
import { chooseFile } from "./support/files.ts";
import { expect, test } from "./support/fixtures.ts";
import { assertAccessible, assertFits, savePicture } from "./support/looks.ts";
import { marketClient, seedRequester } from "./support/seed.ts";

test("a holder sees whether a reward list was made from what the chain held", async ({ visit, market }) => {
  const key = generatePrivateKey();
  await market.fund(privateKeyToAddress(key), 1);
  const { token, holders, recipe } = await deployHeldToken(marketClient(market, market.network.market, key));
  const origins = await fetchOrigins([recipe], { rpc: [market.rpc] });
  const [first, second] = [await seedRequester(market), await seedRequester(market)];
  const certify = async ({ sdk, settleJob }: typeof first, data: readonly FetchedOrigin[], name: string) => {
    const pkg = await loadProgram(
      { program: "holder-rewards", settings: { total: "50", decimals: "6" } },
      { origins: data },
    );
    const file = test.info().outputPath(name);
    writeFileSync(
      file,
      encodeCertificate(await sdk.certify(await settleJob(makePackage(pkg)), { shows: "everything" })),
    );
    return file;
  };
  const [honest, forged] = await Promise.all([
    certify(first, origins, "honest.json"),
    certify(second, origins.map(changeOneLine), "forged.json"),
  ]);

  // The network's endpoint has pruned the token's logs. The same chain under another path still has them.
  const { page, open } = await visit({ user: await first.user() });
  await page.route(market.rpc, async (route) => {
    const { id, method, params } = route.request().postDataJSON() ?? {};
    if (method !== "eth_getLogs" || params[0].address !== token.address) return await route.fallback();
    const error = { code: 4444, message: "pruned history unavailable" };
    await route.fulfill({ json: { jsonrpc: "2.0", id, error }, headers: { "access-control-allow-origin": "*" } });
  });
  await open("#/check");
  await chooseFile(page, honest);
  const verdict = page.getByRole("region", { name: "Verdict" });
  const origin = page.getByRole("region", { name: "Origin of the data" });
  await expect(verdict).toContainText(/you haven't compared .*total=50, decimals=6/);
  await page.getByRole("button", { name: "Compare with the announcement" }).click();
  await page.getByRole("button", { name: "I only have a hash or settings" }).click();
  await page.getByLabel("Announced settings").fill("total=500\ndecimals=6");
  await page.getByRole("button", { name: "Compare", exact: true }).click();
  await expect(verdict).toContainText("Not accepted. These settings differ from what you require: total.");
  const announced = await loadProgram({ program: "holder-rewards", settings: { total: "50", decimals: "6" } });
  await page.getByRole("button", { name: "Change the comparison" }).click();
  await page.getByLabel("Announced settings").clear();
  await page.getByLabel("Rules hash").fill(hashRules(announced).hash);
  await page.getByRole("button", { name: "Compare", exact: true }).click();
  await expect(verdict).toContainText("the data's origin wasn't checked, so holders may be missing");
  await expect(origin).toContainText("An archive endpoint is needed");
  await assertAccessible(page, "unchecked origin");
  await savePicture(page, "origin-unchecked");
  await page.getByLabel("Another RPC endpoint").fill(new URL("archive", market.rpc).href);
  await page.getByRole("button", { name: "Check again" }).click();
  await expect(origin).toContainText(/The data is what the chain held at block \d+\./);
  await expect(origin).toContainText(new RegExp(`contract ${token.address} .* from block ${token.block} `, "i"));
  await expect(verdict).not.toContainText("origin wasn't checked");
  await expect(origin).toContainText("total supply and a sample of balances match");
  await savePicture(page, "origin-checked");
  await page.getByLabel("Your address").fill(holders[1]);
  await page.getByRole("button", { name: "Look in the list" }).click();
  await expect(page.getByText(/^15(\.0+)? in all/)).toBeVisible();
  await assertFits(page, "checked origin");

  const german = await visit({ language: "de" });
  await german.open("#/check");
  await german.page.locator("input[type=file]").setInputFiles(forged);
  await expect(german.page.getByText(/Zeile 3 von transfers\.csv lautet ".*,100", aber auf der/)).toBeVisible();
  await savePicture(german.page, "origin-refused-de");
});
