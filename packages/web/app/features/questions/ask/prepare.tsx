import { personOf } from "@quorate/proofs";
import {
  type FetchedDataset,
  MAX_QUERY_LABEL,
  offerFor,
  type QueryClient,
  requestConsent,
  type SubjectCard,
} from "@quorate/sdk/queries";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useEffect, useState } from "react";
import { type Address, isAddressEqual } from "viem";
import { navigate } from "wouter/use-hash-location";
import { useQueryClient } from "../../../connection/asker.ts";
import { Amount, useSession } from "../../../connection/index.ts";
import { explain } from "../../../lib/explain.ts";
import { formatDuration } from "../../../lib/format.ts";
import { Term } from "../../../parts/term.tsx";
import { routes } from "../../../routes.ts";
import { Button, ButtonLink, ErrorNote, Facts, Note, TextField, Wait } from "../../../ui/index.ts";
import type { AskDraft, DraftedStatement } from "../ask-draft.ts";
import { NeedsWallet, useCanSign } from "../parts.tsx";
import styles from "../questions.module.css";
import { draftedOf } from "./drafted-of.ts";

/** What is missing before a question can be prepared, in words. */
function missingOf(
  draft: AskDraft,
  card: SubjectCard | undefined,
  dataset: FetchedDataset | undefined,
  drafted: DraftedStatement | undefined,
): string | undefined {
  if (dataset === undefined || drafted === undefined) return "Choose a data provider that's online.";
  if (drafted.statement === undefined) return drafted.problem;
  if (card === undefined) return "Add the card of the person you're asking about.";
  if (!isAddressEqual(card.provider, dataset.provider) || card.dataset !== dataset.dataset) {
    return "Their records are at another data provider. Choose that one.";
  }
  if (draft.askerName.length > MAX_QUERY_LABEL || draft.label.length > MAX_QUERY_LABEL) {
    return `Shorten the name to ${MAX_QUERY_LABEL} characters.`;
  }
  if (draft.identity !== "papers") return;
  try {
    personOf(draft);
    return;
  } catch (error) {
    return explain(error).message;
  }
}

/** What it costs, and the button that prepares the question. */
export function Prepare({
  draft,
  update,
  discard,
  providerUrl,
  card,
  dataset,
  drafted,
  isLoading,
  isTyping,
}: {
  readonly draft: AskDraft;
  readonly update: (change: Partial<AskDraft>) => void;
  readonly discard: () => Promise<void>;
  readonly providerUrl: string;
  readonly card: SubjectCard | undefined;
  readonly dataset: FetchedDataset | undefined;
  readonly drafted: DraftedStatement | undefined;
  /** The data provider hasn't sent `dataset` yet. */
  readonly isLoading: boolean;
  /** `drafted` hasn't caught up with `draft` yet. */
  readonly isTyping: boolean;
}): ReactNode {
  const { account } = useSession();
  const client = useQueryClient();
  const canSign = useCanSign();
  const [isAsked, setAsked] = useState(false);
  const missing = missingOf(draft, card, dataset, drafted);
  const circuit = drafted?.statement?.kind === "scorecard" ? "scorecard" : "sealed-answer";
  const offer = dataset === undefined ? undefined : offerFor(dataset, circuit);
  const preparing = useMutation({
    mutationFn: async () => {
      if (card === undefined || dataset === undefined) return;
      const statement = draftedOf(draft, dataset)?.statement;
      if (statement === undefined) return;
      const identity =
        draft.identity === "papers"
          ? { papers: { name: draft.name, birthDate: draft.birthDate, documentNumber: draft.documentNumber } }
          : draft.identity === "same"
            ? { person: BigInt(draft.person) }
            : {};
      const { queryId } = await requestConsent(client as QueryClient, {
        providerUrl,
        dataset,
        statement,
        card,
        token: offer?.token,
        maxPrice: offer?.price ?? null,
        ...identity,
        ...(draft.askerName.trim() === "" ? {} : { askerName: draft.askerName.trim() }),
        ...(draft.label.trim() === "" ? {} : { label: draft.label.trim() }),
      });
      await discard();
      navigate(`/questions/${queryId}`);
    },
  });
  // A press waits until it's known whether anything is missing.
  const [isPressed, setPressed] = useState(false);
  const { mutate } = preparing;
  useEffect(() => {
    if (!isPressed || isLoading || isTyping) return;
    setPressed(false);
    setAsked(missing !== undefined);
    if (missing === undefined) mutate();
  }, [isPressed, isLoading, isTyping, missing, mutate]);
  // Typing takes a waiting press back, or it would submit a half-typed field.
  useEffect(() => {
    if (!isPressed) return;
    const cancel = (): void => setPressed(false);
    document.addEventListener("input", cancel, { capture: true });
    return () => document.removeEventListener("input", cancel, { capture: true });
  }, [isPressed]);
  const isBusy = isPressed || preparing.isPending;
  return (
    <div className="stack-wide">
      <div className="grid-2">
        <TextField
          label="What you call yourself"
          hint="Optional. They see it, with a note that nobody has checked it."
          value={draft.askerName}
          onChange={(askerName) => update({ askerName })}
        />
        <TextField
          label="Your name for this question"
          hint="Optional. Only you see it."
          value={draft.label}
          onChange={(label) => update({ label })}
        />
      </div>
      {drafted?.statement === undefined ? undefined : (
        <p className={styles.sentence}>Is it true that {drafted.words}?</p>
      )}
      {offer === undefined ? undefined : (
        <Facts
          rows={[
            ["Price", <Amount key="p" value={offer.price} token={offer.token as Address} />],
            [
              "If no answer comes",
              <span key="b">
                you get your money back, and the data provider loses its <Term of="bond">bond</Term> of{" "}
                <Amount value={offer.bond} token={offer.token as Address} />
              </span>,
            ],
            ["Time to answer", `${formatDuration(offer.window)} after you pay`],
          ]}
        />
      )}
      <NeedsWallet>Connect a wallet to continue. You don't pay yet.</NeedsWallet>
      {account === undefined ? undefined : (
        <>
          <div className="row">
            <Button kind="primary" isDisabled={!canSign || isBusy} onPress={() => setPressed(true)}>
              Create the request
            </Button>
            <Button kind="quiet" isDisabled={isBusy} onPress={() => void discard()}>
              Clear the form
            </Button>
            {isPressed && isLoading ? <Wait>Waiting for the data provider</Wait> : undefined}
            {preparing.isPending ? <Wait>Checking the data provider against the chain</Wait> : undefined}
          </div>
          {isAsked && !isLoading && missing !== undefined ? (
            <Note tone="warn">
              <p>{missing}</p>
            </Note>
          ) : (
            <p className="soft small">You get a link to send them. You don't pay yet.</p>
          )}
        </>
      )}
      {preparing.error === null ? undefined : (
        <ErrorNote error={preparing.error}>
          <ButtonLink isSmall href={routes.questions}>
            All questions
          </ButtonLink>
        </ErrorNote>
      )}
    </div>
  );
}
