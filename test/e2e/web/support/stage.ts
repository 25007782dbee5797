import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { testTokenAbi } from "@quorate/abi";
import type { Browser, BrowserContext, ConsoleMessage, Page, WebError } from "playwright-core";
import {
  type Abi,
  type Address,
  createPublicClient,
  encodeDeployData,
  encodeFunctionData,
  type Hex,
  http,
  numberToHex,
  type PublicClient,
  parseEther,
} from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { launchChromium } from "../../../../scripts/lib/chromium.ts";
import { root } from "../../../../scripts/lib/workspace.ts";
import { startWebMarket, type WebMarket } from "./local-market.ts";
import { walletScripts } from "./wallet.ts";
import type { WalletSettings } from "./wallet-page.ts";
import { windowsOf } from "./windows.ts";

/** Who comes to the app. */
export type VisitorOptions = {
  /** An injected wallet with a key of its own, gas money and test tokens; none unless told. */
  readonly wallet?: Partial<WalletSettings> | "funded";
  /** Whole test dollars that the wallet begins with; 5,000 unless told. */
  readonly dollars?: number;
  readonly colorScheme?: "light" | "dark";
  readonly size?: keyof typeof sizes;
  /** What the browser asks for; English unless told. */
  readonly language?: string;
  /** Has a browser that has never loaded the app. A story that adds scripts or listeners to it needs that. */
  readonly isFirstVisit?: boolean;
  /** What an earlier visitor had in its browser. */
  readonly storage?: Storage;
  /** Messages of the console that belong to the story; anything else on it fails the story. */
  readonly expectsConsole?: RegExp;
  /** Stays for the stories after this one too; what stands on the console fails the story that is on. */
  readonly stays?: boolean;
};

/** Somebody with a browser of its own. */
export type Visitor = {
  readonly context: BrowserContext;
  readonly page: Page;
  /** Account of the injected wallet. */
  readonly account: Address | undefined;
  /** Key of the injected wallet. */
  readonly privateKey: Hex | undefined;
  /** What the browser holds now, for a visitor who comes back with it. */
  storage(): Promise<Storage>;
  /** Opens an address of the app, `#/…`, and waits for the heading of its page. */
  open(fragment: string): Promise<void>;
  /** Connects the injected wallet by the app's own dialog. */
  connect(): Promise<void>;
  /** A second tab of the same browser. */
  tab(fragment: string): Promise<Page>;
  /** What the wallet was asked to confirm so far. */
  prompts(): Promise<readonly string[]>;
  /** Goes before the story ends, so that an app that nobody looks at doesn't follow the chain meanwhile. */
  leave(): Promise<void>;
};

/** What a visitor's browser holds: cookies, local storage, IndexedDB. */
export type Storage = Awaited<ReturnType<BrowserContext["storageState"]>>;

/** What is kept of a visitor for later: what the browser held, and the key of its injected wallet. */
export type KeptVisitor = { readonly storage: Storage; readonly privateKey: Hex };

/** What stories leave behind for the pictures of pages: each fills in what it made. */
export type Kept = {
  /** Browser of somebody who requested a job, with its injected wallet's key. */
  requester?: KeptVisitor;
  /** A job of that requester that was settled. */
  settledJob?: Hex;
  /** Fragment of the page of a program that this requester ran for many inputs. */
  taskRun?: string;
  /** Fragment of the link that shows its result to others. */
  certificateLink?: string;
  /** A job of that requester that waits for offers. */
  publishedJob?: Hex;
  /** Another browser with the same wallet as that of a job whose keys come from it. */
  elsewhere?: KeptVisitor;
  /** That job, settled. */
  derivedJob?: Hex;
  /** Browser of somebody who asked a question, with its injected wallet's key. */
  asker?: KeptVisitor;
  /** A question of that asker that was answered. */
  answeredQuestion?: Hex;
  /** Browser of the one whom it is about, with its injected wallet's key. */
  subject?: KeptVisitor;
  /** Fragment of the link that asks that subject for its consent. */
  consentLink?: string;
  /** Fragment of the link by which a site asks for a receipt. */
  proveLink?: string;
  /** Fragment of the link to the receipt. */
  receiptLink?: string;
};

/** Everything that stories play on. */
export type Stage = {
  readonly kept: Kept;
  /** One of the organizations of the market. */
  readonly provider: Address;
  readonly market: WebMarket;
  readonly browser: Browser;
  readonly client: PublicClient;
  visitor(options?: VisitorOptions): Promise<Visitor>;
  /** Somebody of an earlier story, with what their browser held and their wallet connected. */
  comesBack(kept: KeptVisitor, options?: Pick<VisitorOptions, "stays" | "expectsConsole">): Promise<Visitor>;
  /** Sends gas money and test tokens from the chain's own account. */
  fund(account: Address, dollars: number): Promise<void>;
  /** Deploys a contract account (ERC-1271) that a key owns. */
  deployAccount(owner: Address): Promise<Address>;
  /** What every open page says now. */
  shown(): Promise<string>;
  /** Ends all visitors but those that stay; what stood on a console fails. */
  endStory(): Promise<void>;
  close(): Promise<void>;
};

/** Widths of a phone and of a desk. */
export const sizes = {
  phone: { width: 390, height: 844 },
  desktop: { width: 1280, height: 900 },
} as const;

/** Starts market and browser. */
export async function setStage(): Promise<Stage> {
  // Each visitor would optimize the interpreters anew, which takes longer than the programs of these stories run.
  const launching = launchChromium("--js-flags=--liftoff-only");
  // A browser that stays keeps the tests from ending.
  const market = await startWebMarket().catch(async (error: unknown) => {
    await (await launching).close();
    throw error;
  });
  const browser = await launching;
  const [rpc] = market.network.rpc;
  const client = createPublicClient({ transport: http(rpc), pollingInterval: 250 }) as PublicClient;
  const windows = windowsOf(browser, market.url);
  let visitors: readonly { context: BrowserContext; complaints: string[]; stays: boolean; leave(): Promise<void> }[] =
    [];

  const fund = async (account: Address, dollars: number): Promise<void> => {
    const [from] = (await client.request({ method: "eth_accounts" as never })) as unknown as Address[];
    const [token] = market.network.tokens;
    assert.ok(from !== undefined && token !== undefined);
    const mint = encodeFunctionData({
      abi: testTokenAbi,
      functionName: "mint",
      args: [account, BigInt(dollars) * 10n ** BigInt(token.decimals)],
    });
    const isContract = (await client.getCode({ address: account })) !== undefined;
    const hashes: Hex[] = [];
    for (const transaction of [
      // A contract account may take no ether, and its owner pays for gas.
      ...(isContract ? [] : [{ from, to: account, value: numberToHex(parseEther("5")) }]),
      { from, to: token.address, data: mint },
    ]) {
      const hash = (await client.request({
        method: "eth_sendTransaction",
        params: [transaction],
      } as never)) as unknown as Hex;
      hashes.push(hash);
    }
    for (const hash of hashes) {
      const { status } = await client.waitForTransactionReceipt({ hash });
      assert.equal(status, "success");
    }
  };

  const visitor = async (options: VisitorOptions = {}): Promise<Visitor> => {
    const isOwn = options.isFirstVisit === true || options.language !== undefined;
    const { context, page } = await (isOwn ? windows.unused(options.language) : windows.take());
    await page.setViewportSize(sizes[options.size ?? "desktop"]);
    await page.emulateMedia({ colorScheme: options.colorScheme ?? "light" });
    if (options.storage !== undefined) await context.setStorageState(options.storage);
    const complaints: string[] = [];
    const complain = (text: string): void => {
      // Chromium says this by the clock, whenever a busy machine starts the app late.
      if (text.includes("preloaded using link preload but not used within a few seconds")) return;
      if (options.expectsConsole?.test(text) !== true) complaints.push(text);
    };
    const onConsole = (message: ConsoleMessage): void => {
      if (["error", "warning"].includes(message.type())) complain(`${message.type()}: ${message.text()}`);
    };
    const onError = (error: WebError): void => complain(`uncaught: ${error.error().stack ?? error.error().message}`);
    context.on("console", onConsole).on("weberror", onError);
    const scripts: { dispose(): Promise<void> }[] = [];
    let leaving: Promise<void> | undefined;
    const clearOut = async (): Promise<void> => {
      context.off("console", onConsole).off("weberror", onError);
      // A route that is still answering would fail the next story.
      await context.unrouteAll({ behavior: "ignoreErrors" });
      for (const script of scripts) await script.dispose();
      await (isOwn ? context.close() : windows.giveBack({ context, page }));
    };
    const leave = (): Promise<void> => {
      leaving ??= clearOut();
      return leaving;
    };
    visitors = [...visitors, { context, complaints, stays: options.stays ?? false, leave }];
    let account: Address | undefined;
    let walletKey: Hex | undefined;
    if (options.wallet !== undefined) {
      const given = options.wallet === "funded" ? {} : options.wallet;
      const privateKey = given.privateKey ?? generatePrivateKey();
      walletKey = privateKey;
      const { address } = privateKeyToAccount(privateKey);
      account = given.contract ?? address;
      if (given.contract !== undefined) await fund(address, 0);
      if (options.dollars !== 0) await fund(account, options.dollars ?? 5_000);
      const settings: WalletSettings = {
        rpc: rpc as string,
        chainId: market.network.chainId,
        ...given,
        privateKey,
        owner: address,
      };
      for (const content of await walletScripts(settings)) scripts.push(await context.addInitScript({ content }));
    }
    const openAt = async (target: Page, fragment: string): Promise<void> => {
      const address = new URL(fragment, market.url).href;
      const [path, before] = [address, target.url()].map((url) => url.split("?")[0]);
      // Where the app runs already, another path is another page, and the heading of the last one may still be there.
      if (path !== before)
        await target.evaluate(() => document.querySelector("h1")?.setAttribute("data-of", "the page before"));
      await target.goto(address);
      await target.locator("h1:not([data-of])").first().waitFor();
    };
    return {
      context,
      page,
      account,
      privateKey: walletKey,
      storage: () => context.storageState({ indexedDB: true }),
      open: (fragment) => openAt(page, fragment),
      async connect() {
        await page.getByRole("button", { name: "Connect a wallet" }).first().click();
        await page.getByRole("button", { name: "Connect Test Wallet" }).click();
        await page.getByRole("dialog").waitFor({ state: "detached" });
      },
      async tab(fragment) {
        const second = await context.newPage();
        await openAt(second, fragment);
        return second;
      },
      prompts: () => page.evaluate(() => window.testWallet.prompts()),
      leave,
    };
  };

  const deployAccount = async (owner: Address): Promise<Address> => {
    const file = "artifacts/test/contracts/harness/ContractAccount.sol/ContractAccount.json";
    const { abi, bytecode } = JSON.parse(readFileSync(join(root, file), "utf8")) as { abi: Abi; bytecode: Hex };
    const [from] = (await client.request({ method: "eth_accounts" as never })) as unknown as Address[];
    const data = encodeDeployData({ abi, bytecode, args: [owner] });
    const hash = (await client.request({
      method: "eth_sendTransaction",
      params: [{ from, data }],
    } as never)) as unknown as Hex;
    const { contractAddress } = await client.waitForTransactionReceipt({ hash });
    assert.ok(contractAddress);
    return contractAddress;
  };

  return {
    kept: {},
    deployAccount,
    provider: market.provider,
    market,
    browser,
    client,
    visitor,
    comesBack: ({ storage, privateKey }, options) =>
      visitor({ storage, wallet: { privateKey, isConnected: true }, dollars: 0, ...options }),
    fund,
    async shown() {
      const pages = visitors.flatMap(({ context }) => context.pages());
      const texts = pages.map((page) => page.locator("main").ariaSnapshot({ timeout: 5_000 }).catch(String));
      return (await Promise.all(texts)).map((text) => text.slice(0, 4_000)).join("\n\n");
    },
    async endStory() {
      const all = visitors;
      visitors = all.filter(({ stays }) => stays);
      await Promise.all(all.filter(({ stays }) => !stays).map(({ leave }) => leave()));
      const complaints = all.flatMap((visitor) => visitor.complaints.splice(0));
      assert.deepEqual(complaints, [], "the console of a browser");
    },
    async close() {
      await browser.close();
      await market.stop();
    },
  };
}
