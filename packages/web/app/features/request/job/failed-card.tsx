import { engines } from "@quorate/sandbox/internal";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { Hex } from "viem";
import { Card, Note, Wait } from "../../../ui/index.ts";
import { run } from "../../../workers/run.ts";
import { buildParts } from "../build-parts.ts";
import { Logs } from "../logs.tsx";
import { prepareFiles } from "../table/prepare.ts";
import { describeCause } from "../try-words.ts";
import { RunAgain } from "./run-again.tsx";
import { useForm } from "./use-form.ts";

/** Providers report only that a program failed, so it runs here again to show its error output. */
export function FailedCard({ jobId }: { readonly jobId: Hex }): ReactNode {
  const findForm = useForm();
  const { data, isPending } = useQuery({
    queryKey: ["why it failed", jobId],
    staleTime: Number.POSITIVE_INFINITY,
    retry: false,
    queryFn: async ({ signal }) => {
      const form = await findForm(jobId);
      if (form === undefined || form.draft.each !== undefined) return null;

      const { draft } = form;
      const files = await prepareFiles(form);
      const built = buildParts(draft, files, engines);
      if (built.problems !== undefined) return null;

      const { loadParts } = await import("../load-parts.ts");
      const ended = await run(await loadParts(built), signal);
      return ended.kind === "failed" ? { logs: ended.diagnostics.trim(), cause: describeCause(ended.cause) } : null;
    },
  });
  return (
    <Card title="The program failed">
      <div className="stack">
        <Note tone="bad">
          <p>
            It couldn't finish, and the providers agree on that. They did the work, so they were paid. {data?.cause}
          </p>
        </Note>
        {isPending ? <Wait>Finding out why</Wait> : undefined}
        {data?.logs ? <Logs text={data.logs} /> : undefined}
        <RunAgain jobId={jobId} label="Edit and run again" />
      </div>
    </Card>
  );
}
