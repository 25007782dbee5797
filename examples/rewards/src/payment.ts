// Pays for a job at most once, even if another machine has the same key, and registers it in time.
import { rewardDistributorAbi as abi } from "quorate/abi";
import { isQuorateError, type Request, termsOf } from "quorate/core";
import { FatalError } from "quorate/sdk";
import { depositTokens, getFunds, limitFees } from "quorate/sdk/actions";
import { cancelJob, createJobClient, type JobClient } from "quorate/sdk/jobs";
import type { Selection } from "quorate/sdk/steps";
import type { Hex, LocalAccount } from "viem";
import { formatAmount, type Payout, type Project } from "./project.ts";

/** `register` can't be estimated before its job is open. It takes about a third of this. */
const REGISTER_GAS = 400_000n;

type SelectedJob = { readonly jobId: Hex; readonly request: Request; readonly selection: Selection };

export function readNonce({ client, quorate }: Project, blockTag: "latest" | "pending" = "latest"): Promise<number> {
  return client.public.getTransactionCount({ address: quorate.address, blockTag });
}

/**
 * Deposits what the key's market account lacks, so that the payment is a single transaction.
 *
 * @returns Whether it had to.
 */
export async function ensureDeposit({ client, quorate, feeToken }: Payout, needed: bigint): Promise<boolean> {
  const { free, wallet } = await getFunds(client, { token: feeToken.address, account: quorate.address });
  if (free >= needed) return false;

  if (free + wallet < needed) {
    throw new Error(
      `The job can cost ${formatAmount(needed, feeToken)}, but ${quorate.address} has ${formatAmount(free + wallet, feeToken)}. ` +
        "Nothing was paid. Use the operator's key, or send this one the difference.",
    );
  }

  await depositTokens(client, { token: feeToken.address, amount: needed - free });
  return true;
}

/** Pays with this nonce or not at all. Another machine that also found no job has the same one. */
export async function pay(payout: Payout, job: SelectedJob, nonce: number): Promise<void> {
  try {
    if ((await readNonce(payout, "pending")) > nonce) throw nonceTaken();

    await queueRegistration(payout, job, nonce + 1);
    await limitNonce(payout, nonce).requester.openJob(job.jobId, job.selection);
  } catch (error) {
    if (!isQuorateError(error, "TRANSACTION_REPLACED")) throw error;

    await cancelJob(payout.jobs, job.jobId);
    throw nonceTaken();
  }
}

/** Finishes a payment that was already signed. False if that can no longer be mined. */
export async function resumePayment(payout: Payout, jobId: Hex): Promise<boolean> {
  const lastSent = (await readNonce(payout, "pending")) - 1;

  try {
    await limitNonce(payout, lastSent).requester.openJob(jobId);
    return true;
  } catch (error) {
    if (error instanceof FatalError || isQuorateError(error, "TRANSACTION_REPLACED")) return false;
    throw error;
  }
}

/** A client that signs no transaction with a higher nonce. */
export function limitNonce({ jobs, client }: Payout, highest: number): JobClient {
  const { wallet } = client;
  if (wallet?.account?.type !== "local") throw new Error("Only a private key can pay for a job.");

  const { account } = wallet;
  const signTransaction: LocalAccount["signTransaction"] = async (transaction, options) => {
    if (Number(transaction.nonce) > highest) throw nonceTaken();
    return await account.signTransaction(transaction, options);
  };

  const limited = { ...wallet, account: { ...account, signTransaction } };
  return createJobClient({ ...jobs, client: { ...client, wallet: limited } });
}

function nonceTaken(): FatalError {
  return new FatalError(
    "TRANSACTION_REPLACED",
    "This key has just sent another transaction, perhaps from another machine, so nothing was paid here. Repeat " +
      "this command in a minute.",
  );
}

/**
 * A job can only be registered until it settles, which can take seconds. So `register` is broadcast first, with the
 * nonce after the payment's. It then follows the payment even if this process dies. Some endpoints refuse a nonce gap.
 */
async function queueRegistration({ client, distributor }: Payout, job: SelectedJob, nonce: number): Promise<void> {
  const { wallet } = client;
  if (wallet?.account === undefined) return;

  const { spares, chosen } = job.selection;
  const offers = chosen.map(({ offer }) => offer);
  const args = [job.request, termsOf(job.request, spares, offers)] as const;
  const call = { address: distributor, abi, functionName: "register", args, nonce } as const;
  const { account, chain } = wallet;

  const { gas, ...suggested } = limitFees(client, { gas: REGISTER_GAS, ...(await client.public.estimateFeesPerGas()) });
  const sendWithFees = async (factor: bigint): Promise<Hex> => {
    const maxFeePerGas = factor * suggested.maxFeePerGas;
    limitFees(client, { gas, maxFeePerGas });

    const fees = { gas, maxFeePerGas, maxPriorityFeePerGas: factor * suggested.maxPriorityFeePerGas };
    return await wallet.writeContract({ ...call, ...fees, account, chain });
  };

  // A command that died before it paid has left a registration at this nonce, which only a higher fee replaces.
  // The last factor is for fees that are near the limit.
  for (const factor of [2n, 4n, 8n, 1n]) {
    if (await sendWithFees(factor).catch(() => undefined)) return;
  }
  console.warn("Warning: your RPC endpoint won't queue the registration. Don't interrupt until the job is registered.");
}
