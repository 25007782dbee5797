import { isQuorateError } from "@quorate/core";
import type { OpenedRewardLink, RewardToken } from "@quorate/sdk/internal/links";
import { type ReactNode, useState } from "react";
import { getAddress, isAddress } from "viem";
import { useSession } from "../../connection/index.ts";
import { formatAmount } from "../../lib/format.ts";
import { LinkSharing } from "../../parts/link-sharing.tsx";
import { RewardClaim } from "../../parts/reward-claim.tsx";
import { WalletButtons } from "../../shell/connect.tsx";
import { Card, Disclosure, ErrorDetails, ErrorNote, Facts, Note, Page, Stat, TextField, Wait } from "../../ui/index.ts";
import LinkFileDrop from "./link-file-drop.tsx";
import { ListNotes, RewardLists } from "./reward-lists.tsx";
import { type Rewards, useRewards } from "./use-rewards.ts";

/** Where a distributor's members claim. A stranger may have made the link, and with it the contract. */
export default function RewardPage({ part, block }: { readonly part: string; readonly block: Uint8Array }): ReactNode {
  const { account } = useSession();
  const [typed, setTyped] = useState("");
  const other = typed.trim();
  const isMistyped = other !== "" && !isAddress(other);
  const address = isAddress(other) ? getAddress(other) : account?.address;

  const { data, error, refetch } = useRewards(part, block, address);
  const problem = error !== null && <Problem error={error} onRetry={() => void refetch()} />;
  if (data === undefined) {
    return (
      <Page width="narrow" title="Rewards">
        {problem || <Wait>Opening the link</Wait>}
      </Page>
    );
  }

  const { opened, token } = data;
  const lists = [opened.active, opened.proposed].filter((each) => each !== undefined);

  const renderMember = (): ReactNode => {
    if (isMistyped) return <p>The address below is incomplete or mistyped. Correct it, or remove it.</p>;
    if (address === undefined) {
      return (
        <>
          <p>Connect your wallet to see your amount and claim it.</p>
          <WalletButtons isCompact />
        </>
      );
    }
    if (data.address !== address) return <Wait>Looking in the list</Wait>;
    return <Member key={address} rewards={data} isOwn={other === ""} onSettled={() => refetch()} />;
  };

  return (
    <Page width="narrow" title="Rewards">
      {problem}
      <TokenWarning token={token} />
      <ListNotes opened={opened} />
      {lists.some(({ state }) => state === "missing") && <LinkFileDrop part={part} onTaken={() => void refetch()} />}
      {lists.some(({ state }) => state === "found") && (
        <Card title="What you earned">
          <div className="stack">
            {renderMember()}
            <Disclosure title="Use another address">
              <TextField
                label="Address"
                hint="For example your Safe. A claim pays that address, and your wallet pays the gas."
                value={typed}
                onChange={setTyped}
              />
            </Disclosure>
          </div>
        </Card>
      )}
      <RewardLists opened={opened} token={token} />
      <Payer opened={opened} token={token} />
      <Card title="This link">
        <div className="stack">
          <LinkSharing opened={{ ...opened, results: lists }} />
        </div>
      </Card>
    </Page>
  );
}

function Member({
  rewards: { opened, token, address, active, proposed, plan },
  isOwn,
  onSettled,
}: {
  readonly rewards: Rewards;
  readonly isOwn: boolean;
  readonly onSettled: () => Promise<unknown>;
}): ReactNode {
  const amount = plan?.reward.amount ?? 0n;
  const isCounted = plan !== undefined || active !== undefined;
  const upcoming = proposed?.amount === amount ? undefined : proposed?.amount;
  const isListed = amount > 0n || upcoming !== undefined;

  return (
    <>
      {plan !== undefined && (
        <Stat
          label={isOwn ? "Your reward" : "This address's reward"}
          value={formatAmount(amount, token)}
          note="In all, since the first list. What was claimed before is taken off."
        />
      )}
      {upcoming !== undefined && (
        <Stat
          label={isCounted ? "In the proposed list" : "Proposed reward"}
          value={formatAmount(upcoming, token)}
          note="That list doesn't count yet."
        />
      )}
      {!isListed && <NotListed opened={opened} />}
      <p className="soft small" style={{ overflowWrap: "anywhere" }}>
        For <code>{address}</code>
      </p>
      {isListed && (
        <RewardClaim
          claim={plan && { ...plan, token, distributor: opened.announcement.distributor }}
          onSettled={onSettled}
        />
      )}
    </>
  );
}

function NotListed({ opened: { active, proposed } }: { readonly opened: OpenedRewardLink }): ReactNode {
  const isPartial = active?.state === "missing" || proposed?.state === "missing";
  return (
    <Note>
      {isPartial ? (
        <p>This address isn't in the list that this page has. It may be in the missing one.</p>
      ) : (
        <p>This address isn't in the list.</p>
      )}
    </Note>
  );
}

function TokenWarning({ token: { kind, symbol } }: { readonly token: RewardToken }): ReactNode {
  if (kind === "known") return undefined;
  if (kind === "lookalike") {
    return (
      <Note tone="bad">
        <p>
          <strong>This token only looks like one of this market's.</strong> It calls itself {symbol}, but has another
          address. It may be worthless.
        </p>
      </Note>
    );
  }

  return (
    <Note tone="warn">
      <p>
        <strong>This market doesn't know this token.</strong> Anyone can call a token {symbol}, so compare its address
        below with the project's own announcement.
      </p>
    </Note>
  );
}

function Payer({ opened, token }: { readonly opened: OpenedRewardLink; readonly token: RewardToken }): ReactNode {
  return (
    <Card title="Who pays">
      <div className="stack">
        <Facts
          rows={[
            ["Contract", <code key="contract">{opened.announcement.distributor}</code>],
            ["Sponsor", <code key="sponsor">{opened.contract.sponsor}</code>],
            [
              "Token",
              <span key="token">
                {token.symbol} <code>{token.address}</code>
              </span>,
            ],
          ]}
        />
        <p>
          Anyone can make a link like this, and the sponsor is only what the contract states. So compare the contract's
          address with the project's own announcement.
        </p>
        <p className="soft">This page never asks you to approve spending, sign a message or send money.</p>
      </div>
    </Card>
  );
}

function Problem({ error, onRetry }: { readonly error: unknown; readonly onRetry: () => void }): ReactNode {
  if (!isQuorateError(error, "REWARD_DISTRIBUTOR_MISSING")) return <ErrorNote error={error} onRetry={onRetry} />;
  return (
    <Note tone="bad">
      <p>
        This link's contract doesn't pay rewards on this market, so you can't claim here. Ask the project for its link.
      </p>
      <ErrorDetails code={error.code} message={error.message} />
    </Note>
  );
}
