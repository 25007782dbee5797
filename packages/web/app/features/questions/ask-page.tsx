import type { SubjectCard } from "@quorate/sdk/queries";
import { type ReactNode, useDeferredValue, useEffect, useMemo } from "react";
import { isAddressEqual } from "viem";
import { useParams } from "wouter";
import { navigate } from "wouter/use-hash-location";
import { useDomains, useSession } from "../../connection/index.ts";
import { explain } from "../../lib/explain.ts";
import { Card, ErrorNote, Page, Stepper, Wait } from "../../ui/index.ts";
import { AboutWhom } from "./ask/about-whom.tsx";
import { draftedOf } from "./ask/drafted-of.ts";
import { Prepare } from "./ask/prepare.tsx";
import type { AskDraft } from "./ask-draft.ts";
import { readCard } from "./card.ts";
import { NoQueryMarket } from "./parts.tsx";
import { ProviderChoice } from "./provider-choice.tsx";
import { StatementForm } from "./statement-form.tsx";
import { useAskDraft } from "./use-ask-draft.ts";
import { useDataset } from "./use-dataset.ts";
import { questionSteps } from "./words.ts";

/** A new question: what, about whom, then the request for consent. */
export default function AskPage(): ReactNode {
  const { network } = useSession();
  const { card } = useParams<{ card?: string }>();
  const { draft, update, discard } = useAskDraft();
  const isRead = draft !== undefined;
  useEffect(() => {
    if (card === undefined || !isRead) return;
    // From here on the draft keeps the card: the address may lead back to an empty form.
    update({ card });
    navigate("/ask", { replace: true });
  }, [card, isRead, update]);
  return (
    <Page
      title="Ask a question"
      lead="Write your question and say who it's about. They decide whether you get an answer, and you see the price before you pay."
    >
      {network.queryMarket === undefined ? (
        <NoQueryMarket />
      ) : draft === undefined || card !== undefined ? (
        // Dropping the card from the address mounts the page again, which would lose a press or a keystroke.
        <Wait>Loading your draft</Wait>
      ) : (
        <Form draft={draft} update={update} discard={discard} />
      )}
    </Page>
  );
}

type CardState = { readonly card?: SubjectCard; readonly problem?: string };

function useCard(text: string): CardState {
  const { network } = useSession();
  const { chainId, queryMarket } = network;
  return useMemo(() => {
    if (text.trim() === "" || queryMarket === undefined) return {};
    try {
      return { card: readCard(text, { chainId, market: queryMarket }) };
    } catch (error) {
      return { problem: explain(error).message };
    }
  }, [text, chainId, queryMarket]);
}

function Form({
  draft,
  update,
  discard,
}: {
  readonly draft: AskDraft;
  readonly update: (change: Partial<AskDraft>) => void;
  readonly discard: () => Promise<void>;
}): ReactNode {
  const domains = useDomains();
  const { card, problem: cardProblem } = useCard(draft.card);
  // A card says where its records are; until the asker chooses, that provider is asked, else the first one.
  const ofCard =
    card === undefined
      ? undefined
      : (domains.find(({ info }) => info !== undefined && isAddressEqual(info.provider, card.provider))?.url ??
        card.providerUrl);
  const providerUrl = draft.providerUrl === "" ? (ofCard ?? domains[0]?.url ?? "") : draft.providerUrl;
  const dataset = useDataset(providerUrl, draft.dataset);
  // Putting a scorecard into numbers takes a while: what is being typed shows first.
  const shown = useDeferredValue(draft);
  const drafted = useMemo(
    () => (dataset.data === undefined ? undefined : draftedOf(shown, dataset.data)),
    [shown, dataset.data],
  );
  return (
    <>
      <Stepper label="Steps of a question" steps={questionSteps(undefined)} />
      <Card title="1. What do you want to know?">
        <div className="stack-wide">
          <ProviderChoice
            domains={domains}
            url={providerUrl}
            dataset={draft.dataset}
            onChange={(change) => update({ ...change, topic: "", clauses: [], cutoff: "" })}
          />
          {dataset.isFetching && dataset.data === undefined ? (
            <Wait>Asking the data provider what it can answer</Wait>
          ) : undefined}
          {dataset.error === null ? undefined : (
            <ErrorNote error={dataset.error} onRetry={() => void dataset.refetch()} />
          )}
          {dataset.data === undefined ? undefined : (
            <StatementForm draft={draft} update={update} dataset={dataset.data} drafted={drafted} />
          )}
        </div>
      </Card>
      <Card title="2. Who is it about?">
        <AboutWhom draft={draft} update={update} card={card} problem={cardProblem} dataset={dataset.data} />
      </Card>
      <Card title="3. Ask for their consent">
        <Prepare
          draft={draft}
          update={update}
          discard={discard}
          providerUrl={providerUrl}
          card={card}
          dataset={dataset.data}
          drafted={drafted}
          isLoading={dataset.isLoading}
          isTyping={shown !== draft}
        />
      </Card>
    </>
  );
}
