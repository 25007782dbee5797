import type { Route } from "@playwright/test";
import { setWalletMode } from "../support/wallet.ts";
import { expect, test } from "./fixtures.ts";

test("a wallet that declines or is on another network is noticed, and can be switched", async ({ visit, market }) => {
  const { page, open, prompts } = await visit({ wallet: { startsOn: 1 }, dollars: 100 });
  await open("#/account");
  await setWalletMode(page, "reject");
  await page.getByRole("button", { name: "Connect a wallet" }).first().click();
  await page.getByRole("button", { name: "Connect Test Wallet" }).click();
  await expect(page.getByRole("dialog").getByText("You declined in the wallet.")).toBeVisible();
  await setWalletMode(page, "accept");
  await page.getByRole("button", { name: "Connect Test Wallet" }).click();
  await expect(page.getByRole("dialog")).toHaveCount(0);
  await expect(page.getByText("Your wallet is on another network.")).toBeVisible();
  // Until then nothing can be signed.
  const enterDeposit = async (): Promise<void> => {
    await page.getByRole("button", { name: "Deposit", exact: true }).click();
    await page.getByRole("textbox", { name: "Amount" }).fill("1");
  };
  await enterDeposit();
  await expect(page.getByRole("button", { name: "Deposit 1.00 tUSD" })).toBeDisabled();
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  await page.getByRole("button", { name: `Switch to ${market.network.name}` }).click();
  await expect(page.getByText("Your wallet is on another network.")).toHaveCount(0);
  expect(await prompts()).toContain("wallet_switchEthereumChain");

  // A signature that is declined costs nothing, and is no error.
  await setWalletMode(page, "reject");
  await enterDeposit();
  await page.getByRole("button", { name: "Deposit 1.00 tUSD", disabled: false }).click();
  await expect(page.getByText("You declined in the wallet.")).toBeVisible();
});

test("a test wallet comes with test dollars", async ({ visit }) => {
  const { page, open } = await visit();
  await open("#/account");
  await page.getByRole("button", { name: "Connect a wallet" }).first().click();
  await page.getByRole("button", { name: "Use a test wallet" }).click();
  await expect(page.getByRole("dialog")).toHaveCount(0);
  await expect(page.getByRole("main").getByText("5,000.00 tUSD", { exact: true }).first()).toBeVisible();
});

test("an RPC endpoint that goes down and comes back is noticed", async ({ visit, market }) => {
  const { page, open } = await visit({ expectsConsole: /ERR_FAILED|ERR_CONNECTION/ });
  await open("#/");
  const isNode = (url: URL): boolean => url.href.startsWith(market.rpc);
  const abort = (route: Route): Promise<void> => route.abort();
  await page.route(isNode, abort);
  await expect(page.getByText("Can't reach the chain")).toBeVisible();
  await page.unroute(isNode, abort);
  await expect(page.getByText("Can't reach the chain")).toHaveCount(0);
});

test("a restarted chain is noticed, and the app can start over with it", async ({ visit }) => {
  // A browser looks for the icon of whatever it shows.
  const { page, open } = await visit({ expectsConsole: /404 \(Not Found\)/ });
  await open("#/jobs");
  await expect(page.getByText(/Block \d+/)).toBeVisible();
  // What the browser remembers is made to be of another chain: as if the local one had been started again. The app must not run meanwhile,
  // since it stores where it is with each block.
  const app = page.url();
  await page.goto(new URL("favicon.svg", app).href);
  await page.evaluate(
    () =>
      new Promise<void>((resolve, reject) => {
        const request = indexedDB.open("quorate");
        request.onerror = () => reject(request.error);
        request.onsuccess = () => {
          const transaction = request.result.transaction("cursors", "readwrite");
          const cursor = transaction.objectStore("cursors").openCursor();
          cursor.onsuccess = () => {
            const entry = cursor.result;
            if (entry === null) return;
            const other = (hash: string): string => `0x${hash[2] === "0" ? "1" : "0"}${hash.slice(3)}`;
            const tail = entry.value.tail.map((header: { hash: string; parentHash: string }) => ({
              ...header,
              hash: other(header.hash),
              parentHash: other(header.parentHash),
            }));
            entry.update({ ...entry.value, tail, genesisHash: other(entry.value.genesisHash) });
            entry.continue();
          };
          transaction.oncomplete = () => {
            request.result.close();
            resolve();
          };
          transaction.onerror = () => reject(transaction.error);
        };
      }),
  );
  await page.goto(app);
  await expect(page.getByText("The chain was restarted.")).toBeVisible();
  await page.getByRole("button", { name: "Start over with the new chain" }).click();
  await expect(page.getByText("The chain was restarted.")).toHaveCount(0);
  await expect(page.getByText(/Block \d+/)).toBeVisible();
});
