import { Share2 } from "lucide-react";
import { lazy, type ReactNode, Suspense, useState } from "react";
import type { Hex } from "viem";
import type { TaskRun } from "../../../data/task-runs.ts";
import { count } from "../../../lib/format.ts";
import { type MarketJob, useMarket } from "../../../market/index.ts";
import { AgreementCard, describeAgreement, listAgreeing } from "../../../parts/agreement.tsx";
import { JobLink } from "../../../parts/job-table.tsx";
import { Button, type Column, Disclosure, LongTable } from "../../../ui/index.ts";

const ShareDialog = lazy(() => import("../job/share-dialog.tsx"));

/** Heads a finished batch's results: who agreed on them, and a certificate for each of its jobs. */
export function BatchAgreement({ run }: { readonly run: TaskRun }): ReactNode {
  const { model } = useMarket("model");
  const [shared, setShared] = useState<Hex>();

  const ids = Object.values(run.jobs);
  const jobs = ids.flatMap((id) => model.jobs.get(id.toLowerCase() as Hex) ?? []);
  const [first] = jobs;
  if (first === undefined || jobs.length < ids.length || jobs.some(({ facts }) => !facts.settled)) return;

  const describe = (job: MarketJob): string => describeAgreement(listAgreeing(job).length, job.facts.terms.seats);
  const share = ({ facts }: MarketJob, isOnly = false): ReactNode => (
    <Button kind={isOnly ? "primary" : "secondary"} isSmall={!isOnly} onPress={() => setShared(facts.jobId)}>
      <Share2 size={16} aria-hidden />
      Share
    </Button>
  );
  const columns: readonly Column<MarketJob>[] = [
    { title: "Job", cell: ({ facts }) => <JobLink jobId={facts.jobId} /> },
    { title: "Agreement", cell: describe },
    { title: "Certificate", cell: (job) => share(job) },
  ];

  return (
    <AgreementCard
      title={jobs.length === 1 ? describe(first) : `Providers agreed on each of ${count(jobs.length, "job")}`}
      providers={[...new Set(jobs.flatMap(listAgreeing))]}
    >
      {jobs.length === 1 ? (
        <div className="row">{share(first, true)}</div>
      ) : (
        <Disclosure title="Share the results, job by job">
          <LongTable
            label="Certificates"
            columns={columns}
            rows={jobs}
            keyOf={({ facts }) => facts.jobId}
            moreLabel={() => "Show more jobs"}
          />
        </Disclosure>
      )}
      {shared !== undefined && (
        <Suspense>
          <ShareDialog jobId={shared} jobName={run.label} onClose={() => setShared(undefined)} />
        </Suspense>
      )}
    </AgreementCard>
  );
}
