import { FatalError } from "@quorate/core";
import { useMutation } from "@tanstack/react-query";
import { RotateCcw } from "lucide-react";
import type { ReactNode } from "react";
import type { Hex } from "viem";
import { routes } from "../../../routes.ts";
import { Button, ButtonLink, ErrorNote, Wait } from "../../../ui/index.ts";
import { storeDraft } from "../draft-store.ts";
import { useForm } from "./use-form.ts";

/** Fills in the form as it was for this job, to run it with other data. */
export function RunAgain({
  jobId,
  label = "Run it again with other data",
}: {
  readonly jobId: Hex;
  readonly label?: string;
}): ReactNode {
  const findForm = useForm();
  const again = useMutation({
    mutationFn: async () => {
      const form = await findForm(jobId);
      if (form === undefined) throw new FatalError("FORM_INCOMPLETE", "This job's program can't be opened here.");
      await storeDraft(form);
      location.hash = routes.request;
    },
  });
  return (
    <div className="stack-tight">
      <div className="row">
        <Button isDisabled={again.isPending} onPress={() => again.mutate()}>
          <RotateCcw size={16} aria-hidden />
          {label}
        </Button>
        {again.isPending ? <Wait>Getting your program and data</Wait> : undefined}
      </div>
      {again.error === null ? undefined : (
        <ErrorNote error={again.error}>
          <ButtonLink isSmall href={routes.request}>
            Start a new one
          </ButtonLink>
        </ErrorNote>
      )}
    </div>
  );
}
