import type { FetchedDataset, SubjectCard } from "@quorate/sdk/queries";
import type { ReactNode } from "react";
import { isAddressEqual } from "viem";
import { AddressName } from "../../../connection/index.ts";
import { PapersFields } from "../../../parts/papers-fields.tsx";
import { Button, Choices, Facts, Note } from "../../../ui/index.ts";
import type { AskDraft } from "../ask-draft.ts";
import { TextOrFile } from "../parts.tsx";

/** The card of the person that a question is about, and how the asker knows who they are. */
export function AboutWhom({
  draft,
  update,
  card,
  problem,
  dataset,
}: {
  readonly draft: AskDraft;
  readonly update: (change: Partial<AskDraft>) => void;
  readonly card: SubjectCard | undefined;
  readonly problem: string | undefined;
  readonly dataset: FetchedDataset | undefined;
}): ReactNode {
  const isElsewhere =
    card !== undefined &&
    dataset !== undefined &&
    (!isAddressEqual(card.provider, dataset.provider) || card.dataset !== dataset.dataset);
  return (
    <div className="stack-wide">
      {card === undefined ? (
        <TextOrFile
          label="Their card"
          hint="A link or text they send you from their page My records. It says where their records are, not what's in them."
          dropLabel="Or drop card.json here"
          value={draft.card}
          onChange={(text) => update({ card: text })}
          error={problem}
        />
      ) : (
        <div className="stack">
          <Facts
            rows={[
              ["Their card", "Added"],
              ["Their records are at", <AddressName key="p" address={card.provider} />],
            ]}
          />
          {isElsewhere ? (
            <Note tone="warn">
              <p>Their records are at another data provider than the one you chose above.</p>
              <Button
                isSmall
                onPress={() => update({ providerUrl: "", dataset: card.dataset, topic: "", clauses: [], cutoff: "" })}
              >
                Ask that data provider
              </Button>
            </Note>
          ) : undefined}
          <div className="row">
            <Button isSmall onPress={() => update({ card: "" })}>
              Use another card
            </Button>
          </div>
        </div>
      )}
      <Choices
        label="How do you know who they are?"
        value={draft.identity}
        onChange={(identity) => update({ identity })}
        options={[
          ...(draft.person === ""
            ? []
            : [
                {
                  id: "same" as const,
                  title: "Same person as in your earlier question",
                  note: "This browser kept only a fingerprint of the ID details you typed then.",
                },
              ]),
          {
            id: "papers",
            title: "I've seen their ID",
            note: "You only get an answer if their record has the same ID details. They stay in this browser.",
          },
          {
            id: "nobody",
            title: "I haven't seen an ID",
            note: "Works only for records the data provider keeps without ID details.",
          },
        ]}
      />
      {draft.identity === "papers" ? (
        <PapersFields
          papers={{ name: draft.name, birthDate: draft.birthDate, documentNumber: draft.documentNumber }}
          onChange={update}
        />
      ) : undefined}
    </div>
  );
}
