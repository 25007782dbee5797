import { type IdentityDocument, personOf } from "@quorate/proofs/internal";
import type { ReactNode } from "react";
import { TextField } from "../ui/index.ts";

/** Empty ID details. */
export const emptyIdentity: IdentityDocument = { name: "", birthDate: "", documentNumber: "" };

/** Says what to do if ID details are incomplete or invalid. */
export function findIdentityProblem(papers: IdentityDocument): string | undefined {
  try {
    personOf(papers);
    return;
  } catch {
    return "Type the name, birth date and document number exactly as they're written on the ID.";
  }
}

/** Fields for the details on an ID. */
export function IdentityFields({
  papers,
  onChange,
}: {
  readonly papers: IdentityDocument;
  readonly onChange: (papers: IdentityDocument) => void;
}): ReactNode {
  return (
    <div className="grid-3">
      <TextField label="Name" value={papers.name} onChange={(name) => onChange({ ...papers, name })} />
      <TextField
        label="Birth date"
        type="date"
        value={papers.birthDate}
        onChange={(birthDate) => onChange({ ...papers, birthDate })}
      />
      <TextField
        label="Document number"
        value={papers.documentNumber}
        onChange={(documentNumber) => onChange({ ...papers, documentNumber })}
      />
    </div>
  );
}
