import { getChainTimeouts } from "@quorate/chain";
import { FatalError, type Package } from "@quorate/core";
import type { Reward } from "@quorate/programs";
import { previewRewardClaim, type RewardClaimPreview } from "@quorate/sdk";
import { getToken } from "@quorate/sdk/actions";
import { awaitVisible } from "@quorate/sdk/internal";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { type Address, isAddress, isAddressEqual, parseAbi, parseEventLogs } from "viem";
import { useSession } from "../connection/index.ts";
import { formatAmount, formatNumber } from "../lib/format.ts";
import { saveText } from "../lib/save.ts";
import { Button, Card, ErrorNote, Note, TextField, Wait } from "../ui/index.ts";

const distributorAbi = parseAbi([
  "function claim(address account, uint256 amount, bytes32[] proof)",
  "event Claimed(address indexed account, uint256 amount)",
]);

/** Looks up an account in a reward list, and claims its amount. */
export default function RewardCard({
  shown,
  isForHolders,
}: {
  readonly shown: Package;
  readonly isForHolders: boolean;
}): ReactNode {
  const { account } = useSession();
  const [typed, setTyped] = useState<string>();
  const address = (typed ?? account?.address ?? "").trim();
  const { program, args } = shown.manifest;
  const finding = useMutation({
    mutationFn: async () => {
      const { getHolderReward, rewardOf, settingsOf } = await import("@quorate/programs");
      const previous = settingsOf(args).previous?.trim();
      const [, list] = [...shown.files].find(([name]) => name !== program && name !== previous) ?? [];
      return (isForHolders ? getHolderReward : rewardOf)(new TextDecoder().decode(list), address, args);
    },
  });
  const decimals = Number(args.find((arg) => arg.startsWith("decimals="))?.slice(9) ?? 0);

  const renderFinding = (): ReactNode => {
    if (finding.data === undefined) return undefined;
    if (finding.data.amount === 0n)
      return (
        <Note>
          <p>This address isn't in the list.</p>
        </Note>
      );

    return (
      <>
        <p>
          <strong className="numeric">{formatNumber(finding.data.amount, decimals)}</strong> in all, since the first
          list. What you claimed before is taken off.
        </p>
        <Claim reward={finding.data} />
      </>
    );
  };

  return (
    <Card title="What you earned">
      <div className="stack">
        <TextField
          label="Your address"
          value={typed ?? account?.address ?? ""}
          onChange={(next) => {
            setTyped(next);
            finding.reset();
          }}
        />
        <div className="row">
          <Button
            isDisabled={!isAddress(address, { strict: false }) || finding.isPending}
            onPress={() => finding.mutate()}
          >
            Look in the list
          </Button>
          {finding.isPending ? <Wait>Looking in the list</Wait> : undefined}
        </div>
        {finding.error === null ? undefined : <ErrorNote error={finding.error} />}
        {renderFinding()}
      </div>
    </Card>
  );
}

/** Anyone can send the claim. The money goes to the account that earned it. */
function Claim({ reward }: { readonly reward: Reward }): ReactNode {
  const { account, jobs, publicClient } = useSession();
  const [contract, setContract] = useState("");
  const { amount, proof } = reward;
  const distributor = contract.trim() as Address;
  const preview = useQuery({
    queryKey: ["reward-claim", jobs.chainId, distributor, reward.root, reward.account],
    enabled: isAddress(distributor, { strict: false }),
    retry: false,
    staleTime: 0,
    queryFn: async () => {
      const claim = await previewRewardClaim(jobs, { distributor, reward });
      // The list may count in base units, or with other decimals than the token has.
      const { symbol, decimals } = await getToken(jobs, { token: claim.token });
      return { claim, format: (value: bigint): string => formatAmount(value, { symbol, decimals }) };
    },
  });
  const claiming = useMutation({
    mutationFn: async () => {
      const { wallet } = jobs;
      if (wallet === undefined || account === undefined) return undefined;
      const call = {
        address: distributor,
        abi: distributorAbi,
        functionName: "claim",
        args: [reward.account, amount, proof],
        account: account.address,
      } as const;
      // Says why it would fail before anything is signed.
      await publicClient.simulateContract(call);
      const hash = await wallet.writeContract({ ...call, chain: null });
      const timeout = getChainTimeouts(jobs.chainId).receiptMs;
      const receipt = await publicClient.waitForTransactionReceipt({ hash, timeout });
      const { logs } = await awaitVisible(jobs, receipt);
      // Another claim may have come first, so only the event says what was paid.
      const event = parseEventLogs({ abi: distributorAbi, logs }).find(
        ({ address, args }) => isAddressEqual(address, distributor) && isAddressEqual(args.account, reward.account),
      );
      if (event === undefined) throw new FatalError("TRANSACTION_REVERTED", "The contract refused the claim.");
      return event.args.amount;
    },
    onSettled: () => preview.refetch(),
  });
  const isReady = jobs.wallet !== undefined && preview.isSuccess && preview.data.claim.status === "payable";
  return (
    <>
      <TextField
        label="Contract that pays"
        hint="Take its address from the project itself, not from whoever sent you this link."
        value={contract}
        onChange={(next) => {
          setContract(next);
          claiming.reset();
        }}
      />
      {claiming.data === undefined || preview.data === undefined ? undefined : (
        <Note tone="good">
          <p>
            The contract paid {preview.data.format(claiming.data)} to {reward.account}.
          </p>
        </Note>
      )}
      {preview.isLoading ? <Wait>Asking the contract</Wait> : undefined}
      {preview.error === null ? undefined : <ErrorNote error={preview.error} onRetry={() => void preview.refetch()} />}
      {preview.isSuccess ? <ClaimStatus {...preview.data} /> : undefined}
      <div className="row">
        <Button kind="primary" isDisabled={!isReady || claiming.isPending} onPress={() => claiming.mutate()}>
          Claim
        </Button>
        <Button
          onPress={() => saveText("claim.json", `${JSON.stringify({ ...reward, amount: String(amount) }, null, 2)}\n`)}
        >
          Download amount and proof
        </Button>
        {claiming.isPending ? <Wait>Waiting for your wallet, then for the chain</Wait> : undefined}
      </div>
      {jobs.wallet === undefined ? <p className="soft">Connect a wallet to claim.</p> : undefined}
      {claiming.error === null ? undefined : <ErrorNote error={claiming.error} />}
    </>
  );
}

/** What the contract would pay right now, or why it wouldn't. */
function ClaimStatus({
  claim,
  format,
}: {
  readonly claim: RewardClaimPreview;
  readonly format: (amount: bigint) => string;
}): ReactNode {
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
      return <p>Nothing is left to claim. This address has received {format(claim.claimed)}.</p>;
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
