import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { jobMarketAbi } from "@quorate/abi";
import type { Page } from "playwright-core";
import { type Address, erc20Abi, type Hex, parseEther, parseUnits } from "viem";
import type { Stage } from "../support/stage.ts";
import { TRUSTED } from "./requestAndWatch.ts";

const PROGRAM = `import csv, sys

rate = float(sys.argv[1].removeprefix("rate="))
with open("readings.csv", newline="") as file:
    print(round(sum(float(row["value"]) for row in csv.DictReader(file)) * rate, 2))
`;
const TABLE = "rate;name\r\n0.5;half\r\nmuch;typo\r\n2;double\r\n10;ten\r\n";
const RESULTS_TIMEOUT_MS = 240_000;

const file = (name: string, text: string) => ({ name, mimeType: "text/plain", buffer: Buffer.from(text) });

/** Somebody with a script and a spreadsheet pays once, closes the page, and comes back for one table of all results. */
export async function manyInputs(stage: Stage): Promise<void> {
  const { requester } = stage.kept;
  assert.ok(requester !== undefined, "somebody who trusts three providers has to be there");
  // Relays are asked whether they have the interpreter, and the browser notes each no.
  const visitor = await stage.comesBack(requester, { expectsConsole: /status of 404/ });
  const { page } = visitor;
  const account = visitor.account as Address;
  await stage.fund(account, 5_000);
  const before = await balanceOf(stage, account);
  await visitor.open("#/request");
  await fillIn(page);
  await answer(page, "hold");
  const asked = (await visitor.prompts()).length;
  await page.getByRole("button", { name: "Start 4 runs" }).click();
  // The signature is given, the payment isn't.
  await page.waitForFunction((next) => window.testWallet.prompts()[next] === "eth_signTypedData_v4", asked);
  await page.evaluate(async () => {
    window.testWallet.release();
    // One turn for the prompt that was held, and none for the next.
    await Promise.resolve();
    window.testWallet.mode = "reject";
  });
  await page.waitForURL(/#\/tasks\//);
  await page.getByText("You declined in the wallet.").waitFor();
  await answer(page, "accept");
  await page.getByRole("button", { name: "Try again" }).click();
  await page.getByText("Looking for companies and paying them").waitFor();
  const prompts = await visitor.prompts();
  assert.deepEqual(
    prompts.slice(-3),
    ["eth_sendTransaction", "eth_signTypedData_v4", "eth_sendTransaction"],
    "gas money, permit and payment, however many jobs there are",
  );

  // Closed while jobs are requested and opened, and opened again.
  await page.reload();
  await page.getByText("4 of 4").waitFor({ timeout: RESULTS_TIMEOUT_MS });
  const results = page.getByRole("region", { name: "Results" });
  await results.getByText("could not convert string to float: 'much'").first().waitFor();
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "CSV", exact: true }).click(),
  ]);
  assert.equal(
    readFileSync(await download.path(), "utf8"),
    "\ufeffrate,name,result,problem\r\n0.5,half,3.25,\r\nmuch,typo,,ValueError: could not convert string to float: 'much'\r\n2,double,13.0,\r\n10,ten,65.0,\r\n",
  );
  const words = await page.getByText("What was left is back in your wallet.").textContent();
  const [, paid = ""] = /You paid ([\d.]+) tUSD/.exec(words ?? "") ?? [];
  assert.equal(before - (await balanceOf(stage, account)), parseUnits(paid, 6), "two jobs, each paid once");
  assert.equal((await visitor.prompts()).length, prompts.length, "nothing more was asked");
  stage.kept.taskRun = new URL(page.url()).hash;
  stage.kept.requester = { ...requester, storage: await visitor.storage() };

  // The program waits for other inputs, with the data that all of them share.
  await page.getByRole("button", { name: "Run it again with other data" }).click();
  await page.getByRole("list", { name: "Data files" }).getByText("readings.csv").waitFor();
  await page.locator("input[type=file]").last().setInputFiles(file("june.csv", "rate,name\n3,triple\n"));
  await page.getByText("analysis.py rate=3 name=triple").waitFor();
  await visitor.open(stage.kept.taskRun);

  // What failed is in the form again, to be mended.
  await page.getByRole("button", { name: "Run these again" }).click();
  await page.getByText("failed.csv").waitFor();
  await page.getByText("analysis.py rate=much name=typo").waitFor();
  await visitor.leave();
  await findMoney(stage, requester.privateKey);
}

/** What still reaches the account that paid is found in a browser that knows of no run, with the wallet alone. */
async function findMoney(stage: Stage, privateKey: Hex): Promise<void> {
  const { client, market } = stage;
  const at = { address: market.network.market, abi: jobMarketAbi, fromBlock: 0n } as const;
  const purse = (await client.getContractEvents({ ...at, eventName: "JobOpened" })).at(-1)?.args.requester as Address;
  await stage.fund(purse, 0);
  const { page, open, connect } = await stage.visitor({ wallet: { privateKey }, dollars: 0 });
  await open("#/account");
  await connect();
  await page.getByRole("button", { name: "Look for it" }).click();
  await page.getByRole("button", { name: "Take it back" }).click();
  await page.getByText("No forgotten money found.").waitFor();
  assert.ok((await client.getBalance({ address: purse })) < parseEther("0.01"));
}

async function answer(page: Page, mode: "accept" | "hold"): Promise<void> {
  await page.evaluate((next) => {
    window.testWallet.mode = next;
  }, mode);
}

async function balanceOf({ client, market }: Stage, account: Address): Promise<bigint> {
  const address = market.network.tokens[0]?.address as Address;
  return await client.readContract({ address, abi: erc20Abi, functionName: "balanceOf", args: [account] });
}

async function fillIn(page: Page): Promise<void> {
  await page
    .locator("input[type=file]")
    .first()
    .setInputFiles([
      file("params.csv", TABLE),
      file("analysis.py", PROGRAM),
      file("readings.csv", "day,value\n1,2.5\n2,4\n"),
    ]);
  await page.getByRole("button", { name: "Run it for each line or file" }).click();
  await page.getByText("For each line of a table").click();
  await page.getByRole("button", { name: "params.csv", exact: true }).click();
  await page.getByText("analysis.py rate=0.5 name=half").waitFor();
  // A task takes 6 million steps, and a job has room for four times that: two fit into one.
  await page.getByRole("button", { name: "Arguments, input and limits" }).click();
  await page.getByLabel("Compute limit").fill("58");
  await page.getByRole("button", { name: "Run it here" }).click();
  await page.getByText("It runs.").waitFor();
  await page.getByRole("button", { name: "Next: the price" }).click();
  await page.getByRole("button", { name: "Advanced" }).click();
  await page.getByLabel("Maximum price per company").fill("150");
  await page.getByLabel("Spare companies", { exact: true }).fill("0");
  await page.getByText("4 runs, in 2 jobs").waitFor();
  // Whoever ran a job before trusts them already.
  for (const name of TRUSTED) {
    const box = page.getByRole("checkbox", { name });
    if (!(await box.isChecked())) await page.getByText(name, { exact: true }).click();
    await page.getByRole("checkbox", { name, checked: true }).waitFor({ state: "attached" });
  }
}
