import { type ConnectedAccount, createPayingKey, useSession } from "../../../connection/index.ts";
import { exclusively } from "../../../data/db.ts";
import { newBatches, savePurchase, setConfirmed } from "../../../data/purchases.ts";
import { addRun, readRuns, readWork, type TaskRun, type TaskWork } from "../../../data/task-runs.ts";
import { count } from "../../../lib/format.ts";
import { routes } from "../../../routes.ts";
import type { Order } from "../checkout/order.ts";
import { showPurchase } from "../checkout/use-submission.ts";
import type { Parts } from "../draft.ts";
import { deleteDraft } from "../draft-store.ts";
import type { Quote } from "../terms/quote.ts";
import { unpackProgram } from "../unpack-program.ts";
import { useNeedsPayingAccount } from "./paying.ts";

type Batch = { readonly tasks: Pick<TaskWork, "rows" | "tasks">; readonly perJob: number };
type StartBatch = (owner: ConnectedAccount, parts: Parts, batch: Batch, quote: Quote) => Promise<void>;

/** Stores the batch, and lets this tab pay for it. */
export function useStartBatch({ stored: { draft, files } }: Order): StartBatch {
  const { jobs, networkKey } = useSession();
  const needsPayingAccount = useNeedsPayingAccount();
  return async (owner, parts, { tasks: { rows, tasks }, perJob }, quote) => {
    const id = crypto.randomUUID();
    const { loadParts } = await import("../load-parts.ts");
    const work = { ...(await loadParts(parts)), rows, tasks };
    const inputs = draft.each === "lines" ? (files.each?.[0]?.name ?? "") : count(tasks.length, "file");
    const createPayer = async (): Promise<Pick<TaskRun, "purse" | "isPurseDerivable">> => {
      if (!needsPayingAccount(quote.jobs)) return {};
      const [{ savePayingKey }, { requireBackup }] = await Promise.all([
        import("../../../data/paying-keys.ts"),
        import("../../../data/paying-seeds.ts"),
      ]);

      const taken = (await readRuns(networkKey)).map(({ purse }) => purse);
      const { key, isDerivable } = await createPayingKey(jobs, taken, requireBackup);
      await savePayingKey(owner.address, key);
      return { purse: key, isPurseDerivable: isDerivable };
    };
    const run = {
      id,
      label: draft.label || `${parts.manifest.program}, ${inputs}`,
      createdAt: Date.now(),
      owner: owner.address,
      isPursePrivate: true,
      count: tasks.length,
      perJob,
      wishes: quote.options,
      secondPanel: quote.secondPanel,
      jobs: {},
      requested: [],
      opened: [],
      costs: {},
      again: (await isAgain(draft.again, work)) ? draft.again : undefined,
    };
    // The lock keeps two tabs from taking the same account.
    await exclusively(`purses/${networkKey}`, async () =>
      addRun(networkKey, { ...run, ...(await createPayer()) }, { ...work, form: draft }),
    );
    await deleteDraft();

    newBatches.add(id);
    setConfirmed(id, true);
    await savePurchase(networkKey, { kind: "batch", id });
    showPurchase(routes.tasks(id));
  };
}

/** Whether these are still the inputs that failed: the form may have been filled in with others since. */
async function isAgain(again: TaskRun["again"], { rows, ...pkg }: Omit<TaskWork, "form">): Promise<boolean> {
  const before = again === undefined ? undefined : await readWork(again.id);
  const listColumns = ([row = {}]: TaskWork["rows"]): string => Object.keys(row).join();
  return (
    before !== undefined &&
    unpackProgram(before)?.program.name === unpackProgram(pkg)?.program.name &&
    listColumns(before.rows) === listColumns(rows) &&
    again?.numbers.length === rows.length
  );
}
