import type { SubjectCard } from "@quorate/sdk/internal/queries";
import { type ReactNode, useDeferredValue, useEffect, useMemo, useState } from "react";
import { isAddressEqual } from "viem";
import { useParams } from "wouter";
import { navigate } from "wouter/use-hash-location";
import type { DemoPerson } from "../../../src/config.ts";
import { useDomains, useSession } from "../../connection/index.ts";
import { explain } from "../../lib/explain.ts";
import { useAddressQuery } from "../../lib/location.ts";
import { Card, Disclosure, ErrorNote, Page, TextField, Wait } from "../../ui/index.ts";
import { AboutWhom } from "./ask/about-whom.tsx";
import { ChooseProvider } from "./ask/choose-provider.tsx";
import { findLengthError, Prepare } from "./ask/prepare.tsx";
import { type AskDraft, emptyDraft, parseDraft } from "./ask-draft.ts";
import { readCard } from "./card.ts";
import { NoQueryMarket, UnknownProvider } from "./parts.tsx";
import { DayField, StatementForm } from "./statement-form.tsx";
import { type AskDraftState, useAskDraft } from "./use-ask-draft.ts";
import { useDataset } from "./use-dataset.ts";

/** The form for a new question. Its address can name the person, or ask for the demo question. */
export default function AskPage(): ReactNode {
  const { network, isLocal } = useSession();
  const { card } = useParams<{ card?: string }>();
  const [parameters] = useAddressQuery();
  const demo = isLocal && parameters.has("demo") ? network.demo : undefined;
  const { draft, update, discard } = useAskDraft();
  const isLoaded = draft !== undefined;
  useEffect(() => {
    const change = card === undefined ? demo && createDemoDraft(demo) : { card };
    if (!change || !isLoaded) return;
    update(change);
    navigate("/ask", { replace: true });
  }, [card, demo, isLoaded, update]);

  const renderContent = (): ReactNode => {
    if (network.queryMarket === undefined) return <NoQueryMarket />;

    if (draft === undefined || card !== undefined || demo !== undefined)
      return (
        // Changing the address mounts the page again, which would lose a press or a keystroke.
        <Wait>Loading your draft</Wait>
      );

    return <Form draft={draft} update={update} discard={discard} />;
  };

  return (
    <Page width="narrow" title="Ask a question" lead="You get a yes or no, and only if the person agrees.">
      {renderContent()}
    </Page>
  );
}

function createDemoDraft({ providerUrl, name, birthDate, documentNumber }: DemoPerson): AskDraft {
  return { ...emptyDraft, providerUrl, name, birthDate, documentNumber, value: "100000" };
}

function useCard(text: string): { readonly card?: SubjectCard; readonly problem?: string } {
  const { chainId, queryMarket } = useSession().network;
  return useMemo(() => {
    if (text.trim() === "" || queryMarket === undefined) return {};
    try {
      return { card: readCard(text, { chainId, market: queryMarket }) };
    } catch (error) {
      return explain(error).code === "SUBJECT_CARD_OTHER_MARKET"
        ? { problem: "This link is for another network. Choose that network in Settings." }
        : { problem: "This isn't a link from My records, or a part is missing. Ask them to send it again." };
    }
  }, [text, chainId, queryMarket]);
}

function Form({ draft, update, discard }: AskDraftState & { readonly draft: AskDraft }): ReactNode {
  const domains = useDomains();
  const { card, problem } = useCard(draft.card);
  // A card decides who is asked.
  const known = card
    ? domains.find(({ info }) => info !== undefined && isAddressEqual(info.provider, card.provider))
    : domains.find(({ url }) => draft.providerUrl === "" || url === draft.providerUrl);
  const providerUrl = known?.url ?? (card ?? draft).providerUrl;
  const listed = known?.info?.datasets ?? [];
  const datasetId = (card ?? draft).dataset ?? (listed.length > 1 ? listed[0]?.dataset : undefined);
  const dataset = useDataset(providerUrl, datasetId);
  const provider = (card ?? dataset.data)?.provider;
  // Encoding a scorecard takes a while, so typing is shown first.
  const shown = useDeferredValue(draft);
  const drafted = useMemo(() => dataset.data && parseDraft(shown, dataset.data.definition), [shown, dataset.data]);
  // Empty fields are only errors once the button has been pressed.
  const [isAsked, setAsked] = useState(false);
  const errors = { ...drafted?.errors, ...(isAsked && drafted?.missing) };
  return (
    <>
      <Card isPlain title="Who is it about?">
        <div className="stack">
          <AboutWhom
            draft={draft}
            update={update}
            card={card}
            problem={problem}
            identifier={dataset.data?.identifier}
            isRequired={isAsked}
          />
          <TextField
            label="Title, only for you"
            hint="Optional. It's cleared if you change who it's about."
            error={findLengthError(draft.title)}
            value={draft.title}
            onChange={(title) => update({ title })}
          />
        </div>
      </Card>
      {provider && <UnknownProvider providerUrl={providerUrl} provider={provider} />}
      <Card isPlain title="What do you want to know?">
        <div className="stack">
          {card === undefined && <ChooseProvider providerUrl={providerUrl} dataset={datasetId} update={update} />}
          {dataset.isLoading ? <Wait>Asking the data provider what it can answer</Wait> : undefined}
          {dataset.error && <ErrorNote error={dataset.error} onRetry={() => void dataset.refetch()} />}
          {dataset.data && (
            <StatementForm draft={draft} update={update} errors={errors} definition={dataset.data.definition} />
          )}
          <TextField
            label="Your name"
            hint="Optional. They see it when they decide."
            error={findLengthError(draft.askerName)}
            value={draft.askerName}
            onChange={(askerName) => update({ askerName })}
          />
          <Disclosure title="More options" isOpenAtFirst={draft.day !== ""}>
            <div className="grid-3">
              <DayField
                draft={draft}
                update={update}
                errors={errors}
                history={dataset.data?.definition.history === true}
              />
            </div>
          </Disclosure>
        </div>
      </Card>
      <Prepare
        draft={draft}
        discard={discard}
        providerUrl={providerUrl}
        card={card}
        dataset={dataset.data}
        drafted={drafted}
        isLoading={dataset.isLoading}
        isTyping={shown !== draft}
        isAsked={isAsked}
        setAsked={setAsked}
      />
    </>
  );
}
