// Puts the tokens of HeldTokens.sol on a local chain.
import type { KnownToken } from "@quorate/chain/internal";
import { type Address, createTestClient, type Hex, http, parseAbi, publicActions, walletActions } from "viem";
import { readSources, runCompiler } from "../../../scripts/verify/solidity.ts";
import { madeOnce } from "../../made-once.ts";

const SOURCE = "test/integration/chain/HeldTokens.sol";
const abi = parseAbi(["function setUp(string, uint8)", "function mint(address, uint256)"]);
/** Tokens that behave like another one. */
const kinds: Readonly<Record<string, string>> = { EURC: "USDC", "USDC.e": "USDC", WXDAI: "WETH" };

const makeClient = (url: string) =>
  createTestClient({ mode: "anvil", transport: http(url), pollingInterval: 100 })
    .extend(publicActions)
    .extend(walletActions);

/** Calls each token from the chain's own first account, and waits for the block. */
async function callEach(
  url: string,
  tokens: readonly KnownToken[],
  functionName: "setUp" | "mint",
  argsOf: (token: KnownToken) => readonly [string, number] | readonly [Address, bigint],
): Promise<void> {
  const client = makeClient(url);
  const [account] = (await client.getAddresses()) as [Address];
  const hashes: Hex[] = [];
  for (const token of tokens) {
    const call = { address: token.address, abi, functionName, args: argsOf(token) };
    hashes.push(await client.writeContract({ ...call, account, chain: null }));
  }
  for (const hash of hashes) await client.waitForTransactionReceipt({ hash });
}

/** Places tokens at their addresses on anvil. Each token's symbol determines its behavior. */
export async function placeTokens(url: string, tokens: readonly KnownToken[]): Promise<void> {
  const sources = readSources([SOURCE]);
  const settings = {
    optimizer: { enabled: true },
    outputSelection: { [SOURCE]: { "*": ["evm.deployedBytecode.object"] } },
  };
  const { contracts, errors } = await madeOnce([String(runCompiler), JSON.stringify([settings, ...sources])], () =>
    runCompiler(sources, settings),
  );
  for (const { address, symbol } of tokens) {
    const code = contracts?.[SOURCE]?.[kinds[symbol] ?? symbol]?.evm?.deployedBytecode.object;
    if (code === undefined) throw new Error(`no ${symbol}: ${errors?.map((error) => error.formattedMessage)}`);
    await makeClient(url).setCode({ address, bytecode: `0x${code}` });
  }
  await callEach(url, tokens, "setUp", ({ symbol, decimals }) => [symbol, decimals]);
}

/** Gives an account 100 native coins and 10,000 of each token. */
export async function fund(url: string, tokens: readonly KnownToken[], account: Address): Promise<void> {
  await makeClient(url).setBalance({ address: account, value: 10n ** 20n });
  await callEach(url, tokens, "mint", ({ decimals }) => [account, 10n ** BigInt(decimals + 4)]);
}
