import type { Package } from "@quorate/core";
import type { Reward } from "@quorate/programs";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { formatUnits, isAddress, parseAbi } from "viem";
import { useSession } from "../connection/index.ts";
import { saveText } from "../lib/save.ts";
import { Button, Card, ErrorNote, Note, TextField, Wait } from "../ui/index.ts";

const distributorAbi = parseAbi(["function claim(address account, uint256 amount, bytes32[] proof)"]);

/** For whoever a list of rewards names: the amount, its proof, and the claim. */
export default function RewardCard({ shown }: { readonly shown: Package }): ReactNode {
  const { account } = useSession();
  const [typed, setTyped] = useState<string>();
  const address = (typed ?? account?.address ?? "").trim();
  const { program, args } = shown.manifest;
  const finding = useMutation({
    mutationFn: async () => {
      const { rewardOf, settingsOf } = await import("@quorate/programs");
      const previous = settingsOf(args).previous?.trim();
      const [, list] = [...shown.files].find(([name]) => name !== program && name !== previous) ?? [];
      return rewardOf(new TextDecoder().decode(list), address, args);
    },
  });
  const decimals = Number(args.find((arg) => arg.startsWith("decimals="))?.slice(9) ?? 0);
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
        {finding.data === undefined ? undefined : finding.data.amount === 0n ? (
          <Note>
            <p>This address isn't in the list.</p>
          </Note>
        ) : (
          <>
            <p>
              <strong className="numeric">{formatUnits(finding.data.amount, decimals)}</strong> in all, since the first
              list. What you claimed before is taken off.
            </p>
            <Claim reward={finding.data} />
          </>
        )}
      </div>
    </Card>
  );
}

/** Anybody may claim for anybody: the money goes to who earned it. */
function Claim({ reward }: { readonly reward: Reward }): ReactNode {
  const { account, jobs, publicClient } = useSession();
  const [contract, setContract] = useState("");
  const { amount, proof } = reward;
  const claiming = useMutation({
    mutationFn: async () => {
      const { wallet } = jobs;
      if (wallet === undefined || account === undefined) return;
      const call = {
        address: contract.trim() as `0x${string}`,
        abi: distributorAbi,
        functionName: "claim",
        args: [reward.account, amount, proof],
        account: account.address,
      } as const;
      // Says why it would fail before anything is signed.
      await publicClient.simulateContract(call);
      const hash = await wallet.writeContract({ ...call, chain: null });
      const { status } = await publicClient.waitForTransactionReceipt({ hash });
      if (status !== "success") throw new Error("The contract refused the claim.");
    },
  });
  const isReady = jobs.wallet !== undefined && isAddress(contract.trim(), { strict: false });
  return (
    <>
      <TextField
        label="Contract that pays"
        hint="Take its address from the project itself, not from whoever sent you this link."
        value={contract}
        onChange={setContract}
      />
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
      {claiming.isSuccess ? (
        <Note tone="good">
          <p>Claimed. The money is on its way to {reward.account}.</p>
        </Note>
      ) : undefined}
    </>
  );
}
