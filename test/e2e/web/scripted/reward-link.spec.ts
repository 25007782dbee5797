import assert from "node:assert/strict";
import { createTestClient, http, toFunctionSelector } from "viem";
import { newAddress, seedDistributor } from "../support/distributor.ts";
import { checkPage, sizes } from "../support/looks.ts";
import { look } from "../support/phone.ts";
import { setWalletMode } from "../support/wallet.ts";
import { expect, test } from "./fixtures.ts";

const OBJECTION_TIME = 3 * 86_400;
const SETTINGS = ["decimals=6"];

test("a member opens one link on their amount, concludes its list and claims", async ({ visit, market, chain }) => {
  const seeded = await seedDistributor(market, { objectionTime: OBJECTION_TIME });
  const { page, account, open, prompts } = await visit({ wallet: "funded", dollars: 1 });
  assert.ok(account);
  const other = newAddress();
  const list = `account,amount\n${account},70\n${other},30\n`;
  await seeded.propose(SETTINGS, { "rewards.csv": list });
  const url = await seeded.addToLink(list);
  const main = page.getByRole("main");
  const claim = main.getByRole("button", { name: "Claim", exact: true });

  await test.step("the page names who pays, and a list in its objection period pays nothing", async () => {
    await open(url);
    for (const address of [seeded.distributor, seeded.sponsor, market.token])
      await expect(main).toContainText(address, { ignoreCase: true });
    await expect(main).toContainText(/Objections until.*in (3 d|2 d 23 h)/);
    await look(page, "reward-link-unconnected");

    await main.getByRole("button", { name: "Connect Test Wallet" }).click();
    await expect(main).toContainText(/Proposed reward\s*70\.00/);
    await expect(claim).toBeDisabled();
    await look(page, "reward-link-proposed");
  });

  await test.step("one press concludes and claims, and the wallet is asked for nothing else", async () => {
    const sent: unknown[] = [];
    const first = await market.client.getBlockNumber({ cacheTime: 0 });
    await chain.skip(OBJECTION_TIME);
    await page.reload();
    await expect(main).toContainText(/A claim pays 70\.00\s\S+ now\..*Your wallet asks twice/);
    await checkPage(page, "reward-link-due");

    await claim.click();
    await expect(main).toContainText(/The contract paid 70\.00\s.*Nothing is left to claim.*Claim until/);
    await expect(claim).toBeDisabled();
    await look(page, "reward-link-paid");
    expect(await seeded.getBalance(account)).toBe(71_000_000n);

    const last = await market.client.getBlockNumber({ cacheTime: 0 });
    for (let blockNumber = first + 1n; blockNumber <= last; blockNumber++) {
      const { transactions } = await market.client.getBlock({ blockNumber, includeTransactions: true });
      const own = transactions.filter(({ from }) => from === account.toLowerCase());
      sent.push(...own.map(({ to, input, value }) => [to, input.slice(0, 10), value]));
    }
    const calls = ["conclude()", "claim(address,uint256,bytes32[])"];
    expect(sent).toEqual(calls.map((each) => [seeded.distributor.toLowerCase(), toFunctionSelector(each), 0n]));
    expect(await prompts()).toEqual(["wallet_requestPermissions", "eth_sendTransaction", "eth_sendTransaction"]);
  });

  await test.step("a German reader claims for another address, with their own wallet", async () => {
    const german = await visit({ language: "de-DE", size: "phone", wallet: { isConnected: true } });
    const view = german.page.getByRole("main");
    await german.open(url);
    await expect(view).toContainText("Diese Adresse steht nicht in der Liste.");

    await view.getByText("Andere Adresse verwenden").click();
    await view.getByRole("textbox", { name: "Adresse" }).fill(other);
    await view.getByRole("button", { name: "Auszahlen lassen" }).click();
    await expect(view).toContainText(/Der Vertrag hat 30,00\s/);
    expect(await seeded.getBalance(other)).toBe(30_000_000n);
    await look(german.page, "reward-link-german-phone");
    await german.page.setViewportSize(sizes.desktop);
    await look(german.page, "reward-link-german-desktop");
  });
});

test("a link's page trusts neither its contract nor its token", async ({ visit, market }) => {
  const seeded = await seedDistributor(market, { objectionTime: 0 });
  const { page, account, open, prompts } = await visit({ wallet: { isConnected: true }, size: "phone" });
  const [first, second] = [70, 90].map((amount) => `account,amount\n${account},${amount}\n`) as [string, string];
  await seeded.propose(SETTINGS, { "rewards.csv": first });
  await seeded.call("conclude");
  const url = await seeded.addToLink(first);
  await seeded.propose(SETTINGS, { "rewards.csv": second });

  // For this reader, the symbol belongs to another token.
  const lookalike = await visit({ size: "phone" });
  const tokens = market.network.tokens.map((token) => ({ ...token, address: newAddress() }));
  const networks = [{ ...market.network, tokens }];
  await lookalike.context.route("**/config.json", (route) => route.fulfill({ json: { version: 1, networks } }));
  await lookalike.open(url);
  await expect(lookalike.page.getByText("This token only looks like one of this market's.")).toBeVisible();
  await look(lookalike.page, "reward-link-lookalike");
  await lookalike.leave();

  // The proposal is due and pays more, but its list isn't on the link.
  const main = page.getByRole("main");
  await open(url);
  await expect(main).toContainText(/A new list was proposed, but it's missing here.*A claim pays 70\.00/);
  await expect(main).not.toContainText("asks twice");
  await look(page, "reward-link-missing");

  // While the wallet is open, the contract turns into one that takes any call and does nothing.
  await setWalletMode(page, "hold");
  await main.getByRole("button", { name: "Claim", exact: true }).click();
  await expect.poll(prompts).toEqual(["eth_sendTransaction"]);
  const node = createTestClient({ mode: "anvil", transport: http(market.rpc) });
  await node.setCode({ address: seeded.distributor, bytecode: "0x00" });
  await page.evaluate(() => window.testWallet.release());
  await expect(main).toContainText("the token reported no payment");
  await expect(main).not.toContainText("The contract paid");

  await page.reload();
  await expect(main).toContainText("This link's contract doesn't pay rewards on this market");
  await expect(main.getByRole("button", { name: "Claim", exact: true })).toHaveCount(0);
});
