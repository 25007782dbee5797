import type { SubjectCard } from "@quorate/sdk/queries";
import type { ReactNode } from "react";
import { useDemo } from "../../../connection/demo.ts";
import { AddressName } from "../../../connection/index.ts";
import { IdentityFields } from "../../../parts/identity-fields.tsx";
import { Button, Select } from "../../../ui/index.ts";
import type { DraftProps } from "../ask-draft.ts";
import { TextOrFile } from "../parts.tsx";

const identities = [
  { id: "papers", label: "I've seen their ID", note: "Their record must have the same ID details." },
  { id: "nobody", label: "I haven't seen an ID", note: "Works only for records without ID details." },
  { id: "same", label: "Same person as in my earlier question", note: "Uses the ID details you typed then." },
] as const;

/** The person's card, and how the asker knows who they are. */
export function AboutWhom({
  draft,
  update,
  card,
  problem,
}: DraftProps & { readonly card: SubjectCard | undefined; readonly problem: string | undefined }): ReactNode {
  const demo = useDemo();
  const { name, birthDate, documentNumber } = draft;
  return (
    <div className="stack">
      {card === undefined ? (
        <TextOrFile
          label="Their link"
          hint="They find it under My records. It says where their records are, not what's in them."
          value={draft.card}
          onChange={(text) => update({ card: text })}
          error={problem}
        />
      ) : (
        <div className="row-apart">
          <p>
            {demo?.isAbout(card.subjectKey) ? `${demo.person.name} is a made-up person. ` : undefined}
            <span>
              Their records are at <AddressName address={card.provider} />.
            </span>
          </p>
          <Button isSmall onPress={() => update({ card: "", topic: "", clauses: [], cutoff: "" })}>
            Ask about someone else
          </Button>
        </div>
      )}
      <Select
        label="How do you know who they are?"
        hint={identities.find(({ id }) => id === draft.identity)?.note}
        value={draft.identity}
        onChange={(identity) => update({ identity })}
        options={identities.filter(({ id }) => id !== "same" || draft.person !== "")}
      />
      {draft.identity === "papers" ? (
        <IdentityFields papers={{ name, birthDate, documentNumber }} onChange={update} />
      ) : undefined}
    </div>
  );
}
