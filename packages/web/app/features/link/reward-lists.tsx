import { isProposalDue, type LinkedList, type OpenedRewardLink, type RewardToken } from "@quorate/sdk/internal/links";
import type { ReactNode } from "react";
import { formatAmount } from "../../lib/format.ts";
import { saveBytes } from "../../lib/save.ts";
import { Button, Card, Facts, Moment, Note, Relative } from "../../ui/index.ts";

type Props = { readonly opened: OpenedRewardLink };

/** Why members can't claim, or should hurry. */
export function ListNotes({ opened: { contract, active, proposed } }: Props): ReactNode {
  const { root, claimableUntil, time } = contract;
  const isOver = claimableUntil > 0 && time >= claimableUntil;

  return (
    <>
      {root === undefined && claimableUntil === 0 && proposed === undefined && (
        <Note>
          <p>
            <strong>No list yet.</strong> Your amount will appear on this page, so keep the link.
          </p>
        </Note>
      )}
      {root === undefined && claimableUntil > 0 && (
        <Note>
          <p>
            <strong>The time to claim is over.</strong> The sponsor has taken back what nobody claimed. A new list can
            make it claimable again.
          </p>
        </Note>
      )}
      {root !== undefined && isOver && (
        <Note tone="warn">
          <p>
            <strong>The time to claim is over.</strong> You can still claim until the sponsor takes back the rest, which
            they can do at any moment.
          </p>
        </Note>
      )}
      {active?.state === "missing" && (
        <Note tone="warn">
          <p>
            <strong>The list that counts is missing.</strong> Without it, this page can't tell what it pays you.
          </p>
          <MissingReason {...active} />
        </Note>
      )}
      {proposed?.state === "missing" && (
        <Note tone="warn">
          <p>
            <strong>A new list was proposed, but it's missing here.</strong> This page can't show it, and won't make it
            count. Someone else still could, so claim what you can now.
          </p>
          <MissingReason {...proposed} />
        </Note>
      )}
    </>
  );
}

function MissingReason({ isRecorded, isCertain }: Extract<LinkedList, { state: "missing" }>): ReactNode {
  if (!isRecorded) return <p>It hasn't been added to this link. Ask the project to add it.</p>;
  if (!isCertain) return <p>A server that may have it isn't answering. This page keeps trying.</p>;
  return <p>The market's servers no longer have it. Anyone with the link's file can put it back.</p>;
}

/** The totals and deadlines of the list that counts, and of a proposed one. */
export function RewardLists({ opened, token }: Props & { readonly token: RewardToken }): ReactNode {
  const { contract, active, proposed } = opened;
  const { proposal, time } = contract;

  return (
    <>
      {active !== undefined && (
        <Card title="The list that counts">
          <div className="stack">
            <Facts
              rows={[
                ["Total for everyone", formatAmount(contract.total, token)],
                ["Claim until", <Deadline key="until" at={contract.claimableUntil} now={time} />],
              ]}
            />
            <Download linked={active}>Download the list</Download>
          </div>
        </Card>
      )}
      {proposal !== undefined && (
        <Card title="The proposed list">
          <div className="stack">
            <ProposalStatus opened={opened} />
            <Facts
              rows={[
                ["Total for everyone", formatAmount(proposal.total, token)],
                ["Objections until", <Deadline key="until" at={proposal.countsFrom} now={time} />],
                ...(proposal.decideBy === undefined
                  ? []
                  : [["Answer due by", <Deadline key="by" at={proposal.decideBy} now={time} />] as const]),
              ]}
            />
            <Download linked={proposed}>Download the proposed list</Download>
          </div>
        </Card>
      )}
    </>
  );
}

function ProposalStatus({ opened: { contract } }: Props): ReactNode {
  const decideBy = contract.proposal?.decideBy;
  if (isProposalDue(contract))
    return <p>The time for objections is over. Once someone makes this list count, the time to claim it starts.</p>;
  if (decideBy === undefined) return <p>It can count once the time for objections is over.</p>;
  if (contract.time < decideBy) return <p>Someone objected. It only counts if other providers confirm it.</p>;
  return <p>Someone objected, and no other providers confirmed it in time. Anyone can now discard it.</p>;
}

function Deadline({ at, now }: { readonly at: number; readonly now: number }): ReactNode {
  return (
    <>
      <Moment at={at} />{" "}
      <span className="soft">
        (<Relative at={at} now={now} />)
      </span>
    </>
  );
}

function Download({
  linked,
  children,
}: {
  readonly linked: LinkedList | undefined;
  readonly children: ReactNode;
}): ReactNode {
  if (linked?.state !== "found") return undefined;

  const save = (): void =>
    saveBytes(`rewards-${linked.root.slice(2, 10)}.csv`, new TextEncoder().encode(linked.list.text));
  return (
    <div className="row">
      <Button isSmall onPress={save}>
        {children}
      </Button>
    </div>
  );
}
