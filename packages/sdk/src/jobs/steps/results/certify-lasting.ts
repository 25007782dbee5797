import { isQuorateError } from "@quorate/core";
import type { Hex } from "viem";
import type { Certificate } from "../../../verify/parse/certificate.ts";
import type { CertifyOptions } from "./certify-job.ts";

/** Makes a certificate with evidence, or without if the chain's endpoints can't supply it. */
export async function certifyLasting(
  requester: { certify(jobId: Hex, options: CertifyOptions): Promise<Certificate> },
  jobId: Hex,
  options: CertifyOptions,
): Promise<Certificate> {
  try {
    return await requester.certify(jobId, { ...options, evidence: true });
  } catch (error) {
    if (!isQuorateError(error, "EVIDENCE_UNAVAILABLE") && !isQuorateError(error, "EVIDENCE_UNSUPPORTED")) throw error;
    return await requester.certify(jobId, options);
  }
}
