import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { navigate } from "wouter/use-hash-location";
import { useSession } from "../../../connection/index.ts";
import { formatBirthDate } from "../../../parts/person-words.ts";
import { LinkCode } from "../../../parts/shared-link.tsx";
import { formatStatement } from "../../../parts/statements.ts";
import { CopyTextButton } from "../../../ui/copy-text-button.tsx";
import { Button, Card, ErrorNote, Facts, Note, Stepper } from "../../../ui/index.ts";
import { Deadline, HostWarning, QuestionText } from "../parts.tsx";
import { writeAskDraft } from "../use-ask-draft.ts";
import { questionSteps } from "../words.ts";
import { useCheckSession, useReply } from "./hooks.ts";
import type { OpenCheck } from "./stored.ts";

/** A check until the person agrees: their link, or why it has ended. */
export default function Waiting({ check }: { readonly check: OpenCheck }): ReactNode {
  const { form, statement } = check;
  const session = useCheckSession();
  const { data: status, error, refetch } = useReply(check, { wait: true });
  const hasEnded = status === "declined" || status === "expired";

  const erasing = useMutation({
    async mutationFn(next: "/ask" | "/questions") {
      const { erase } = await import("./workflow.ts");
      if (next === "/ask") await writeAskDraft(form);
      await erase(session, check);
      navigate(next, { replace: true });
    },
  });

  return (
    <>
      <QuestionText>{formatStatement(statement)}</QuestionText>
      {hasEnded ? (
        <Note>
          <p>
            {status === "declined"
              ? "They declined, or the data provider can't answer for these ID details. You haven't paid."
              : "Time ran out, so there's no answer. You haven't paid. You can ask again."}
          </p>
        </Note>
      ) : (
        <>
          <Stepper label="Steps of this question" steps={questionSteps({ stage: "prepared" })} />
          <Invitation {...check} />
        </>
      )}
      {error && <ErrorNote error={error} onRetry={() => void refetch()} />}
      <Facts
        rows={[
          ["Name", form.name],
          ["Birth date", formatBirthDate(form.birthDate)],
          ["Document number", form.documentNumber],
        ]}
      />
      <div className="row">
        <Button isDisabled={erasing.isPending} onPress={() => erasing.mutate("/ask")}>
          {hasEnded ? "Ask again" : "Cancel and edit"}
        </Button>
        <Button kind="quiet" isDisabled={erasing.isPending} onPress={() => erasing.mutate("/questions")}>
          Delete the question
        </Button>
      </div>
      {erasing.error && <ErrorNote error={erasing.error} />}
    </>
  );
}

function Invitation({ started: { url, deadline, warning }, form }: OpenCheck): ReactNode {
  const { isLocal } = useSession();
  return (
    <Card title="Ask for their consent" aside={<Deadline at={deadline} />}>
      <div className="stack">
        <p>Send them this link, or let them scan the code. When they agree, you'll see it here.</p>
        {warning && <HostWarning url={url} />}
        <div className="row">
          <CopyTextButton text={url} label="Copy the link" done="Copied: now send it" />
          <a href={url} target="_blank" rel="noreferrer">
            Link for them
          </a>
        </div>
        {isLocal && (
          <p className="soft small">
            To play their part, open the link, sign in as {form.name}, and return to this tab.
          </p>
        )}
        <LinkCode text={url} label="QR code of the link for them" />
        <p className="soft small">
          They decide at {new URL(url).host}. Anyone with the link can read the question. Come back and pay before time
          runs out.
        </p>
      </div>
    </Card>
  );
}
