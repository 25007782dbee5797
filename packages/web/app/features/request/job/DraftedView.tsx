import { engines } from "@quorate/sandbox";
import type { JobRecord } from "@quorate/sdk";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { hexToBytes } from "viem";
import { navigate } from "wouter/use-hash-location";
import { useRequester, useSession } from "../../../connection/index.ts";
import { jobStore } from "../../../data/stores.ts";
import { routes } from "../../../routes.ts";
import { Connect } from "../../../shell/Connect.tsx";
import { Button, Card, ErrorNote, Note, Wait } from "../../../ui/index.ts";
import { pack } from "../../../workers/pack.ts";
import { buildParts } from "../draft.ts";
import { prepareFiles } from "../table/prepare.ts";
import { findDraft, keepForm } from "../useDraft.ts";

/** Keys are stored, nothing was published. Only a form that an earlier version stored can send such a request again. */
export function DraftedView({ record }: { readonly record: JobRecord }): ReactNode {
  const { account, jobs } = useSession();
  const requester = useRequester();
  const [step, setStep] = useState<"packing" | "publishing">();
  const [failure, setFailure] = useState<unknown>();
  const nonce = record.request.nonce.toString();
  const draft = useQuery({
    queryKey: ["draft-of", nonce],
    gcTime: 0,
    staleTime: 0,
    queryFn: async () => {
      const found = await findDraft(nonce);
      if (found === undefined) return null;
      const built = buildParts(found.draft, await prepareFiles(found), engines);
      return built.problems === undefined ? { parts: built, found } : null;
    },
  });
  const parts = draft.data?.parts;
  const isOwner = account?.address.toLowerCase() === record.request.requester.toLowerCase();

  const publish = async (): Promise<void> => {
    if (parts === undefined) return;
    setFailure(undefined);
    try {
      const via = account?.isContract === true ? "chain" : "relays";
      setStep("packing");
      const prepared = await pack({ ...parts, packageKey: hexToBytes(record.packageKey) });
      setStep("publishing");
      await requester.continueRequest(record.jobId, { prepared, via });
      if (draft.data) {
        await keepForm(record.jobId, draft.data.found);
        await draft.data.found.forget();
      }
    } catch (thrown) {
      setFailure(thrown);
    } finally {
      setStep(undefined);
    }
  };
  const discard = async (): Promise<void> => {
    try {
      await jobStore.delete(record.jobId);
      navigate(routes.request.slice(1));
    } catch (thrown) {
      setFailure(thrown);
    }
  };
  return (
    <Card title="This job didn't reach anybody">
      <div className="stack">
        <p>
          The page was closed too early, or there was no connection. You haven't paid. Send it again, or discard it.
        </p>
        {draft.isPending ? <Wait>Looking for its files</Wait> : undefined}
        {!draft.isPending && parts === undefined ? (
          <Note tone="warn">
            <p>This request can't be sent again. Discard it, and send the form under New job.</p>
          </Note>
        ) : undefined}
        {account !== undefined && !isOwner ? (
          <Note tone="warn">
            <p>Another account made this request. Connect that one to send it.</p>
          </Note>
        ) : undefined}
        {failure === undefined ? undefined : <ErrorNote error={failure} />}
        {step === undefined ? undefined : (
          <Wait>
            {step === "packing"
              ? "Encrypting your program and data"
              : "Sending them, then waiting for your wallet to sign the request"}
          </Wait>
        )}
        <div className="row">
          {parts === undefined ? undefined : account === undefined ? (
            <Connect kind="primary" />
          ) : (
            <Button
              kind="primary"
              isDisabled={step !== undefined || !isOwner || jobs.wallet === undefined}
              onPress={() => void publish()}
            >
              Send it again
            </Button>
          )}
          <Button isDisabled={step !== undefined} onPress={() => void discard()}>
            Discard this job
          </Button>
        </div>
      </div>
    </Card>
  );
}
