import { formatGasMoney, readGasPrice } from "@quorate/chain/internal";
import type { Address } from "@quorate/core/internal";
import { sendGasMoney } from "@quorate/sdk/internal/actions";
import { findEntry, type Roster } from "@quorate/sdk/internal/directory";
import { isAddressEqual } from "viem";
import { payShortfall } from "../chain/pay-once.ts";
import { readDirectory } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { roundUp } from "../input/units.ts";
import { fillWallet, getMemberGas } from "./test-money.ts";

type Lists = Pick<Roster, "founders" | "members">;

/** Covers a provider's setup, and the least that its agent starts with. */
const MIN_MEMBER_GAS = 15_000_000n;

/** The wei for each member. With too little for the usual amount, they and the payer get equal shares, or the minimum. */
export function chooseGasAmount(usual: bigint, balance: bigint, members: number, minimum: bigint): bigint {
  const share = balance / BigInt(members + 1);
  if (share >= usual) return usual;
  return share > minimum ? share : minimum;
}

/**
 * Shares a balance among those who need gas. Founders come first, since jobs need them.
 *
 * @param cost - Wei per member.
 */
export function planGas(
  needy: readonly Address[],
  founders: Lists["founders"],
  balance: bigint,
  cost: bigint,
): { readonly funded: readonly Address[]; readonly unfunded: readonly Address[]; readonly missing: bigint } {
  const isFounder = (account: Address): boolean => founders.some(({ provider }) => isAddressEqual(provider, account));
  const ordered = [...needy.filter(isFounder), ...needy.filter((account) => !isFounder(account))];
  const missing = BigInt(needy.length) * cost - balance;
  if (missing <= 0n) return { funded: ordered, unfunded: [], missing: 0n };

  const count = Number(balance / cost);
  return { funded: ordered.slice(0, count), unfunded: ordered.slice(count), missing };
}

/** Gives gas to each member who never had any, and tokens to those who don't mint their own. */
export async function fundMembers(
  context: Context,
  { founders, members }: Lists,
): Promise<{ readonly unfunded: readonly Address[]; readonly advice: readonly string[] }> {
  const node = await context.publicClient();
  const format = (wei: bigint): string => formatGasMoney(context.network().network.chainId, wei);
  const hasGas = async (address: Address): Promise<boolean> => (await node.getBalance({ address })) > 0n;

  const unused: Address[] = [];
  const needy: Address[] = [];
  for (const address of members) {
    if ((await node.getTransactionCount({ address })) > 0) continue;
    unused.push(address);
    if (!(await hasGas(address))) needy.push(address);
  }

  const balance = await node.getBalance({ address: context.address() });
  const price = await readGasPrice(node);
  const amount = chooseGasAmount(roundUp(getMemberGas(price)), balance, needy.length, roundUp(MIN_MEMBER_GAS * price));
  // A hundredth is kept for the fees of the transfer and of minting.
  const { funded, unfunded, missing } = planGas(needy, founders, balance, amount + amount / 100n);
  if (missing > 0n)
    context.output.warn(`You have gas for ${funded.length} of the ${needy.length} members who need it.`);

  for (const account of funded) {
    const client = await context.signer();
    await payShortfall(
      context,
      client,
      ["gas", account],
      async () => ((await hasGas(account)) ? 0n : amount),
      async (wei, hooks) => {
        const { hash } = await sendGasMoney(client, { account, amount: wei, ...hooks });
        return hash;
      },
    );
    context.output.step(`sent ${format(amount)} to ${account}`);
  }
  for (const account of unused.filter((each) => !unfunded.includes(each))) {
    const roles = findEntry(readDirectory(context), account)?.roles ?? [];
    if (roles.every((role) => role === "requester")) await fillWallet(context, account);
  }

  if (missing === 0n) return { unfunded, advice: [] };
  const advice = [
    `Still without gas, so they can't take part yet: ${unfunded.join(", ")}.`,
    `Send ${format(roundUp(missing))} from a faucet to your account ${context.address()}, and run this command again to finish.`,
  ];
  return { unfunded, advice };
}
