import type { Statement } from "@quorate/proofs/internal";
import {
  type FetchedDataset,
  findOffer,
  MAX_QUERY_LABEL,
  type RequestConsentParameters,
  type SubjectCard,
} from "@quorate/sdk/internal/queries";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useEffect, useState } from "react";
import { type Hex, isAddressEqual } from "viem";
import { navigate } from "wouter/use-hash-location";
import { count } from "../../../lib/format.ts";
import { isValidIdentity } from "../../../parts/identity-fields.tsx";
import { Button, Card, ErrorNote, Note, Wait } from "../../../ui/index.ts";
import { type AskDraft, type DraftedStatement, listTopics, parseDraft } from "../ask-draft.ts";
import { useCheckSession } from "../check/hooks.ts";
import type { CheckSession } from "../check/workflow.ts";
import { NeedsWallet, Price, QuestionText, useCanSign } from "../parts.tsx";

/** The error of a name or title that is too long. */
export function findLengthError(text: string): string | undefined {
  return text.length > MAX_QUERY_LABEL ? `Shorten it to ${MAX_QUERY_LABEL} characters.` : undefined;
}

/** What is missing before a question can be prepared, in words. */
function findMissing(
  draft: AskDraft,
  providerUrl: string,
  card: SubjectCard | undefined,
  dataset: FetchedDataset | undefined,
  drafted: DraftedStatement | undefined,
): string | undefined {
  if (card === undefined && draft.card !== "") return "Their link doesn't work here. You can ask without it.";
  if (providerUrl === "") return "This network lists no data provider. Ask whoever runs this site to add one.";
  if (dataset === undefined || drafted === undefined) return "The data provider isn't answering. Try again later.";
  if (listTopics(dataset.definition).length === 0) return "This data provider has nothing to ask about.";
  if (card && (!isAddressEqual(card.provider, dataset.provider) || card.dataset !== dataset.dataset)) {
    return "Their link doesn't match the data provider at its web address. Ask them for a new one.";
  }

  const isPersonValid = draft.identity === "nobody" || isValidIdentity(draft);
  const isTooLong = [draft.askerName, draft.title].some(findLengthError);
  const isValid = drafted.statement !== undefined && isPersonValid && !isTooLong;
  return isValid ? undefined : "Correct the marked fields above.";
}

type Terms = Pick<RequestConsentParameters, "providerUrl" | "token" | "maxPrice" | "askerName"> & {
  readonly dataset: Hex;
  readonly statement: Statement;
};

/** Starts a check, or writes a request to the owner of a card. Returns the ID of its page. */
async function ask(
  session: CheckSession,
  draft: AskDraft,
  card: SubjectCard | undefined,
  terms: Terms,
): Promise<string> {
  if (card === undefined) {
    const { start } = await import("../check/workflow.ts");
    return await start(session, draft, terms);
  }

  const { name, birthDate, documentNumber } = draft;
  const papers = draft.identity === "papers" ? { name, birthDate, documentNumber } : undefined;
  const label = draft.title.trim() || undefined;
  const { requestConsent } = await import("../workflow.ts");
  const { queryId } = await requestConsent(session.client, { ...terms, card, papers, label });
  return queryId;
}

/** What it costs, and the button that prepares the question. */
export function Prepare({
  draft,
  discard,
  providerUrl,
  card,
  dataset,
  drafted,
  isLoading,
  isTyping,
  isAsked,
  setAsked,
}: {
  readonly draft: AskDraft;
  readonly discard: () => Promise<void>;
  readonly providerUrl: string;
  readonly card: SubjectCard | undefined;
  readonly dataset: FetchedDataset | undefined;
  readonly drafted: DraftedStatement | undefined;
  /** The data provider hasn't sent `dataset` yet. */
  readonly isLoading: boolean;
  /** `drafted` hasn't caught up with `draft` yet. */
  readonly isTyping: boolean;
  /** The last press found something missing. */
  readonly isAsked: boolean;
  readonly setAsked: (isAsked: boolean) => void;
}): ReactNode {
  const session = useCheckSession();
  const canSign = useCanSign();
  const missing = findMissing(draft, providerUrl, card, dataset, drafted);
  const circuit = drafted?.statement?.kind === "scorecard" ? "scorecard" : "sealed-answer";
  const offer = dataset === undefined ? undefined : findOffer(dataset, circuit);
  const preparing = useMutation({
    mutationFn: async () => {
      if (dataset === undefined) return;
      // The day may have changed since the draft was last shown.
      const { statement } = parseDraft(draft, dataset.definition);
      if (statement === undefined) return;

      const id = await ask(session, draft, card, {
        providerUrl,
        dataset: dataset.dataset,
        statement,
        token: offer?.token,
        maxPrice: offer?.price ?? null,
        askerName: draft.askerName.trim() || undefined,
      });
      await discard();
      navigate(`/questions/${id}`);
    },
  });
  // A press waits until it's known whether anything is missing.
  const [isPressed, setPressed] = useState(false);
  const [refusedPresses, setRefusedPresses] = useState(0);
  const { mutate } = preparing;
  useEffect(() => {
    if (!isPressed || isLoading || isTyping) return;
    setPressed(false);
    setAsked(missing !== undefined);
    if (missing === undefined) mutate();
    else setRefusedPresses((presses) => presses + 1);
  }, [isPressed, isLoading, isTyping, missing, mutate, setAsked]);
  // The field with the error may be off screen.
  useEffect(() => {
    if (refusedPresses > 0) document.querySelector<HTMLElement>("main [data-invalid] :is(input, button)")?.focus();
  }, [refusedPresses]);
  // Typing takes a waiting press back, or it would submit a half-typed field.
  useEffect(() => {
    if (!isPressed) return;
    const cancel = (): void => setPressed(false);
    document.addEventListener("input", cancel, { capture: true });
    return () => document.removeEventListener("input", cancel, { capture: true });
  }, [isPressed]);
  const needsSignature = card === undefined && dataset?.consentPage?.needsSignature;
  const isBusy = isPressed || preparing.isPending;
  const problem = isAsked && !isLoading && missing;
  return (
    <Card>
      <div className="stack">
        {drafted?.words && <QuestionText>{drafted.words}</QuestionText>}
        {dataset?.maxRecordAgeS !== undefined && (
          <p className="soft small">
            The data provider says it only uses records confirmed within{" "}
            {count(Math.ceil(dataset.maxRecordAgeS / 86_400), "day")}.
          </p>
        )}
        {offer && <Price {...offer} />}
        {problem ? (
          <Note tone="warn">
            <p>{problem}</p>
          </Note>
        ) : (
          <p className="soft small">You pay only after they agree.</p>
        )}
        <NeedsWallet>Connect a wallet to continue.</NeedsWallet>
        {canSign ? (
          <div className="row">
            <Button kind="primary" isDisabled={isBusy} onPress={() => setPressed(true)}>
              Ask for consent
            </Button>
            <Button
              kind="quiet"
              isDisabled={isBusy}
              onPress={() => {
                setAsked(false);
                void discard();
              }}
            >
              Clear the form
            </Button>
            {(isPressed && isLoading) || preparing.isPending ? (
              <Wait>{needsSignature ? "Confirm in your wallet" : "Waiting for the data provider"}</Wait>
            ) : undefined}
          </div>
        ) : undefined}
        {preparing.error && <ErrorNote error={preparing.error} />}
      </div>
    </Card>
  );
}
