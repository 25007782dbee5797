// The commands of the README and the tutorials, read from those pages, with the installed package.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseReceipt } from "@quorate/receipt-check/internal";
import { FormBrowser } from "../../../packages/domain/src/testing/form-browser.ts";
import { assertCommandsRan } from "../acceptance/commands.ts";
import { installAndStartMarket } from "../acceptance/install.ts";
import { openTerminal, type Terminal } from "../acceptance/terminal.ts";
import { readExample, readQuerySteps, readTutorial } from "../support/examples.ts";

const VERIFIED_ANSWER =
  /^(True|False): (annual income is at least 100[^\n]*)\n.*^\1\nThe receipt is good(?:\. Yes:|, and its answer is no\. No: it is not true that) \2\. As registered by/ms;

const parseWinners = (json: string): string[] => JSON.parse(json).winners.map(({ name }: { name: string }) => name);

async function followJobGuides({ run, read }: Terminal): Promise<void> {
  // A local market's draw is amber.
  const printed = await run(readTutorial("first-job").replace(/^quorate check .*/m, "$& || echo exit code $?"));
  assert.match(printed, /^exit code 6$/m);
  assert.match(printed, /^Accepted by [23] of 3 providers .* as the result of Fair draw/m);
  assert.match(printed, /^North: 160\nSouth: 80$/m);

  const winners = parseWinners(read("winners.json"));
  const entrants = read("names.csv").split("\n").slice(1);
  assert.equal(new Set(winners).size, 3);
  for (const name of winners) assert.ok(entrants.includes(name), name);

  // The README announces the same list under the same name.
  assert.deepEqual(parseWinners(await run(readExample("job"))), winners);
}

async function followQueryGuides({ run }: Terminal): Promise<void> {
  assert.match(await run(readExample("question")), /^True: annual income is at least 100.*\nThe proof is verified/m);

  const home = "--home .quorate/devnet/requester --passphrase-file .quorate/devnet/requester/passphrase";
  const [{ id }] = JSON.parse(await run(`quorate query checks ${home} --json`)).checks;
  assert.match(await run(`quorate query finish ${home} --yes`), new RegExp(`${id} +yes`));
  assert.match(await run(`! quorate query cancel ${id} ${home} 2>&1`), /^CHECK_ALREADY_PAID/m);
  assert.match(await run(`quorate query erase ${id} ${home} --yes`), /is erased/);

  const tutorial = readQuerySteps();
  const [enroll] = /^quorate subject enroll .*\n/m.exec(tutorial) ?? assert.fail(tutorial);
  const more = 'quorate query status\nquorate subject audit\nquorate subject key "$(visitor provider)"';
  assert.match(await run(tutorial + more), VERIFIED_ANSWER);

  // The only code is used, so the data provider doesn't take a new key.
  const replace = `${tutorial.slice(0, tutorial.indexOf(enroll))}! ${enroll.trim()} --new-key 2>&1`;
  assert.match(await run(replace), /^CANNOT_ANSWER/m);
  const { pending } = JSON.parse(await run(`quorate subject recovery-keys ${home} --json`));
  assert.match(await run(`! quorate subject recover ${home} <<< ${pending} 2>&1`), /^CANNOT_ANSWER/m);
}

async function followFirstQuery({ run, startScript, read }: Terminal): Promise<void> {
  // The step-by-step guide uses the same name.
  await run("rm -f receipt.json");
  const lender = startScript(readTutorial("first-query"));
  const [link] = await lender.waitFor(/http:\S+\/consent\/[\w-]{22}/);

  const browser = new FormBrowser();
  await browser.open(link);
  await browser.submit({ action: "login" });
  const [, employee = ""] = /value="([^"]+)">Alex Above</.exec(browser.html) ?? assert.fail(browser.html);
  await browser.submit({ employee });
  assert.match(browser.html, /Harbor Loans/);
  await browser.submit({ action: "agree" });
  await browser.followRefreshes();
  assert.equal(browser.title, "Your consent was sent");

  const { code, stdout, log } = await lender.finished;
  assert.equal(code, 0, log);
  assert.deepEqual(stdout.match(/^(True|False)(?=: .*\nThe proof is verified)/gm), ["True", "False"], log);
  assert.doesNotThrow(() => parseReceipt(JSON.parse(read("receipt.json"))));
}

test("a newcomer on the oldest supported Node", { concurrency: true }, async (t) => {
  const user = await installAndStartMarket(t, { hasEmptyCache: true });
  const terminal = openTerminal(user);

  await Promise.all([
    t.test("runs the jobs of the tutorial and the README", () => followJobGuides(terminal)),
    t.test("runs the queries of the README and the step-by-step guide", () => followQueryGuides(terminal)),
  ]);
  await t.test("consents in a browser, as in the query tutorial", () => followFirstQuery(terminal));

  await assertCommandsRan(user, "tutorials");
});
