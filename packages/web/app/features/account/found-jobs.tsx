import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useRequester, useSession } from "../../connection/index.ts";
import { count } from "../../lib/format.ts";
import { ErrorNote, Note, Wait } from "../../ui/index.ts";

/** Recovers the jobs whose keys derive from the wallet's unlocked secret, and shows how many it found. */
export default function FoundJobs(): ReactNode {
  const { jobs, account } = useSession();
  const requester = useRequester();
  const { data, error, refetch } = useQuery({
    queryKey: ["jobs-found-again", jobs.chainId, jobs.market, account?.address],
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: async ({ signal }) => (await requester.findJobs({ signal })).length,
  });
  if (error) return <ErrorNote error={error} onRetry={() => void refetch()} />;
  if (data === undefined) return <Wait>Looking for your jobs on the chain</Wait>;
  return (
    <Note tone="good">
      <p>
        {data === 0
          ? "This browser has all of your jobs whose keys come from your wallet."
          : `${count(data, "job is", "jobs are")} in this browser now. Open them from the list of jobs.`}
      </p>
    </Note>
  );
}
