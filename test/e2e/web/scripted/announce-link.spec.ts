import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "@playwright/test";
import { drawRegistryAbi } from "@quorate/abi";
import { startRelay } from "@quorate/relay";
import { connect } from "@quorate/sdk";
import { DRAW_REGISTRY } from "@quorate/sdk/internal/draws";
import { encodeFunctionData, pad } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { backdateDraw, ROUND } from "../../presets/beacon.ts";
import { assertAccessible } from "../support/looks.ts";
import { expectVerdict, look, openPhone, type Phone, SCREEN } from "../support/phone.ts";
import type { ScriptedMarket } from "../support/scripted-market.ts";
import { expect, test } from "./fixtures.ts";

const NAMES = Array.from({ length: 500 }, (_, n) => `Entrant ${n + 1}`);
const CANDIDATES = ["Harbor", "Park", "Tower"];
const PAY = /^Pay .+ and start$/;
const SAVE = "Save the certificate, with your data";
const NAMESAKE = "another account's link with this name";
const PUBLISHED = "Your link shows this result";

/** A form's export, with so many rows of each ranking. */
function makeExport(counts: Record<string, number>): string {
  const ballots = Object.entries(counts).flatMap(([ranks, count]) => Array<string>(count).fill(ranks));
  const rows = ballots.map((ranks, n) => `2026-12-10 10:00:00,voter${n}@club.example,${ranks}`);
  return [["Timestamp", "Email", ...CANDIDATES.map((name) => `Rank the designs [${name}]`)], ...rows].join("\n");
}

async function useNetwork({ context }: Phone, market: ScriptedMarket, changes: object): Promise<void> {
  const networks = [{ ...market.network, ...changes }];
  await context.route("**/config.json", (route) => route.fulfill({ json: { version: 1, networks } }));
}

async function startOtherRelay({ network: { chainId, market } }: ScriptedMarket) {
  const dataDir = await mkdtemp(join(tmpdir(), "quorate-link-"));
  const relay = await startRelay({ port: 0, dataDir, markets: [{ chainId, market }] });
  return {
    url: relay.url,
    async [Symbol.asyncDispose]() {
      await relay.close();
      await rm(dataDir, { recursive: true, force: true });
    },
  };
}

async function download({ page, press }: Phone, button: string): Promise<string> {
  const started = page.waitForEvent("download");
  await press(button);
  return await readFile(await (await started).path(), "utf8");
}

/** Opens a certificate's file on the Check page, and then the form that compares it. */
async function startComparing(reader: Phone, certificate: string): Promise<void> {
  await reader.open("#/check");
  await reader.page.reload();
  await expect(reader.page.getByLabel("Or paste it")).toBeVisible();
  await reader.drop(certificate, "certificate.json");
  await reader.press("Compare with the announcement");
  await expect(reader.page.getByLabel("The organizer's link")).toBeVisible();
}

async function saveReadmePicture(page: Page): Promise<void> {
  const path = process.env.QUORATE_README_PICTURE;
  if (path === undefined) return;

  await page.setViewportSize({ width: 1280, height: 800 });
  await page.screenshot({ path });
  await page.setViewportSize(SCREEN);
}

test("a draw of 500 names is one link, from its rules to its winners", async ({ visit, market }) => {
  const organizer = await openPhone(visit, { wallet: "funded" });
  const { page, context, press, account } = organizer;

  // A test beacon is never green, so a round that drand really signed decides.
  await useNetwork(organizer, market, { beaconRelays: [new URL("beacon", market.url).href] });
  await context.route("**/beacon/**", (route) => route.fulfill({ json: ROUND }));
  const uploads: string[] = [];
  page.on("request", (request) => void (request.method() === "PUT" && uploads.push(request.url())));

  await organizer.open("#/");
  await organizer.connect();
  await page.getByRole("link", { name: "Draw winners" }).click();
  await page.getByRole("textbox", { name: "Names" }).fill(NAMES.join("\n"));
  await page.getByRole("textbox", { name: "Winners" }).fill("3");
  await press("Continue to the draw");
  await page.keyboard.insertText("May raffle");
  await look(page, "link-draw-name");
  expect(uploads).toStrictEqual([]);
  await press("Create the link");
  const link = await organizer.copy("Copy the link");
  expect(link.length).toBeLessThanOrEqual(150);
  await press("Show a QR code");
  await expect(page.getByRole("img", { name: "QR code of the link" })).toBeVisible();
  await look(page, "link-draw-announced");

  const reader = await openPhone(visit);
  await reader.open(link);
  await expect(reader.page.getByRole("heading", { name: "May raffle" })).toBeVisible();
  await expect(reader.page.getByText("No result yet.")).toBeVisible();
  await expect(reader.page.getByRole("region", { name: "Rules" })).toContainText(`${account}Winners3`);
  await expect(reader.page.getByText(/servers keep it until/)).toBeVisible();
  await assertAccessible(reader.page, "a link's rules");
  await look(reader.page, "link-draw-rules");

  await press("Lock the list and draw");
  await expect(page.getByText(/The number comes in about \d+ minutes/)).toBeVisible();
  const rpc = (method: string, ...params: unknown[]) => market.client.request({ method, params } as never);
  await backdateDraw({ public: market.client, rpc });
  await reader.page.reload();
  await expect(reader.page.getByText("The list was locked on")).toBeVisible();

  await page.reload();
  await press("Lock the list and draw");
  await expect(page.getByText(`Round ${ROUND.round} of drand decided.`)).toBeVisible();
  await press("Trust the founding providers");
  await expect(page.getByText("Your link will show the winners and the whole list.")).toBeInViewport();
  await look(page, "link-draw-pay");
  await press(PAY);
  await expect(page.getByText(PUBLISHED)).toBeVisible();
  await look(page, "link-draw-published");
  await organizer.leave();

  await reader.page.reload();
  await expectVerdict(reader, "good", `Account ${account}`);
  await expect(reader.verdict).toContainText("had to be public before 15 September 2023 at 10:50 UTC");
  await reader.page.getByLabel("Find my name").fill("entrant 500");
  await assertAccessible(reader.page, "a link's winners");
  await look(reader.page, "link-draw-result");

  // The account's next draw is a caveat for whoever can't say that the link came first. It accuses nobody.
  const args = [pad("0x01"), "June raffle", pad("0x02"), 600] as const;
  const data = encodeFunctionData({ abi: drawRegistryAbi, functionName: "commit", args });
  await rpc("anvil_impersonateAccount", account);
  await rpc("eth_sendTransaction", { from: account, to: DRAW_REGISTRY, data });
  await reader.page.reload();
  await expect(reader.verdict).toContainText("this account has also locked 1 other draw");
  await look(reader.page, "link-draw-other-draws");

  const giveDate = async (time: string): Promise<void> => {
    await reader.page.getByLabel("When was this link published?").fill(time);
    await reader.press("Compare");
  };
  await reader.press("Compare with the link's date or the list");
  await giveDate("2023-09-15T11:00");
  await expectVerdict(reader, "warn", "you only saw the link afterward");
  await expect(reader.page.getByRole("region", { name: "Result: winners" })).toBeVisible();
  await giveDate("2023-09-14T18:00");
  await expectVerdict(reader, "good", "You saw it before that.");
});

test("a draw that would be amber says so before its lock, and how to avoid that", async ({ visit }) => {
  const organizer = await openPhone(visit, { wallet: "funded" });
  const { page, press } = organizer;
  const lock = page.locator("[data-step=lock]");

  await organizer.open("#/");
  await organizer.connect();
  await page.getByRole("link", { name: "Draw winners" }).click();
  await page.getByRole("textbox", { name: "Winners" }).fill("1");
  await page.getByRole("textbox", { name: "Name of the draw" }).fill("July raffle");
  await press("Create the link");
  await expect(organizer.button("Copy the link")).toBeVisible();

  await organizer.drop("Timestamp,Your name,Email\n2027-01-02,Ada,ada@club.example\n2027-01-03,Bo,bo@club.example\n");
  await press("Read it like this");
  await press("Continue to the draw");
  await expect(lock.getByText(/Readers will be warned that .* table/)).toBeInViewport();
  await expect(lock.getByText("use a copy that has only these headings: name.")).toBeInViewport();
  await expect(organizer.button("Lock the list and draw")).toBeEnabled();
  await look(page, "link-draw-amber-warning");

  await organizer.drop("name\nAda\nBo\n");
  await expect(lock).not.toContainText("table");
  await expect(organizer.button("Lock the list and draw")).toBeEnabled();

  await press("Go on without this link");
  await press("Create the link");
  await expect(page.getByText("You've made another link with this name.")).toBeVisible();
});

test("a link's job that the SDK paid for is published by the browser, without a second payment", async ({
  visit,
  market,
}, info) => {
  const organizer = await openPhone(visit, { wallet: "funded" });
  const { page, press } = organizer;
  const ballots = "1,2\nPark,Harbor\nPark,\nTower,Park\n";

  const wallet = privateKeyToAccount(organizer.privateKey as `0x${string}`);
  const { chainId, market: address, rpc, relays, tokens, foundingProviders } = market.network;
  const network = { version: 1, chainId, market: address, rpc, relays, foundingProviders, token: tokens[0]?.address };
  const quorate = await connect({ network, wallet, home: info.outputPath("sdk"), onWarning() {} });
  const settings = { winners: 1, candidates: CANDIDATES.join("; ") };
  const { url } = await quorate.announceLink({ program: "stv", name: "Bridge vote", settings });

  const stop = new AbortController();
  const paying = quorate.runLink(
    { link: url, files: { "table.csv": ballots }, maxTotal: "20" },
    { signal: stop.signal, onEvent: (event) => void (event.type === "opened" && stop.abort(event.jobId)) },
  );
  const jobId: string = await paying.catch((error) =>
    stop.signal.aborted ? stop.signal.reason : Promise.reject(error),
  );

  await organizer.open(`#/request?link=${url.slice(-64)}`);
  await organizer.connect();
  await organizer.drop(ballots);
  await expect(page.getByText("this browser doesn't have its keys")).toBeVisible();
  await press("Open it with my wallet");
  await expect(organizer.button("You've already paid for this job")).toBeVisible();
  await look(page, "link-paid-elsewhere");

  await press("Open the job");
  await expect(page.getByText(PUBLISHED)).toBeVisible();
  expect(page.url()).toContain(jobId);
});

test("a count of 500 ballots is one link, also with a tie, a stranger, a recount and a server gone", async ({
  visit,
  market,
}) => {
  await using second = await startOtherRelay(market);
  const [first = ""] = market.network.relays;
  const openBrowser = async (options: Parameters<typeof openPhone>[1] = {}): Promise<Phone> => {
    // The providers only know the first relay.
    const phone = await openPhone(visit, { expectsConsole: /Failed to load resource/, ...options });
    await useNetwork(phone, market, { relays: [first, second.url] });
    return phone;
  };

  const announcer = await openBrowser({ wallet: "funded" });
  await announcer.open("#/");
  await announcer.connect();
  await announcer.page.getByRole("link", { name: "Elect people" }).click();
  await announcer.drop(makeExport({ "1,2,3": 2, "2,1,3": 1, "3,2,1": 1 }));
  await announcer.press("The lowest: 1 is best");
  await announcer.press("Read it like this");
  await announcer.page.getByRole("textbox", { name: "People to elect" }).fill("1");
  await announcer.page.getByRole("textbox", { name: "Name of the election" }).fill("Design vote");
  await look(announcer.page, "link-count-name");
  await announcer.press("Create the link");
  const link = await announcer.copy("Copy the link");
  await expect(announcer.button("Add your table"), "the sample can't be paid for").toBeVisible();
  await look(announcer.page, "link-count-announced");
  await announcer.leave();

  const reader = await openBrowser();
  await reader.open(link);
  await expect(reader.page.getByRole("region", { name: "Rules" })).toContainText(/Harbor; Park; Tower.*Order for ties/);
  await look(reader.page, "link-count-rules");

  // A stranger can't run it, and their own link under the same name is another one.
  const stranger = await openBrowser({ wallet: "funded" });
  await stranger.open(link.replace("#/link/", "#/request?link="));
  await stranger.connect();
  await stranger.drop(makeExport({ "3,2,1": 500 }));
  await expect(stranger.page.getByText(`The job is by account ${stranger.account}`)).toBeVisible();
  await look(stranger.page, "link-count-stranger");
  await stranger.press("Go on without this link");
  await stranger.page.getByRole("textbox", { name: "Name of the election" }).fill("Design vote");
  await stranger.press("Create the link");
  const imitation = await stranger.copy("Copy the link");
  await stranger.drop(makeExport({ "3,2,1": 500 }));
  await stranger.press("Trust the founding providers");
  await stranger.press(PAY);
  await expect(stranger.page.getByText(PUBLISHED)).toBeVisible();
  const strangersCount = await download(stranger, SAVE);
  await stranger.leave();
  await reader.page.reload();
  await expect(reader.page.getByText("No result yet.")).toBeVisible();

  // Harbor and Tower tie for last place, and some ballots are spoiled.
  const votes = { "1,2,3": 150, "2,1,3": 194, "3,2,1": 150, "1,1,2": 3, ",,": 2, "Abstain,,": 1 };
  const organizer = await openBrowser({ wallet: { privateKey: announcer.privateKey as `0x${string}` } });
  await organizer.open(link);
  await organizer.connect();
  await organizer.page.getByRole("link", { name: "Count the ballots" }).click();
  await organizer.drop(makeExport(votes));
  await organizer.press("Trust the founding providers");
  await look(organizer.page, "link-count-pay");
  await organizer.press(PAY);
  await expect(organizer.page.getByText(PUBLISHED)).toBeVisible();
  const count = await download(organizer, SAVE);

  await reader.page.reload();
  await expect(reader.page.getByText(/^Park is elected/)).toBeInViewport();
  await expectVerdict(reader, "good", `Account ${announcer.account}`);
  await expect(reader.page.getByRole("figure")).toBeVisible();
  await assertAccessible(reader.page, "a link's count");
  await look(reader.page, "link-count-result");
  await saveReadmePicture(reader.page);

  // The organizer counts other ballots under the same rules, and never records that.
  await organizer.open(link.replace("#/link/", "#/request?link="));
  await expect(organizer.button("Add your table")).toBeVisible();
  await organizer.drop(makeExport({ "3,2,1": 400 }));
  await expect(organizer.page.getByText("can reveal how someone voted")).toBeVisible();
  await organizer.press("Go on without this link");
  await organizer.press(PAY);
  const unrecordedCount = await download(organizer, SAVE);

  const observer = await openBrowser();
  const compareWithLink = async (certificate: string, text: string): Promise<void> => {
    await startComparing(observer, certificate);
    await observer.page.getByLabel("The organizer's link").fill(text);
    await observer.press("Compare");
  };
  const post = `Our vote: ${link.slice(0, -20)}\n${link.slice(-20)}?utm_source=mail See you there!`;
  await compareWithLink(count, post);
  await expectVerdict(observer, "good", `Account ${announcer.account}`);
  await look(observer.page, "certificate-with-link");

  await observer.page.getByRole("link", { name: "Open the link" }).click();
  const linkFile = await download(observer, "Download its file");
  await startComparing(observer, count);
  await look(observer.page, "certificate-compare");
  await observer.drop(linkFile, "link.json");
  await expect(observer.page.getByText("link.json")).toBeVisible();
  await observer.press("Compare");
  await expectVerdict(observer, "good", `Account ${announcer.account}`);

  await compareWithLink(strangersCount, link);
  await expectVerdict(observer, "bad", stranger.account as string);
  await compareWithLink(unrecordedCount, link);
  await expectVerdict(observer, "bad", /record/);

  // An imitation is verified under its own link, so only the account and the warning tell them apart.
  await expect(observer.page.getByText(NAMESAKE)).toBeHidden();
  await compareWithLink(strangersCount, imitation);
  await expect(observer.verdict).toContainText(NAMESAKE);
  await observer.open("#/check");
  await observer.page.reload();
  await observer.page.getByLabel("Or paste it").fill(post);
  await observer.press("Check it");
  await expect(observer.page.getByText(NAMESAKE)).toBeInViewport();
  await look(observer.page, "link-count-namesake");
  await observer.leave();

  await organizer.open(link);
  await organizer.page.getByRole("link", { name: "Count again" }).click();
  // The link's own page takes a table too.
  await expect(organizer.button("Add your table")).toBeVisible();
  await organizer.drop(makeExport(votes));
  await expect(organizer.button("The link already has this result")).toBeVisible();
  await organizer.drop(makeExport({ ...votes, "1,2,3": 600 }));
  await expect(organizer.page.getByText("can reveal how someone voted")).toBeInViewport();
  await look(organizer.page, "link-count-recount-warning");
  await organizer.press(PAY);
  await expect(organizer.page.getByText(PUBLISHED)).toBeVisible();
  await organizer.leave();

  await reader.context.route(`${first}/**`, (route) => route.abort());
  await reader.page.reload();
  await expect(reader.verdict).toContainText(["result 1 of 2", "result 2 of 2"]);
  await expect(reader.page.locator("[aria-label=Verdict][data-tone=good]")).toHaveCount(2);
  await expect(reader.page.getByText("The counts don't elect the same people.")).toBeInViewport();
  await look(reader.page, "link-count-recount");

  const german = await openBrowser({ language: "de" });
  await german.open(link);
  await expect(german.page.getByText(/^Konto 0x\w+$/)).toHaveCount(2);
  await look(german.page, "link-count-german");
  await german.leave();

  // Its file brings it back to a server that doesn't have it.
  const file = await download(reader, "Download its file");
  await reader.leave();

  await using empty = await startOtherRelay(market);
  const late = await openPhone(visit, { expectsConsole: /Failed to load resource/ });
  await useNetwork(late, market, { relays: [empty.url] });
  await late.open(link);
  await expect(late.page.getByText("Have the link's file?")).toBeVisible();
  await look(late.page, "link-gone");
  await late.drop(file, "link.json");
  await late.press("Put it back");
  await expect(late.page.getByText(/servers keep it until/)).toBeVisible();
  await late.page.reload();
  await expect(late.verdict).toHaveCount(2);
});
