// Decides which step is due. It only looks at the chain and the files, so any machine can resume a payout.
import type { Hex } from "viem";
import type { Proposal, State } from "./distributor.ts";
import type { Concluded, List, ListFile } from "./lists.ts";

/** Where each file in `lists` stands. */
export type Lists = {
  readonly concluded: Concluded;
  /** The file of the list that is agreed or pending. */
  readonly agreed: ListFile | undefined;
  /** The first list that the Safe has yet to sign. */
  readonly next: ListFile | undefined;
};

/** The proposed root isn't the list's. */
export type WrongRoot = { readonly type: "wrongRoot"; readonly proposal: Proposal; readonly canObject: boolean };

export type Step =
  /** The Safe agrees on a list and funds it, or without a list takes back what isn't owed. */
  | { readonly type: "sign"; readonly list: ListFile | undefined }
  | { readonly type: "propose"; readonly list: List }
  | { readonly type: "answer"; readonly list: List; readonly proposal: Proposal }
  | WrongRoot
  | { readonly type: "objectionPeriod"; readonly until: number }
  | { readonly type: "conclude"; readonly drops: boolean }
  | { readonly type: "claimPeriod"; readonly until: number }
  | { readonly type: "idle" };

type Facts = Pick<Lists, "next"> & {
  /** The agreed list, as computed here. */
  readonly agreed: List | undefined;
  /** Whether the user asked for a correction, now or by a batch that still waits. */
  readonly isCorrection: boolean;
};

export function sortLists(files: readonly ListFile[], { batches, concludedAt, agreedContent }: State): Lists {
  const find = (id: Hex | undefined): ListFile | undefined => files.find((file) => file.id === id);

  const done = batches.filter(({ executedAt }) => concludedAt !== undefined && executedAt < concludedAt);
  const last = done.at(-1);
  const agreed = agreedContent === undefined ? undefined : find(batches.at(-1)?.list);
  const next = files.find((file) => file.id !== agreed?.id && !done.some(({ list }) => list === file.id));

  return { concluded: last && { file: find(last.list) }, agreed, next };
}

export function plan(state: State, facts: Facts): Step {
  if (state.agreedContent === undefined) return planBetweenLists(state, facts);
  if (facts.isCorrection) return planCorrection(state, facts);

  const { agreed } = facts;
  if (agreed === undefined) {
    throw new Error(
      "The list that the Safe agreed on is no longer in lists/, or was edited. Restore it. To replace or withdraw it " +
        "instead: npm start -- --correct",
    );
  }
  if (agreed.prepared.contentHash !== state.agreedContent) {
    throw new Error(
      `${agreed.path} gives another content hash than the Safe agreed on. Restore the ` +
        "version of quorate that wrote the batch, or have the Safe agree again: npm start -- --correct",
    );
  }

  return state.proposal === undefined
    ? { type: "propose", list: agreed }
    : planProposal(state.proposal, agreed, state.now);
}

/** The step for a wrong proposed root. It's due even while the owners sign a correction, which takes days. */
export function findWrongRoot(
  { proposal, agreedContent, now }: State,
  agreed: List | undefined,
): WrongRoot | undefined {
  if (proposal === undefined || agreed === undefined || agreed.prepared.contentHash !== agreedContent) return undefined;

  const step = planProposal(proposal, agreed, now);
  return step.type === "wrongRoot" ? step : undefined;
}

function isWrong(proposal: Proposal, list: List): boolean {
  return proposal.root !== list.root || proposal.total !== list.total;
}

function planBetweenLists({ root, funds, now, claimableUntil }: State, { next }: Facts): Step {
  if (next !== undefined) return { type: "sign", list: next };
  if (root !== undefined && now < claimableUntil) return { type: "claimPeriod", until: claimableUntil };
  return funds > 0n ? { type: "sign", list: undefined } : { type: "idle" };
}

function planCorrection({ proposal, agreedContent }: State, { agreed, next }: Facts): Step {
  if (agreed === undefined) return { type: "sign", list: next };

  // Agreeing on the same list again drops a wrong root.
  const isBroken = agreed.prepared.contentHash !== agreedContent || (proposal && isWrong(proposal, agreed));
  if (isBroken) return { type: "sign", list: agreed };

  throw new Error(
    `There's nothing to correct: ${agreed.path} is as the Safe signed it. Edit or delete it first. If you've given ` +
      "up a correction, delete its batch file, and reject it in the Safe.",
  );
}

function planProposal(proposal: Proposal, list: List, now: number): Step {
  const { objection, countsFrom } = proposal;
  if (objection?.isOpen)
    return now < objection.decideBy ? { type: "answer", list, proposal } : { type: "conclude", drops: true };

  if (isWrong(proposal, list))
    return { type: "wrongRoot", proposal, canObject: objection === undefined && now < countsFrom };

  return now < countsFrom ? { type: "objectionPeriod", until: countsFrom } : { type: "conclude", drops: false };
}
