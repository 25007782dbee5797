import type { Package } from "@quorate/core";
import type { Reward } from "@quorate/programs";
import { previewRewardClaim } from "@quorate/sdk";
import { readRewardToken } from "@quorate/sdk/internal/links";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { type Address, isAddress } from "viem";
import { useSession } from "../connection/index.ts";
import { formatNumber } from "../lib/format.ts";
import { saveText } from "../lib/save.ts";
import { Button, Card, ErrorNote, Note, TextField, Wait } from "../ui/index.ts";
import { RewardClaim } from "./reward-claim.tsx";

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
      const { getHolderReward, getRewardTree, rewardOf, settingsOf } = await import("@quorate/programs/internal");
      const previous = settingsOf(args).previous?.trim();
      const [, list] = [...shown.files].find(([name]) => name !== program && name !== previous) ?? [];
      const reward = await (isForHolders ? getHolderReward : rewardOf)(new TextDecoder().decode(list), address, args);
      return { reward, tree: getRewardTree(args) };
    },
  });
  const decimals = Number(args.find((arg) => arg.startsWith("decimals="))?.slice(9) ?? 0);

  const renderFinding = (): ReactNode => {
    if (finding.data === undefined) return undefined;
    const { reward, tree } = finding.data;
    if (reward.amount === 0n)
      return (
        <Note>
          <p>This address isn't in the list.</p>
        </Note>
      );

    const amount = formatNumber(reward.amount, decimals);

    // Other trees are for other contracts, whose amounts may not be cumulative.
    if (tree !== "standard") {
      return (
        <>
          <p>
            The list gives this address <strong className="numeric">{amount}</strong>. Claim it on the project's own
            site.
          </p>
          <div className="row">
            <ProofDownload reward={reward} />
          </div>
        </>
      );
    }

    return (
      <>
        <p>
          <strong className="numeric">{amount}</strong> in all, since the first list. What you claimed before is taken
          off.
        </p>
        <Claim reward={reward} />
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

function Claim({ reward }: { readonly reward: Reward }): ReactNode {
  const { jobs, network } = useSession();
  const [contract, setContract] = useState("");
  const distributor = contract.trim() as Address;
  const claim = useQuery({
    queryKey: ["reward-claim", jobs.chainId, distributor, reward.root, reward.account],
    enabled: isAddress(distributor, { strict: false }),
    retry: false,
    staleTime: 0,
    queryFn: async () => {
      const preview = await previewRewardClaim(jobs, { distributor, reward });
      // The list may count in base units, or with other decimals than the token has.
      return { distributor, reward, preview, token: await readRewardToken(jobs, preview.token, network.tokens) };
    },
  });

  return (
    <>
      <TextField
        label="Contract that pays"
        hint="Take its address from the project itself, not from whoever sent you this link."
        value={contract}
        onChange={setContract}
      />
      {claim.isLoading ? <Wait>Asking the contract</Wait> : undefined}
      {claim.error === null ? undefined : <ErrorNote error={claim.error} onRetry={() => void claim.refetch()} />}
      <RewardClaim key={distributor} claim={claim.isSuccess ? claim.data : undefined} onSettled={() => claim.refetch()}>
        <ProofDownload reward={reward} />
      </RewardClaim>
    </>
  );
}

function ProofDownload({ reward }: { readonly reward: Reward }): ReactNode {
  const save = (): void =>
    saveText("claim.json", `${JSON.stringify({ ...reward, amount: String(reward.amount) }, null, 2)}\n`);
  return <Button onPress={save}>Download amount and proof</Button>;
}
