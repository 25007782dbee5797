import { isQuorateError } from "@quorate/core";
import type { Certificate } from "@quorate/sdk";
import type { CertifyOptions } from "@quorate/sdk/certificates";
import type { Requester } from "@quorate/sdk/steps";
import type { ReactNode } from "react";
import type { Hex } from "viem";
import { Note } from "../../../ui/index.ts";

/** Makes a certificate that lasts, or else one without evidence. Show {@link NoEvidenceNote} with that one. */
export async function certify(requester: Requester, jobId: Hex, options: CertifyOptions): Promise<Certificate> {
  try {
    return await requester.certify(jobId, { ...options, evidence: true });
  } catch (error) {
    if (!isQuorateError(error, "EVIDENCE_UNAVAILABLE") && !isQuorateError(error, "EVIDENCE_UNSUPPORTED")) throw error;
    return await requester.certify(jobId, options);
  }
}

/** Says what a certificate without evidence lacks. */
export function NoEvidenceNote(): ReactNode {
  return (
    <Note tone="warn">
      <p>
        The proof of who agreed couldn't be fetched from the chain. Once this job is old, readers may no longer see its
        providers or its date.
      </p>
    </Note>
  );
}
