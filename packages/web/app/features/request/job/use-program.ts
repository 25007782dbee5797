import { type IdentifiedProgram, identifyProgram } from "@quorate/sdk/internal/certificates";
import type { JobRecord } from "@quorate/sdk/internal/steps";
import { useQuery } from "@tanstack/react-query";
import { useRequester } from "../../../connection/index.ts";

const hidden: IdentifiedProgram = { kind: "hidden" };

/** Identifies a ready program by the package that the providers got. Undefined while that is being fetched. */
export function useProgram(record: JobRecord | undefined): IdentifiedProgram | undefined {
  const requester = useRequester();
  // Ready programs are JavaScript, so other packages needn't be downloaded.
  const jobId = record?.requirements.engine.name === "quickjs" ? record.jobId : undefined;
  const { data, errorUpdateCount } = useQuery({
    queryKey: ["program", jobId],
    enabled: jobId !== undefined,
    networkMode: "always",
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: async ({ signal }) => jobId && identifyProgram(await requester.fetchPackage(jobId, { signal })),
  });
  return data ?? (jobId === undefined || errorUpdateCount > 0 ? hidden : undefined);
}
