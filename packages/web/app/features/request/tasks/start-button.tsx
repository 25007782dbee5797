import type { JobWishes } from "@quorate/sdk";
import { estimateCost } from "@quorate/sdk/jobs";
import { type ReactNode, useState } from "react";
import type { Hex } from "viem";
import { generatePrivateKey } from "viem/accounts";
import { navigate } from "wouter/use-hash-location";
import { Amount, newPurse, useSession, useTrust } from "../../../connection/index.ts";
import { exclusively } from "../../../data/db.ts";
import { addRun, readRuns, readWork, type TaskRun, type TaskWork } from "../../../data/task-runs.ts";
import { count } from "../../../lib/format.ts";
import { routes } from "../../../routes.ts";
import { Connect } from "../../../shell/connect.tsx";
import { Button, ErrorNote } from "../../../ui/index.ts";
import styles from "../request.module.css";
import { deleteDraft, type StoredDraft } from "../use-draft.ts";
import { needsPurse } from "./paying.ts";
import { begin } from "./use-running.ts";

/** Keeps the run, and leads to the page that works on it. */
export function StartButton({
  stored,
  work,
  perJob,
  wishes,
}: {
  readonly stored: StoredDraft;
  readonly work: Omit<TaskWork, "form">;
  readonly perJob: number;
  readonly wishes: JobWishes;
}): ReactNode {
  const { account, jobs, networkKey } = useSession();
  const { policy } = useTrust();
  const [isStarting, setStarting] = useState(false);
  const [failure, setFailure] = useState<unknown>();
  const { draft, files } = stored;
  const length = work.tasks.length;
  const { options, secondPanel, maxTotal } = estimateCost([], { options: wishes, jobs: Math.ceil(length / perJob) });
  const start = async (owner: NonNullable<typeof account>): Promise<void> => {
    setStarting(true);
    setFailure(undefined);
    const id = crypto.randomUUID();
    const inputs = draft.each === "lines" ? (files.each?.[0]?.name ?? "") : count(length, "file");
    const purseFor = async (): Promise<Hex | undefined> => {
      if (!needsPurse(owner, Math.ceil(length / perJob))) return undefined;
      // Several people may sign for a contract: what each of them signs isn't the same.
      if (owner.isContract) return generatePrivateKey();
      return await newPurse(
        jobs,
        (await readRuns(networkKey)).map(({ purse }) => purse),
      );
    };
    try {
      const again = (await isAgain(draft.again, work)) ? draft.again : undefined;
      const run = {
        id,
        label: draft.label || `${work.manifest.program}, ${inputs}`,
        createdAt: Date.now(),
        owner: owner.address,
        count: length,
        perJob,
        wishes: options,
        secondPanel,
        jobs: {},
        requested: [],
        opened: [],
        costs: {},
        again,
      };
      // Keys of money lie here from now on: browsers clear what isn't marked when they run out of room.
      void navigator.storage.persist();
      // Two tabs don't take the same account.
      await exclusively(`purses/${networkKey}`, async () =>
        addRun(networkKey, { ...run, purse: await purseFor() }, { ...work, form: draft }),
      );
      await deleteDraft();
      begin(id);
      navigate(routes.tasks(id).slice(1));
    } catch (thrown) {
      setFailure(thrown);
      setStarting(false);
    }
  };
  const isTrustEnough = policy.accept !== "allow-list" || policy.allow.length >= (wishes.seats ?? 0);
  const isReady = jobs.wallet !== undefined && account?.isContract !== undefined && !account.isOnWrongNetwork;
  return (
    <div className="stack">
      {secondPanel ? (
        <p className="soft">
          A job without a right result goes to other providers. With that, you pay at most{" "}
          <Amount value={maxTotal} token={wishes.token} /> in all.
        </p>
      ) : undefined}
      {failure === undefined ? undefined : <ErrorNote error={failure} />}
      <div className={styles.nav}>
        <span />
        {account === undefined ? (
          <span className="row">
            <span className="soft">To pay, you need a wallet.</span>
            <Connect kind="primary" />
          </span>
        ) : (
          <Button
            kind="primary"
            isDisabled={!isReady || isStarting || !isTrustEnough}
            onPress={() => void start(account)}
          >
            Start {count(length, "run")}
          </Button>
        )}
      </div>
    </div>
  );
}

/** Whether these are still the inputs that failed: the form may have been filled in with others since. */
async function isAgain(again: TaskRun["again"], { manifest, rows }: Omit<TaskWork, "form">): Promise<boolean> {
  const before = again === undefined ? undefined : await readWork(again.id);
  const columnsOf = ([row = {}]: TaskWork["rows"]): string => Object.keys(row).join();
  return (
    before?.manifest.program === manifest.program &&
    columnsOf(before.rows) === columnsOf(rows) &&
    again?.numbers.length === rows.length
  );
}
