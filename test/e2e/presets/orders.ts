// Two contracts' orders, and where their money ends up.
import assert from "node:assert/strict";
import { jobOrdersAbi } from "@quorate/abi";
import type { KnownToken } from "@quorate/chain/internal";
import { until } from "@quorate/testkit";
import { type Address, erc20Abi, type Hex, numberToHex, parseUnits, zeroHash } from "viem";
import { type Anvil, devKeys } from "../../integration/chain/anvil.ts";
import { type Consumer, deployConsumer } from "../support/consumer.ts";
import { newAddress } from "../support/holders.ts";
import type { Market } from "./market.ts";
import { type Member, runCleanly, TIMEOUT_MS } from "./member.ts";

export const PROGRAM = `import { readInput, writeResult } from "./quorate-abi.js";
writeResult("uint256", [2n * readInput("uint256")[0]]);`;
/** Of each consumer and keeper, in whole tokens. */
const DEPOSIT = 20n;
/** The most that a provider gets, and the keeper's fee. With real money, their default is one token plus gas. */
const PRICE = 2n;

const encode = (value: number): Hex => numberToHex(value, { size: 32 });

type OrderMarket = Pick<Market<"order">, "contracts" | "keepers" | "requesters"> & {
  readonly node: Pick<Anvil, "url" | "public">;
  readonly token: Pick<KnownToken, "address" | "decimals">;
};

/** The keys that deploy the consumers. They need gas. */
export const FUNDER_KEYS = devKeys.slice(1, 3) as [Hex, Hex];

export async function deliverOrders(market: OrderMarket): Promise<void> {
  const { node, contracts, keepers, requesters } = market;
  const owner = requesters.order;
  const reader = node.public;
  const token = market.token.address;
  const unit = parseUnits("1", market.token.decimals);
  const fee = PRICE * unit;
  const orders = { address: contracts.jobOrders, abi: jobOrdersAbi } as const;
  const getBalance = (account: Address) =>
    reader.readContract({ ...orders, functionName: "balanceOf", args: [token, account] });

  const present = keepers.map(({ address }) => address);
  const terms = { rpc: node.url, jobOrders: contracts.jobOrders, token, maxPrice: fee };
  const [plain, salted] = await Promise.all([
    deployConsumer({ ...terms, privateKey: FUNDER_KEYS[0], providers: present }),
    deployConsumer({ ...terms, privateKey: FUNDER_KEYS[1], providers: [newAddress(), ...present], salt: zeroHash }),
  ]);

  owner.write("double.js", PROGRAM);
  const [published, agents] = await Promise.all([
    runCleanly(owner, "order publish double.js"),
    Promise.all(keepers.map(fundStakes)),
    ...[plain, salted].map(({ address }) => runCleanly(owner, `order deposit ${DEPOSIT} --for ${address}`)),
  ]);

  const programId = published.stdout.trim() as Hex;
  const input = await findPromptInput(salted, programId);
  const [plainId, saltedId] = await Promise.all([order(plain, programId, 21), order(salted, programId, input)]);
  const { stdout } = await runCleanly(owner, "order list");
  for (const orderId of [plainId, saltedId]) assert.match(stdout, new RegExp(orderId.slice(0, 10)));

  // The keepers have their stakes back, and one fee per order.
  const gains = await Promise.all(agents.map(async (agent) => (await getBalance(agent)) - DEPOSIT * unit));
  assert.ok(
    gains.every((gain) => gain >= 0n),
    `${gains}`,
  );
  assert.equal(
    gains.reduce((sum, gain) => sum + gain),
    2n * fee,
  );

  const filter = { eventName: "OrderJobSettled", args: { orderId: saltedId }, fromBlock: 0n, strict: true } as const;
  const [settled = assert.fail("no job was settled")] = await reader.getContractEvents({ ...orders, ...filter });
  const unspent = DEPOSIT * unit - settled.args.cost - fee;
  const rest = await getBalance(plain.address);
  const getWallet = () =>
    reader.readContract({ address: token, abi: erc20Abi, functionName: "balanceOf", args: [owner.address] });
  const before = await getWallet();
  await Promise.all([salted.withdraw(owner.address, unspent), plain.withdraw(owner.address, rest)]);

  assert.deepEqual([await getBalance(salted.address), await getBalance(plain.address)], [0n, 0n]);
  assert.equal((await getWallet()) - before, unspent + rest);
}

/** Returns the address of the keeper's agent. */
async function fundStakes(keeper: Member): Promise<Address> {
  const { log } = await keeper.run("provider status");
  const agent = /order deposit .*--for (0x\w{40})/.exec(log)?.[1] ?? assert.fail(log);
  await runCleanly(keeper, `order deposit ${DEPOSIT} --for ${agent}`);
  return agent as Address;
}

/** The order ID rotates the three turns. If the absent provider stayed first, the test would idle for five minutes. */
async function findPromptInput(consumer: Consumer, programId: Hex): Promise<number> {
  for (let input = 1; ; input += 1) {
    const orderId = await consumer.predictOrderId(programId, encode(input));
    if (BigInt(orderId) % 3n !== 0n) return input;
  }
}

/** Places an order, checks its result, and returns its ID. */
async function order(consumer: Consumer, programId: Hex, input: number): Promise<Hex> {
  const orderId = await consumer.place(programId, encode(input));
  const result = await until(() => consumer.getResult(orderId), { timeoutMs: TIMEOUT_MS, everyMs: 1_000 });
  assert.equal(result, encode(2 * input));
  return orderId;
}
