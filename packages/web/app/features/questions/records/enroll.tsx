import { parseEnrollmentCode, type SubjectClient } from "@quorate/sdk/internal/queries";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { emptyIdentity, IdentityFields, isValidIdentity } from "../../../parts/identity-fields.tsx";
import { Button, ErrorNote, TextField, Wait } from "../../../ui/index.ts";

/** Binds the records behind a provider's code to the subject's key. */
export function Enroll({
  subject,
  onEnrolled,
}: {
  readonly subject: SubjectClient;
  readonly onEnrolled: () => void;
}): ReactNode {
  const [code, setCode] = useState("");
  const [papers, setPapers] = useState(emptyIdentity);
  const hasIdentity = Object.values(papers).some((text) => text !== "");
  const isIncomplete = hasIdentity && !isValidIdentity(papers);
  const enrolling = useMutation({
    mutationFn: (isNew: boolean) =>
      subject.enrol(isNew ? { code: parseEnrollmentCode(code), ...(hasIdentity ? { papers } : {}) } : {}),
    onSuccess: onEnrolled,
  });
  return (
    <div className="stack">
      <p>
        The data provider gave you a code when you showed your ID. It links your records to your key. Everything you
        type goes to the data provider, encrypted.
      </p>
      <TextField
        label="Your code"
        value={code}
        onChange={setCode}
        placeholder="XXXX-XXXX-XXXX-XXXX"
        hint="Spaces, dashes and lower case are fine. It works once."
      />
      <IdentityFields papers={papers} onChange={setPapers} />
      <p className="soft small">
        {isIncomplete
          ? "Type the name, birth date and document number exactly as they're written on the ID."
          : "If you showed your ID to get the code, type its details too."}
      </p>
      <div className="row">
        <Button
          kind="primary"
          isDisabled={code.trim().length < 8 || isIncomplete || enrolling.isPending}
          onPress={() => enrolling.mutate(true)}
        >
          Link my records
        </Button>
        <Button kind="quiet" isDisabled={enrolling.isPending} onPress={() => enrolling.mutate(false)}>
          I did this in another browser
        </Button>
        {enrolling.isPending ? <Wait>Waiting for the data provider</Wait> : undefined}
      </div>
      {enrolling.error === null ? undefined : <ErrorNote error={enrolling.error} />}
    </div>
  );
}
