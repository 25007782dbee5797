// Runs the bytecode verification script against a chain with both markets deployed.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, mock, test } from "node:test";
import { jobMarketArtifact, jobOrdersArtifact, poseidon2Artifact, queryMarketArtifact } from "@quorate/abi/artifacts";
import { deployMarket, localWindows } from "@quorate/devnet";
import { type Address, concat, getContractAddress, type Hex, padHex, size, toHex } from "viem";
import { root } from "../../../scripts/lib/workspace.ts";
import { construct, judge, likeChain } from "../../../scripts/verify-bytecode.ts";
import { type Anvil, localChain, startAnvil } from "../chain/anvil.ts";

const NOBODY = "0x00000000000000000000000000000000000000ff";
const WINDOWS = ["--min-window", String(localWindows.min), "--max-window", String(localWindows.max)];

type Made = { readonly address: Address; readonly hash: Hex };

let anvil: Anvil;
let folder: string;
let market: Address;

describe("contracts bytecode", () => {
  before(async () => {
    anvil = await startAnvil();
    await anvil.rpc("evm_setAutomine", true);
    folder = mkdtempSync(join(tmpdir(), "quorate-bytecode-"));
    market = (await deployMarket(anvil.url, folder)).market;
  });

  after(async () => {
    await anvil?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  type Ended = { readonly code: number; readonly text: string };

  /** Runs the script as a user would, without blocking this process. */
  function verifyAsPerson(address: string, ...more: string[]): Promise<Ended> {
    return new Promise((resolve) => {
      const script = join(root, "scripts", "verify-bytecode.ts");
      const args = [script, "--rpc", anvil.url, "--address", address, ...more];
      const child = execFile(process.execPath, args, { cwd: root }, (_error, stdout, stderr) =>
        resolve({ code: child.exitCode ?? -1, text: stdout + stderr }),
      );
    });
  }

  /** The same in this process, which loads the compiler's chain once. */
  async function verify(address: string, ...more: string[]): Promise<Ended> {
    const of = (option: string, otherwise: string): string =>
      more[more.indexOf(option) + 1 || more.length] ?? otherwise;
    const windows = [of("--min-window", "300"), of("--max-window", "604800")].map(Number);
    const hash = more.includes("--transaction") ? (of("--transaction", "0x") as Hex) : undefined;
    const lines: string[] = [];
    const printed = (["log", "error"] as const).map((name) =>
      mock.method(console, name, (line: string) => lines.push(line)),
    );
    try {
      const isGood = await judge(anvil.url, address as Address, windows, hash);
      return { code: isGood ? 0 : 1, text: `${lines.join("\n")}\n` };
    } catch (error) {
      return { code: 1, text: String(error) };
    } finally {
      for (const { mock } of printed) mock.restore();
    }
  }

  const word = (value: number | Hex): Hex => (typeof value === "number" ? toHex(value, { size: 32 }) : padHex(value));

  /** Sends a transaction that makes a contract. */
  async function make(...code: readonly Hex[]): Promise<Made> {
    const account = anvil.wallet.account ?? null;
    const hash = await anvil.wallet.sendTransaction({ data: concat(code), account, chain: localChain });
    const { contractAddress } = await anvil.public.waitForTransactionReceipt({ hash });
    assert.ok(contractAddress);
    return { address: contractAddress, hash };
  }

  function makeJobMarket(minWindow: number, maxWindow: number): Promise<Made> {
    return make(jobMarketArtifact.bytecode, word(minWindow), word(maxWindow));
  }

  /** The address of the market's request reader: a constructor's first creation has nonce 1. */
  function getRequestReader(address: Address): Address {
    return getContractAddress({ from: address, nonce: 1n }).toLowerCase() as Address;
  }

  async function codeAt(address: Address): Promise<Hex> {
    const code = await anvil.public.getCode({ address });
    assert.ok(code !== undefined);
    return code;
  }

  /** Temporarily replaces every occurrence of a word in a contract's code. */
  async function withWord<T>(address: Address, from: Hex, to: Hex, body: () => Promise<T>): Promise<T> {
    const code = await codeAt(address);
    const changed = code.replaceAll(from.slice(2), to.slice(2));
    assert.notEqual(changed, code);
    await anvil.rpc("anvil_setCode", address, changed);
    try {
      return await body();
    } finally {
      await anvil.rpc("anvil_setCode", address, code);
    }
  }

  describe("the code at an address", () => {
    test("is recognized as the build's, with its windows, chain and address", async () => {
      const { code, text } = await verifyAsPerson(market, ...WINDOWS);
      assert.equal(code, 0, text);
      assert.match(text, new RegExp(`${market} is JobMarket of this build, made there on chain 31337, with`, "i"));
      assert.match(text, /^ {2}minWindow = 5\n {2}maxWindow = 604800$/m);
      assert.match(text, /Its constructor was not looked at/);
    });

    test("is recognized as JobOrders with its market, unless its windows aren't that market's", async () => {
      const { address, hash } = await make(jobOrdersArtifact.bytecode, word(market));
      const { code, text } = await verify(address, ...WINDOWS, "--transaction", hash);
      assert.equal(code, 0, text);
      assert.match(text, new RegExp(`is JobOrders of this build.*\n {2}market = ${market}\nIt was made by`, "i"));
      const other = await withWord(address, word(localWindows.max), word(1_234_567), () => verify(address, ...WINDOWS));
      assert.match(other.text, /is not JobMarket, QueryMarket or JobOrders/);
    });

    test("is refused with one byte changed, although it still runs", async () => {
      const code = await codeAt(market);
      const tampered = `${code.slice(0, -2)}${code.endsWith("00") ? "01" : "00"}`;
      await anvil.rpc("anvil_setCode", market, tampered);
      const other = await verify(market, ...WINDOWS);
      assert.equal(other.code, 1, other.text);
      assert.match(other.text, /is not JobMarket, QueryMarket or JobOrders of this build/);
      // The same place with the true code: the byte alone made the difference.
      await anvil.rpc("anvil_setCode", market, code);
      assert.equal((await verify(market, ...WINDOWS)).code, 0);
    });

    test("is rejected if its request reader differs", async () => {
      const other = await makeJobMarket(6, 604_800);
      const [own, others] = [market, other.address].map(getRequestReader) as [Address, Address];
      const elsewhere = await withWord(market, word(own), word(others), () => verify(market, ...WINDOWS));
      assert.equal(elsewhere.code, 1, elsewhere.text);
      const { code, text } = await withWord(own, word(5), word(6), () => verify(market, ...WINDOWS));
      assert.equal(code, 1, text);
      assert.match(text, /but:\n {2}the code at 0x\w{40} is not JobRequests of this build, as this market made it\n$/);
    });

    test("is reported as missing at an empty address", async () => {
      const { code, text } = await verify("0x00000000000000000000000000000000000000fe");
      assert.notEqual(code, 0);
      assert.match(text, /there is no code at 0x/);
    });
  });

  describe("constructor values embedded in the code", () => {
    test("is compared with the windows that are documented unless others are named", async () => {
      const { code, text } = await verifyAsPerson(market);
      assert.equal(code, 1, text);
      assert.match(text, /has the code of JobMarket, but:\n {2}minWindow is 5, expected 300\n/);
      const usual = await makeJobMarket(300, 604_800);
      assert.equal((await verify(usual.address)).code, 0);
    });

    test("is refused with the windows of another market", async () => {
      const { code, text } = await verify(market, "--min-window", "5", "--max-window", "3600");
      assert.equal(code, 1, text);
      assert.match(text, /but:\n {2}maxWindow is 604800, expected 3600\n$/);
    });

    test("is refused with another chain: signatures of one would count on the other", async () => {
      const { code, text } = await withWord(market, word(31_337), word(1), () => verify(market, ...WINDOWS));
      assert.equal(code, 1, text);
      assert.match(text, /of this build, made there on chain 31337\n$/);
    });

    test("is refused with the address of another market: what was signed for it would count here", async () => {
      await anvil.rpc("anvil_setCode", NOBODY, await codeAt(market));
      const { code, text } = await verify(NOBODY, ...WINDOWS);
      assert.equal(code, 1, text);
      assert.match(text, /of this build, made there on chain 31337\n$/);
    });
  });

  describe("the query market", () => {
    let poseidon: Made;
    let queries: Made;

    before(async () => {
      poseidon = await make(poseidon2Artifact.bytecode);
      queries = await make(queryMarketArtifact.bytecode, word(300), word(604_800), word(poseidon.address));
    });

    test("passes with circomlibjs' Poseidon and its own transaction", async () => {
      const { code, text } = await verify(queries.address, "--transaction", queries.hash);
      assert.equal(code, 0, text);
      assert.match(text, /is QueryMarket of this build/);
      assert.match(text, new RegExp(`^ {2}poseidon2 = ${poseidon.address}$`, "im"));
    });

    test("is rejected with a hash that only matches Poseidon on the constructor's test inputs", async () => {
      const code = await codeAt(poseidon.address);
      await anvil.rpc("anvil_setCode", poseidon.address, concat([code, "0x00"]));
      try {
        const other = await verify(queries.address, "--transaction", queries.hash);
        assert.equal(other.code, 1, other.text);
        assert.match(other.text, /but:\n {2}the code at 0x\w{40} is not circomlibjs' Poseidon of two inputs\n$/);
      } finally {
        await anvil.rpc("anvil_setCode", poseidon.address, code);
      }
    });

    test("is refused when its code names another contract than its constructor was given", async () => {
      const twin = await make(poseidon2Artifact.bytecode);
      const { code, text } = await withWord(queries.address, word(poseidon.address), word(twin.address), () =>
        verify(queries.address, "--transaction", queries.hash),
      );
      assert.equal(code, 1, text);
      assert.match(text, /but:\n {2}the transaction is not the constructor of QueryMarket with these arguments/);
    });
  });

  describe("a market's deployment transaction", () => {
    test("passes with the build's constructor and the expected arguments", async () => {
      const made = await makeJobMarket(5, 604_800);
      const { code, text } = await verify(made.address, "--transaction", made.hash, ...WINDOWS);
      assert.equal(code, 0, text);
      assert.match(text, /It was made by the constructor of this build, with these arguments\./);
    });

    test("is refused with another argument, even if the code holds the expected value", async () => {
      const made = await makeJobMarket(6, 604_800);
      const { code, text } = await withWord(made.address, word(6), word(5), () =>
        verify(made.address, "--transaction", made.hash, ...WINDOWS),
      );
      assert.equal(code, 1, text);
      // What it made with the other argument still holds it.
      assert.match(text, /but:\n {2}the code at 0x\w{40} is not JobRequests of this build, as this market made it\n/);
      assert.match(text, /\n {2}the transaction is not the constructor of JobMarket with these arguments/);
    });

    test("is refused if its constructor also wrote storage, which the code does not show", async () => {
      const poseidon = await make(poseidon2Artifact.bytecode);
      const [sender] = await anvil.wallet.getAddresses();
      assert.ok(sender);
      const nonce = await anvil.public.getTransactionCount({ address: sender });
      const address = getContractAddress({ from: sender, nonce: BigInt(nonce) });
      // The code of the market as the true constructor would have left it at that address.
      const chain = await likeChain(31_337);
      await chain.setCode({ address: poseidon.address, bytecode: await codeAt(poseidon.address) });
      const args = [word(5), word(604_800), word(poseidon.address)];
      const runtime = await construct(chain, address, concat([queryMarketArtifact.bytecode, ...args]));
      assert.ok(runtime);
      // SSTORE(0, 1), then what every loader does: copy what follows it and return that.
      const loader: Hex = concat(["0x600160005561", toHex(size(runtime), { size: 2 }), "0x80600f5f395ff3"]);
      assert.equal(size(loader), 0x0f);
      const made = await make(loader, runtime);
      assert.equal(made.address.toLowerCase(), address.toLowerCase());
      assert.equal(await codeAt(made.address), runtime);
      assert.equal((await verify(made.address, ...WINDOWS)).code, 0);
      const { code, text } = await verify(made.address, "--transaction", made.hash, ...WINDOWS);
      assert.equal(code, 1, text);
      assert.match(text, /the transaction is not the constructor of QueryMarket with these arguments/);
    });

    test("is rejected if it has extra data, failed, or called a contract", async () => {
      const made = await make(jobMarketArtifact.bytecode, word(5), word(604_800), "0x00");
      const more = await verify(made.address, "--transaction", made.hash, ...WINDOWS);
      assert.equal(more.code, 1, more.text);
      assert.match(more.text, /with these arguments and nothing behind them\n$/);
      const sending = { account: anvil.wallet.account ?? null, chain: localChain, gas: 1_000_000n };
      const failing = await anvil.wallet.sendTransaction({ ...sending, data: "0xfe" });
      await anvil.public.waitForTransactionReceipt({ hash: failing });
      const failed = await verify(market, "--transaction", failing, ...WINDOWS);
      assert.match(failed.text, /but:\n {2}the transaction failed: it has made nothing\n$/);
      const calling = await anvil.wallet.sendTransaction({
        ...sending,
        to: "0x00000000000000000000000000000000000000fe",
      });
      await anvil.public.waitForTransactionReceipt({ hash: calling });
      const called = await verify(market, "--transaction", calling, ...WINDOWS);
      assert.match(called.text, /but:\n {2}the transaction calls 0x\w{40}: only a contract that was made/);
      assert.deepEqual([failed.code, called.code], [1, 1]);
    });

    test("is refused if it is another market's, or unknown", async () => {
      const made = await makeJobMarket(5, 604_800);
      const other = await verify(market, "--transaction", made.hash, ...WINDOWS);
      assert.equal(other.code, 1, other.text);
      assert.match(other.text, new RegExp(`the transaction has made ${made.address}, not ${market}`, "i"));
      const unknown = await verify(market, "--transaction", word(1), ...WINDOWS);
      assert.notEqual(unknown.code, 0);
      assert.match(unknown.text, /the chain has no transaction 0x0/);
    });
  });
});
