import type { JobRecord } from "@quorate/sdk/internal/steps";
import type { Hex } from "viem";
import { useRequester, useSession } from "../../../connection/index.ts";
import { jobStore } from "../../../data/stores.ts";
import { readRuns, readWork } from "../../../data/task-runs.ts";
import { type Draft, loadJobForm, saveJobForm } from "../draft-store.ts";
import { restoreBatchForm } from "../tasks/form-of-run.ts";

/**
 * Loads a job's stored form, or rebuilds it from the package on the relays. A batch's form comes without its inputs.
 *
 * @returns Throws `PACKAGE_NOT_ON_RELAYS` where it's gone; undefined for a job that no form could make.
 */
export function useForm(): (jobId: Hex) => Promise<Draft | undefined> {
  const requester = useRequester();
  const { networkKey } = useSession();
  return async (jobId) => {
    const kept = await loadJobForm(jobId);
    if (kept !== undefined) return kept;
    const run = (await readRuns(networkKey)).find(({ jobs }) =>
      Object.values(jobs).some((id) => id.toLowerCase() === jobId.toLowerCase()),
    );
    const work = run && (await readWork(run.id));
    if (work !== undefined) return restoreBatchForm(work);
    const [record, pkg, { restoreForm }] = await Promise.all([
      jobStore.get(jobId) as Promise<JobRecord | undefined>,
      requester.fetchPackage(jobId),
      import("../form-of-package.ts"),
    ]);
    const form = restoreForm(pkg, record?.label);
    if (form !== undefined) await saveJobForm(jobId, form);
    return form;
  };
}
