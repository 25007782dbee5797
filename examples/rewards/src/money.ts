// What the key itself pays and holds, apart from jobs.
import { rewardDistributorAbi as abi } from "quorate/abi";
import { getAccount, sendCall, withdraw } from "quorate/sdk/actions";
import { type Address, encodeFunctionData, erc20Abi } from "viem";
import { type Proposal, readBalance, readState, send } from "./distributor.ts";
import { formatAmount, type Payout } from "./project.ts";

export function readObjectionBond({ client, distributor }: Payout): Promise<bigint> {
  return client.public.readContract({ address: distributor, abi, functionName: "bond" });
}

export async function object(payout: Payout, { jobId }: Proposal): Promise<void> {
  const { client, quorate, distributor, token } = payout;
  const bond = await readObjectionBond(payout);

  const balance = await readBalance(payout, token.address, quorate.address);
  if (balance < bond) {
    throw new Error(
      `An objection takes a bond of ${formatAmount(bond, token)}, but the wallet ${quorate.address} has ` +
        `${formatAmount(balance, token)}. Send it the difference, or use any other key.`,
    );
  }

  const args = [quorate.address, distributor] as const;
  const allowance = await client.public.readContract({
    address: token.address,
    abi: erc20Abi,
    functionName: "allowance",
    args,
  });
  if (allowance < bond) await callToken(payout, "approve", distributor, bond);

  await send(payout, "object", [jobId]);
  console.log(`Objected, with a bond of ${formatAmount(bond, token)}.`);
}

/** Collects the bonds that this key got back, or won by answering an objection. */
export async function collectBonds(payout: Payout): Promise<void> {
  const { client, quorate, distributor, token } = payout;
  const call = { address: distributor, abi, functionName: "bondOf", args: [quorate.address] } as const;
  const amount = await client.public.readContract(call);
  if (amount === 0n) return;

  await send(payout, "withdrawBond", []);
  console.log(`Collected ${formatAmount(amount, token)} of objection bonds into this key's wallet.`);
}

/** Sends the Safe what is left of the key's deposit, and the reward tokens in its wallet. */
export async function returnFunds(payout: Payout): Promise<void> {
  const { client, quorate, token, feeToken, operator, settings } = payout;
  if (quorate.address !== operator) throw new Error(`The Safe's deposits went to ${operator}. Use that key.`);
  if ((await readState(payout)).agreedContent !== undefined)
    throw new Error(
      "The deposit may still have to pay for a job or answer an objection. Wait until the list is active.",
    );

  await collectBonds(payout);

  const { free } = await getAccount(client, { token: feeToken.address, account: operator });
  if (free > 0n) await withdraw(client, { token: feeToken.address, to: settings.safe, amount: free });

  const balance = await readBalance(payout, token.address, operator);
  if (balance > 0n) await callToken(payout, "transfer", settings.safe, balance);

  console.log(
    `Sent the Safe ${formatAmount(free, feeToken)} from the deposit, and ${formatAmount(balance, token)} from the wallet.`,
  );
}

async function callToken(
  { client, token }: Payout,
  functionName: "approve" | "transfer",
  to: Address,
  amount: bigint,
): Promise<void> {
  const data = encodeFunctionData({ abi: erc20Abi, functionName, args: [to, amount] });
  await sendCall(client, { to: token.address, data, value: 0n });
}
