import type { SubjectCard } from "@quorate/sdk/internal/queries";
import type { ReactNode } from "react";
import { AddressName } from "../../../connection/index.ts";
import { IdentityFields } from "../../../parts/identity-fields.tsx";
import { translateLabel } from "../../../parts/statements.ts";
import { Button, Note, Select } from "../../../ui/index.ts";
import type { DraftProps } from "../ask-draft.ts";
import { HostWarning } from "../parts.tsx";

type CardProps = DraftProps & { readonly card: SubjectCard | undefined; readonly problem: string | undefined };

const identities = [
  { id: "papers", label: "I've seen their ID", note: "Their record must have the same ID details." },
  { id: "nobody", label: "I haven't seen an ID", note: "Works only for records without ID details." },
] as const;

/** The person's ID details. `identifier` is the kind of number that the data provider holds. */
export function AboutWhom({
  identifier,
  isRequired,
  ...props
}: CardProps & { readonly identifier: string | undefined; readonly isRequired: boolean }): ReactNode {
  const { draft, update } = props;
  const { name, birthDate, documentNumber } = draft;
  return (
    <div className="stack">
      {draft.card === "" ? undefined : <FromCard {...props} />}
      {draft.identity === "papers" && (
        <>
          <IdentityFields papers={{ name, birthDate, documentNumber }} onChange={update} isRequired={isRequired} />
          <p className="soft small">
            {identifier === undefined
              ? "Copy these from an ID that you've seen."
              : `Copy these from an ID that you've seen. This data provider needs their ${translateLabel(identifier)}.`}
          </p>
        </>
      )}
    </div>
  );
}

/** For a form that was opened by the link of someone who has their own key. */
function FromCard({ draft, update, card, problem }: CardProps): ReactNode {
  const dropCard = (): void =>
    update({ card: "", identity: "papers", providerUrl: card?.providerUrl ?? "", dataset: card?.dataset });

  return (
    <>
      {card === undefined ? (
        <Note tone="warn">
          <p>{problem}</p>
        </Note>
      ) : (
        <>
          <p>
            Their records are at <AddressName address={card.provider} />.
          </p>
          <HostWarning url={document.baseURI} />
        </>
      )}
      <div className="row">
        <Button isSmall onPress={dropCard}>
          Ask without their link
        </Button>
      </div>
      <Select
        label="How do you know who they are?"
        hint={identities.find(({ id }) => id === draft.identity)?.note}
        value={draft.identity}
        onChange={(identity) => update({ identity })}
        options={identities}
      />
    </>
  );
}
