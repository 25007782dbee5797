import { isQuorateError } from "@quorate/core";
import type { Reward } from "@quorate/programs";
import type { RewardClaimPreview } from "@quorate/sdk";
import { claimReward, type RewardToken } from "@quorate/sdk/internal/links";
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { type Address, getAddress } from "viem";
import { useSession } from "../connection/index.ts";
import { formatAmount } from "../lib/format.ts";
import { Button, ErrorNote, Note, Wait } from "../ui/index.ts";

/** A claim whose outcome the contract has previewed. */
export type OfferedClaim = {
  readonly distributor: Address;
  readonly token: RewardToken;
  readonly reward: Reward;
  readonly preview: RewardClaimPreview;
  /** Whether the list has to be concluded first. */
  readonly concludes?: boolean;
};

/** What a claim pays, its button and its outcome. Anyone can send it. The money goes to the account that earned it. */
export function RewardClaim({
  claim,
  onSettled,
  children,
}: {
  readonly claim: OfferedClaim | undefined;
  /** Reads the contract again. The button waits for that. */
  readonly onSettled: () => Promise<unknown>;
  /** Additional actions. */
  readonly children?: ReactNode;
}): ReactNode {
  const { jobs } = useSession();
  const claiming = useMutation({
    mutationFn: (offered: OfferedClaim) => claimReward(jobs, { ...offered, token: offered.token.address }),
    onSettled,
  });
  const isPayable = claim?.preview.status === "payable";

  return (
    <>
      {claiming.isSuccess && <Outcome claim={claiming.variables} paid={claiming.data} />}
      {claim !== undefined && <ClaimStatus {...claim} />}
      {isPayable && claim.concludes && (
        <p className="soft">
          Your wallet asks twice: first to make the new list count, then to claim. Each costs only gas.
        </p>
      )}
      <div className="row">
        <Button
          kind="primary"
          isDisabled={!isPayable || jobs.wallet === undefined || claiming.isPending}
          onPress={() => claim && claiming.mutate(claim)}
        >
          Claim
        </Button>
        {children}
        {claiming.isPending && <Wait>Waiting for your wallet, then for the chain</Wait>}
      </div>
      {isPayable && jobs.wallet === undefined && <p className="soft">Connect a wallet to claim.</p>}
      {claiming.error !== null && <ClaimError error={claiming.error} />}
    </>
  );
}

function Outcome({ claim, paid }: { readonly claim: OfferedClaim; readonly paid: bigint }): ReactNode {
  if (paid === 0n) {
    return (
      <Note tone="bad">
        <p>The contract took the claim, but the token reported no payment. Don't trust this contract.</p>
      </Note>
    );
  }

  return (
    <Note tone="good">
      <p style={{ overflowWrap: "anywhere" }}>
        The contract paid {formatAmount(paid, claim.token)} to {getAddress(claim.reward.account)}.
      </p>
    </Note>
  );
}

function ClaimError({ error }: { readonly error: unknown }): ReactNode {
  if (!isQuorateError(error, "REWARD_JOB_REFUSED")) return <ErrorNote error={error} />;
  return (
    <Note tone="warn">
      <p>The proposed list has just changed, so nothing was sent.</p>
    </Note>
  );
}

/** What the contract would pay right now, or why it wouldn't. */
function ClaimStatus({ preview: claim, token }: OfferedClaim): ReactNode {
  const format = (amount: bigint): string => formatAmount(amount, token);
  const shortfall = (
    <Note tone="warn">
      <p>
        This list can't pay the remaining {format(claim.unpaid)}, because others already claimed more than it gives
        them. Ask the project for a list with a higher total.
      </p>
    </Note>
  );
  switch (claim.status) {
    case "payable":
      return (
        <>
          <p>
            A claim pays <strong className="numeric">{format(claim.payable)}</strong> now.
          </p>
          {claim.unpaid === 0n ? undefined : shortfall}
        </>
      );
    case "total-exceeded":
      return shortfall;
    case "claimed":
      return <p>Nothing is left to claim. The contract says that this address has claimed {format(claim.claimed)}.</p>;
    case "proposed":
      return <p>This list doesn't count yet. You can claim once the time for objections is over and it's accepted.</p>;
    case "other-list":
      return <p>This contract doesn't pay by this list. Ask the project for its current one.</p>;
    case "transfer-fails":
      return (
        <Note tone="warn">
          <p>The token refuses this payment, or charges a fee that the contract can't cover. Tell the project.</p>
        </Note>
      );
    default:
      return claim.status satisfies never;
  }
}
