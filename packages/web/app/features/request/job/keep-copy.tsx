import { encodeCertificate } from "@quorate/sdk";
import { type ReactNode, useState } from "react";
import type { Hex } from "viem";
import { useRequester } from "../../../connection/index.ts";
import { saveText } from "../../../lib/save.ts";
import { useTask } from "../../../lib/use-task.ts";
import { EvictionNote } from "../../../parts/eviction-note.tsx";
import { Button, ErrorNote, Wait } from "../../../ui/index.ts";
import { NoEvidenceNote } from "./no-evidence-note.tsx";

/** Offers a job's whole certificate, which opens without a key, if that key may be evicted. */
export function KeepCopy({ jobId }: { readonly jobId: Hex }): ReactNode {
  const requester = useRequester();
  const { run, isBusy, error } = useTask();
  const [lacksEvidence, setLacksEvidence] = useState(false);

  const save = async (): Promise<void> => {
    const certificate = await requester.certify(jobId, { shows: "everything" });
    setLacksEvidence(certificate.evidence === undefined);
    saveText(`certificate-${jobId.slice(2, 10)}-with-data.json`, encodeCertificate(certificate));
  };

  return (
    <>
      <EvictionNote>
        <Button isSmall isDisabled={isBusy} onPress={() => void run(save)}>
          Save the certificate, with your data
        </Button>
      </EvictionNote>
      {isBusy ? <Wait>Making the certificate, once the payment is final</Wait> : undefined}
      {lacksEvidence ? <NoEvidenceNote /> : undefined}
      {error === undefined ? undefined : <ErrorNote error={error} />}
    </>
  );
}
