// Takes the steps that are due, until it's someone else's turn.
import { bytesToHex, type Hex } from "viem";
import { getBatchPath, isBatchWaiting } from "./batch.ts";
import { getShortfall, type Proposal, readState, type State, send } from "./distributor.ts";
import { readPanel } from "./find-jobs.ts";
import { getCorrectJob } from "./job.ts";
import { publishLink } from "./link.ts";
import { computeList, findLists, type List, requireNoLowerAmounts } from "./lists.ts";
import { collectBonds, object, readObjectionBond } from "./money.ts";
import { findWrongRoot, type Lists, plan, type Step, sortLists } from "./plan.ts";
import { formatAmount, formatTime, type Payout } from "./project.ts";
import { askSafe } from "./sign.ts";

/** What the user has stated on the command line. */
export type Choices = { readonly correct: boolean; readonly object: boolean };

type Turn = {
  readonly state: State;
  readonly lists: Lists;
  readonly agreed: List | undefined;
  /** The list that should have given the active root. */
  readonly active: List | undefined;
  readonly step: Step;
};

/** @returns False if a root is wrong, so that a scheduler can raise the alarm. */
export async function takeSteps(payout: Payout, choices: Choices): Promise<boolean> {
  if (choices.object) await objectIfWrong(payout, await readTurn(payout, choices));

  // Someone who objects hasn't asked to pay for the answer.
  const mayAct = !payout.isReview && !choices.object;
  const taken = new Set<string>();

  for (;;) {
    const turn = await readTurn(payout, choices);
    const { step, state } = turn;
    const isDue = step.type === "propose" || step.type === "answer" || step.type === "conclude";
    if (!mayAct || !isDue) return await report(payout, turn, choices);

    // An RPC endpoint that lags would show the same step again.
    const key = `${step.type} ${state.proposal?.jobId}`;
    if (taken.has(key)) throw new Error("The chain doesn't show the last step yet. Repeat this command in a minute.");
    taken.add(key);

    if (step.type === "propose") await propose(payout, turn, step.list);
    else if (step.type === "answer") await answer(payout, state, step.list, step.proposal);
    else await conclude(payout, step.drops);
  }
}

async function readTurn(payout: Payout, choices: Choices): Promise<Turn> {
  const state = await readState(payout);
  const lists = sortLists(findLists(payout), state);
  const agreed = lists.agreed && (await computeList(payout, lists.agreed));

  // A wrong active root is replaced by the next list, or else by its own again.
  const file = state.root && lists.concluded?.file;
  const active = file && (await computeList(payout, file));
  const next = lists.next ?? (active?.root !== state.root && state.agreedContent === undefined ? file : undefined);

  // A wrong root can still be objected to while the owners sign its correction.
  const isCorrection = !choices.object && (choices.correct || isBatchWaiting(payout, state));
  return { state, lists, agreed, active, step: plan(state, { agreed, next, isCorrection }) };
}

async function objectIfWrong(payout: Payout, { step, state }: Turn): Promise<void> {
  if (step.type === "wrongRoot" && step.canObject) return await object(payout, step.proposal);
  if (step.type === "wrongRoot" || state.proposal?.objection?.isOpen) return;

  throw new Error(
    "No proposed root differs from the list's, so an objection would only cost your bond. Nothing was sent.",
  );
}

async function propose(payout: Payout, { state, lists }: Turn, list: List): Promise<void> {
  // A correction doesn't expire, so the list that it should replace may have become active first.
  await requireNoLowerAmounts(payout, list, lists.concluded);
  if (list.total < state.total)
    throw new Error(`${list.path} totals less than the active list. Raise it, and run: npm start -- --correct`);

  const shortfall = getShortfall(state, list);
  if (shortfall > 0n) {
    const amount = formatAmount(shortfall, payout.token);
    throw new Error(`The distributor lacks ${amount} for ${list.path}. Send it that much, and repeat this command.`);
  }

  const jobId = await getCorrectJob(payout, state, list);
  await send(payout, "propose", toResult(jobId, list));
  console.log(`Proposed the root of ${list.path}.`);
}

async function answer(payout: Payout, state: State, list: List, { jobId, objection }: Proposal): Promise<void> {
  console.log(`There's an objection. Other providers have to answer it by ${formatTime(objection?.decideBy ?? 0)}.`);
  const disputed = await readPanel(payout, jobId);

  const second = await getCorrectJob(payout, state, list, disputed?.voters);
  await send(payout, "decide", toResult(second, list));
  console.log(
    `Answered the objection. The proposed root was ${state.proposal?.root === list.root ? "confirmed" : "dropped"}.`,
  );
}

async function conclude(payout: Payout, drops: boolean): Promise<void> {
  await send(payout, "conclude", []).catch(async (error: unknown) => {
    // A member's claim may have been faster.
    if ((await readState(payout)).proposal !== undefined) throw error;
  });
  console.log(
    drops ? "Nobody answered the objection in time, so the proposed root was dropped." : "The root is active.",
  );
}

function toResult(jobId: Hex, list: List): readonly [Hex, Hex, Hex] {
  return [jobId, bytesToHex(list.prepared.packageKey), list.result];
}

async function report(payout: Payout, turn: Turn, choices: Choices): Promise<boolean> {
  const { state, lists, agreed, active, step } = turn;

  const isActiveWrong = active !== undefined && active.root !== state.root;
  if (isActiveWrong) console.error(`The active root is WRONG: it isn't that of ${active.path}. Replace it at once.`);

  const wrongRoot = findWrongRoot(state, agreed);
  if (wrongRoot !== undefined && step.type === "sign") console.log(`${await describeWait(payout, turn, wrongRoot)}\n`);

  if (step.type !== "sign" && isBatchWaiting(payout, state) && state.agreedContent === undefined) {
    console.warn(
      `Warning: don't sign or execute ${getBatchPath(payout, state)}, since its list is gone. Reject it in the Safe, ` +
        "and delete the file.",
    );
  }

  // The next step is reported even if the servers are down.
  try {
    if (!payout.isReview) {
      await collectBonds(payout);
      const published = [
        isActiveWrong ? undefined : active,
        state.proposal?.root === agreed?.root ? agreed : undefined,
      ];
      let note: string | undefined;
      for (const list of published.filter((each) => each !== undefined)) note = await publishLink(payout, list);
      if (note !== undefined) console.log(note);
    }
  } finally {
    if (step.type === "sign")
      await askSafe(payout, state, { file: step.list, concluded: lists.concluded, mayReplace: choices.correct });
    else console.log(await describeWait(payout, turn, step));
  }

  return !isActiveWrong && wrongRoot === undefined;
}

async function describeWait(payout: Payout, turn: Turn, step: Exclude<Step, { type: "sign" }>): Promise<string> {
  const { state, lists, agreed } = turn;
  const format = (amount: bigint): string => formatAmount(amount, payout.token);
  const queued = lists.next === undefined ? "" : `\n${lists.next.path} waits until this list is active.`;

  switch (step.type) {
    case "propose":
      return `The Safe has agreed on ${step.list.path}.\nNext: the operator has it computed and proposed: npm start`;
    case "answer":
      return `There's an objection.\nNext: the operator answers it by ${formatTime(step.proposal.objection?.decideBy ?? 0)}: npm start`;
    case "conclude":
      return `The time for ${step.drops ? "an answer" : "objections"} is over.\nNext: anyone concludes: npm start`;
    case "objectionPeriod":
      return (
        `The proposed root matches ${agreed?.path}.${queued}\n` +
        `Next: members can claim from ${formatTime(step.until)}. Until then, ${describeWatch(state, payout)}`
      );
    case "wrongRoot": {
      const until = formatTime(step.proposal.countsFrom);
      const correction = `the Safe drops it before anyone concludes, which they can from ${until}: npm start -- --correct`;
      const objection = `anyone objects before ${until}, with a bond of ${format(await readObjectionBond(payout))} that they get back: npm start -- --object\nOr `;
      return (
        `The proposed root is WRONG: it's ${step.proposal.root}, but ${agreed?.path} gives ${agreed?.root}.\n` +
        `Next: ${step.canObject ? objection : ""}${correction}`
      );
    }
    case "claimPeriod":
      return (
        `Members have claimed ${format(state.paid)} of ${format(state.total)}.\n` +
        `Next: members claim. Add the next list at any time. Without one, the Safe can take back the rest from ${formatTime(step.until)}.`
      );
    case "idle":
      return state.batches.length === 0
        ? "Next: save a list in lists/, in the format of sample.csv, and run: npm start"
        : `The distributor is empty, and members have claimed ${format(state.paid)}.\n` +
            "Next: add a list, or send the Safe what the operator has left: npm start -- --return-funds";
    default:
      return step satisfies never;
  }
}

function describeWatch({ proposal }: State, { settings }: Payout): string {
  if (proposal?.objection !== undefined) return "nobody has to act, since a second job has confirmed it.";
  return `anyone can object, and the operator has ${settings.decisionDays * 24} hours to answer. So repeat this command daily.`;
}
