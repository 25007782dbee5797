import type { BrowserContext, BrowserContextOptions, Page } from "@playwright/test";
import { isLauncher } from "@quorate/sdk/internal/certificates";
import type { Address, Hex } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { holdPress } from "./hold-press.ts";
import type { JobMarket } from "./local-market.ts";
import { sizes } from "./looks.ts";
import type { User } from "./seed.ts";
import { walletScripts } from "./wallet.ts";
import type { WalletSettings } from "./wallet-page.ts";

/** Who opens the app. */
export type VisitorOptions = {
  /** A new injected wallet with gas money and test dollars. Default: no wallet. */
  readonly wallet?: Partial<WalletSettings> | "funded";
  /** Whole test dollars for that wallet; with 0 it gets no gas money either. Default 5,000. */
  readonly dollars?: number;
  /** A seeded user who comes back: their wallet is connected, and their browser has their records. */
  readonly user?: User;
  readonly colorScheme?: "light" | "dark";
  readonly size?: keyof typeof sizes;
  /** A touch screen instead of a mouse. */
  readonly hasTouch?: boolean;
  /** Nobody moves the mouse, so the app slows down whenever it waits for nothing. */
  readonly isIdle?: boolean;
  /** The browser's language. Default: English. */
  readonly language?: string;
  /** Console errors and warnings that the test provokes. Any other fails it. */
  readonly expectsConsole?: RegExp;
};

/** Somebody with their own browser profile. */
export type Visitor = {
  readonly context: BrowserContext;
  readonly page: Page;
  /** Account of the injected wallet. */
  readonly account: Address | undefined;
  /** Key of the injected wallet. */
  readonly privateKey: Hex | undefined;
  /** Opens an address of the app, `#/…`, and waits for the heading of its page. */
  open(fragment: string): Promise<void>;
  /** Connects the injected wallet through the app's dialog. */
  connect(): Promise<void>;
  /** Opens a second tab. */
  tab(fragment: string): Promise<Page>;
  /** Closes a second tab and activates the first, as a browser with windows does. Clicks need a tab that draws frames. */
  closeTab(tab: Page): Promise<void>;
  /** What the wallet was asked to confirm so far. */
  prompts(): Promise<readonly string[]>;
  /** Closes the browser early, so that it stops following the chain. */
  leave(): Promise<void>;
};

/** Options of a visitor's browser context. */
export function contextOptions(market: JobMarket, options: VisitorOptions): BrowserContextOptions {
  const { size = "desktop", colorScheme = "light", language, user, hasTouch = false } = options;
  return {
    viewport: sizes[size],
    hasTouch,
    colorScheme,
    reducedMotion: "reduce",
    ...(language && { locale: language }),
    ...(user && { storageState: storageState(market, user) }),
  };
}

/** A user's records as 0.6.0 stored them. The app encrypts them, under a key that a storage state couldn't carry. */
function storageState(market: JobMarket, { stored }: User): NonNullable<BrowserContextOptions["storageState"]> {
  const empty = { jobs: {}, queries: {}, subjects: {}, drafts: {}, settings: {}, logs: {}, cursors: {} };
  const stores = Object.entries({ ...empty, ...stored }).map(([name, entries]) => ({
    name,
    autoIncrement: false,
    indexes: [],
    records: Object.entries(entries).map(([key, value]) => ({ key, value })),
  }));
  const indexedDB = [{ name: "quorate", version: 1, stores }];
  const origin = { origin: new URL(market.url).origin, localStorage: [], indexedDB };
  return { cookies: [], origins: [origin] };
}

/** Adds a context's console errors, warnings and uncaught exceptions to a list, except for the expected ones. */
export function collectProblems(context: BrowserContext, problems: string[], expected: RegExp | undefined): void {
  const add = (text: string): void => {
    // Chromium warns of this whenever a busy machine starts the app late.
    if (text.includes("preloaded using link preload but not used within a few seconds")) return;
    if (expected?.test(text) !== true) problems.push(text);
  };
  context.on("console", (message) => {
    // A query about someone who has just enrolled is refused once, and then sent under the newer root.
    if (message.location().url.endsWith("/v1/questions") && message.text().includes("status of 403")) return;
    // A market's first script asks the relays for its launcher, before it uploads that.
    if (isLauncher(message.location().url.split("/v1/blocks/")[1] ?? "") && message.text().includes("status of 404"))
      return;
    if (["error", "warning"].includes(message.type())) add(`${message.type()}: ${message.text()}`);
  });
  context.on("weberror", (error) => add(`uncaught: ${error.error().stack || error.error().message}`));
}

/** Puts a visitor's wallet into a new context, and opens a tab. */
export async function createVisitor(
  context: BrowserContext,
  market: JobMarket,
  options: VisitorOptions,
): Promise<Visitor> {
  const wallet = await installWallet(context, market, options);
  await context.addInitScript(holdPress);
  if (options.isIdle !== true)
    await context.addInitScript(() => void setInterval(() => dispatchEvent(new Event("pointermove")), 2_000));
  const page = await context.newPage();
  const openIn = async (tab: Page, fragment: string): Promise<void> => {
    const address = new URL(fragment, market.url).href;
    const [path, before] = [address, tab.url()].map((url) => url.split("?")[0]);
    // If the app is running already, the heading of the previous page may still be there.
    if (path !== before) await tab.evaluate(() => document.querySelector("h1")?.setAttribute("data-previous", ""));
    await tab.goto(address);
    await tab.locator("h1:not([data-previous])").first().waitFor();
  };
  return {
    context,
    page,
    account: wallet?.contract ?? wallet?.owner,
    privateKey: wallet?.privateKey,
    open: (fragment) => openIn(page, fragment),
    connect: () => connectWallet(page),
    async tab(fragment) {
      const second = await context.newPage();
      await openIn(second, fragment);
      return second;
    },
    async closeTab(tab) {
      await tab.close();
      await page.bringToFront();
    },
    prompts: () => page.evaluate(() => window.testWallet.prompts()),
    leave: () => closeContext(context),
  };
}

/** Connects the injected wallet through the app's dialog. */
export async function connectWallet(page: Page): Promise<void> {
  await page.getByRole("button", { name: "Connect a wallet" }).first().click();
  await page.getByRole("dialog").getByRole("button", { name: "Connect Test Wallet" }).click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
}

/** Closes a context, even while one of its routes is answering. */
export async function closeContext(context: BrowserContext): Promise<void> {
  if (context.isClosed()) return;
  for (const each of [context, ...context.pages()]) await each.unrouteAll({ behavior: "ignoreErrors" });
  await context.close();
}

async function installWallet(
  context: BrowserContext,
  market: JobMarket,
  {
    user,
    wallet = user && { privateKey: user.privateKey, isConnected: true },
    dollars = user ? 0 : 5_000,
  }: VisitorOptions,
): Promise<WalletSettings | undefined> {
  if (wallet === undefined) return;
  const given = wallet === "funded" ? {} : wallet;
  const { privateKey = generatePrivateKey(), contract } = given;
  const owner = privateKeyToAccount(privateKey).address;
  // A contract account's owner pays for its gas.
  await Promise.all([contract && market.fund(owner, 0), dollars > 0 && market.fund(contract ?? owner, dollars)]);
  const settings = { rpc: market.rpc, chainId: market.network.chainId, ...given, privateKey, owner };
  for (const content of await walletScripts(settings)) await context.addInitScript({ content });
  return settings;
}
