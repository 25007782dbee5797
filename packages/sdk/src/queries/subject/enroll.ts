import { FatalError, isQuorateError } from "@quorate/core";
import { type IdentityDocument, NOBODY, personLike, personOf, subjectIdOf } from "@quorate/proofs/internal";
import { isSamePerson } from "../asker/is-same-person.ts";
import type { EnrolledSubject, SubjectClient } from "./subject-client.ts";
import { type SubjectContext, unexpected, unknownKey, withPerson } from "./subject-context.ts";

/** See {@link SubjectClient.enrol}. */
export async function enroll(
  { subject, channel, changeState }: SubjectContext,
  { code, papers: document }: Parameters<SubjectClient["enrol"]>[0],
): Promise<EnrolledSubject> {
  const { dataset } = await channel.dataset();
  // An invalid identity document would waste one of the code's attempts.
  const typed = document === undefined ? NOBODY : personOf(document);

  // The request is signed, so it can't have undefined members.
  const request = {
    nk: subject.nk,
    ...(code === undefined ? {} : { code }),
    ...(document === undefined ? {} : { papers: document }),
  };
  const reply = await channel.send("enrol", request).catch((cause: unknown) => {
    if (code === undefined) unknownKey(cause);
    throw isQuorateError(cause, "CANNOT_ANSWER") ? codeRejected(cause) : cause;
  });
  if (reply.kind !== "enrolled") throw unexpected(reply);

  const { person, subjectId } = reply;
  const onFile = person === typed ? document : reply.papers;
  const isSame = document === undefined || (await matchesDocument(document, person, onFile));
  if (!isSame || subjectId !== subjectIdOf(subject.publicKey, person)) {
    throw new FatalError(
      "ENROLMENT_MISMATCH",
      "The data provider has other ID details or another key for you. Ask it to correct them.",
    );
  }

  await changeState((state) => withPerson(state, dataset, person, onFile));
  return { person, subjectId };
}

/** Whether the provider's identity hash stands for the subject's document, which the provider may spell differently. */
async function matchesDocument(
  document: IdentityDocument,
  person: bigint,
  onFile: IdentityDocument | undefined,
): Promise<boolean> {
  if (person === NOBODY || personLike(document, person) === person) return true;
  return onFile !== undefined && personOf(onFile) === person && (await isSamePerson(onFile, document));
}

/** Providers reject a code without a reason, but there are only a few possible ones. */
function codeRejected(cause: unknown): FatalError {
  return new FatalError(
    "CANNOT_ANSWER",
    "The provider doesn't know this code. It may have a typo, or it was used or has expired. " +
      "Check it, or ask the provider for a new one.",
    { cause, docsPath: "use/queries.md#give-consent" },
  );
}
