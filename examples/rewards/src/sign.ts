// Checks a list, and tells the Safe's owners what they sign.
import { type Batch, ensureBatch, getBatchPath, isBatchWaiting, readSafeNonce } from "./batch.ts";
import { requireOwnContract } from "./deploy.ts";
import { getShortfall, readBalance, type State } from "./distributor.ts";
import { estimateRewardJob } from "./job.ts";
import { type Concluded, computeList, type List, type ListFile, requireNoLowerAmounts } from "./lists.ts";
import { formatAmount, formatTime, type Payout, parseAmount } from "./project.ts";
import { describeProviders, describeSafety, requireChosenProviders } from "./providers.ts";

type Request = {
  /** Undefined to take back what isn't owed. */
  readonly file: ListFile | undefined;
  readonly concluded: Concluded;
  readonly mayReplace: boolean;
};

export async function askSafe(payout: Payout, state: State, { file, concluded, mayReplace }: Request): Promise<void> {
  await requireOwnContract(payout);
  const list = file && (await computeList(payout, file));
  if (list !== undefined) await checkList(payout, state, list, concluded);

  const batch = await ensureBatch(payout, state, list, mayReplace);
  console.log(
    batch.isNew ? `Wrote ${batch.path}.` : `Recomputed ${batch.path}, and it matches. It isn't executed yet.`,
  );
  console.log(`\n${batch.description.replaceAll(". ", ".\n")}\n`);

  if (list === undefined) console.log(`The distributor holds ${formatAmount(state.funds, payout.token)} now.`);
  else await describeList(payout, state, list, batch);

  const nonce = await readSafeNonce(payout);
  const when =
    nonce === batch.nonce
      ? `with nonce ${nonce}`
      : `with nonce ${nonce}, because ${batch.nonce} went to something else`;
  console.log(
    `\nNext: the owners of ${payout.settings.safe} load that file into the Transaction Builder, and sign it ${when}.`,
  );
  console.log(`${describeDeadline(state, list)} It can execute only once. Then the operator runs: npm start`);
}

/** Refuses a list that the distributor or its providers would refuse after the owners have signed. */
async function checkList(payout: Payout, state: State, list: List, concluded: Concluded): Promise<void> {
  const { token, feeToken, settings } = payout;
  requireChosenProviders(payout);

  await requireNoLowerAmounts(payout, list, concluded).catch((error: Error) => {
    // A correction can lose its race with the list that it should replace.
    const warning = isBatchWaiting(payout, state) ? `Don't sign or execute ${getBatchPath(payout, state)}. ` : "";
    throw new Error(warning + error.message);
  });

  const cumulative = "Amounts are all that an account has ever earned, not only this month's.";
  if (list.root === state.root) throw new Error(`${list.path} gives nobody more than the active list. ${cumulative}`);
  if (list.total < state.total)
    throw new Error(`${list.path} totals less than the ${formatAmount(state.total, token)} so far. ${cumulative}`);

  const { maxCost, providers } = await estimateRewardJob(payout, list);
  if (parseAmount(settings.deposit, feeToken) < 2n * maxCost) {
    const needed = formatAmount(2n * maxCost, feeToken);
    throw new Error(`A job and the answer to an objection can cost ${needed}. Raise "deposit" in rewards.json.`);
  }

  if (providers.takers.length < payout.providers.length) {
    const price = formatAmount(parseAmount(settings.maxPrice, feeToken), feeToken);
    console.warn(
      `Warning: ${providers.takers.length} of the ${payout.providers.length} providers would take the job now, at a ` +
        `"maxPrice" of ${price}.\n${providers.reasons.join("\n") || "The others aren't online."}`,
    );
  }
  if (token.address === feeToken.address && parseAmount(settings.objectionBond, token) < maxCost)
    console.warn("Warning: the objection bond is less than an answer can cost, so objections can drain the deposit.");
}

async function describeList(payout: Payout, state: State, list: List, batch: Batch): Promise<void> {
  const { settings, token } = payout;
  const { objectionDays, decisionDays, claimDays } = settings;
  console.log(`List:         ${list.path}, of which ${formatAmount(list.total - state.total, token)} is new`);
  console.log(`Read as:      ${list.report}`);
  console.log(`Content hash: ${list.prepared.contentHash}`);
  console.log(`Token:        ${token.address}`);
  console.log(`Providers:    ${describeProviders(payout).join("\n              ")}`);
  console.log(`Days:         ${objectionDays} to object, ${decisionDays} to answer, and ${claimDays} to claim`);
  console.log(`\n${describeSafety(payout)}`);

  warnOfMistakes(payout, state, list, batch);
  await warnOfLowBalance(payout, batch);
}

function warnOfMistakes({ token, distributor }: Payout, state: State, list: List, batch: Batch): void {
  if (state.root === undefined && state.concludedAt !== undefined)
    console.warn("Warning: amounts are cumulative, so this list also pays what the Safe took back from its accounts.");

  for (const contract of [token.address, distributor]) {
    if (list.text.toLowerCase().includes(contract.toLowerCase()))
      console.warn(`Warning: the list pays the contract ${contract}, where nobody can get the tokens.`);
  }

  const surplus = batch.funding - batch.refund - getShortfall(state, list);
  if (surplus > 0n) {
    console.warn(
      `Warning: this leaves the distributor ${formatAmount(surplus, token)} more than the list needs. Either someone ` +
        "has sent it that much, or the batch was changed. The next list uses it.",
    );
  }
}

async function warnOfLowBalance(payout: Payout, { funding, deposit }: Batch): Promise<void> {
  const { settings, token, feeToken } = payout;
  const needs =
    token.address === feeToken.address
      ? [{ token, amount: funding + deposit }]
      : [
          { token, amount: funding },
          { token: feeToken, amount: deposit },
        ];
  for (const need of needs) {
    const balance = await readBalance(payout, need.token.address, settings.safe);
    if (balance < need.amount)
      console.warn(
        `Warning: the Safe has ${formatAmount(balance, need.token)}, and needs ${formatAmount(need.amount, need.token)}.`,
      );
  }
}

function describeDeadline({ proposal, now }: State, list: List | undefined): string {
  if (proposal !== undefined) {
    const when = now < proposal.countsFrom ? `from ${formatTime(proposal.countsFrom)}` : "NOW";
    return `It drops the pending root only if it's executed before anyone concludes, which they can ${when}.`;
  }
  return list === undefined ? "There's no deadline, and members can claim until then." : "There's no deadline.";
}
