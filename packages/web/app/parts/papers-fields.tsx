import type { Papers } from "@quorate/proofs";
import type { ReactNode } from "react";
import { TextField } from "../ui/index.ts";

/** Details of somebody's ID as they are typed. */
export function PapersFields({
  papers,
  onChange,
}: {
  readonly papers: Papers;
  readonly onChange: (papers: Papers) => void;
}): ReactNode {
  return (
    <div className="grid-3">
      <TextField
        label="Name"
        hint="As it's written on the ID."
        value={papers.name}
        onChange={(name) => onChange({ ...papers, name })}
      />
      <TextField
        label="Birth date"
        type="date"
        value={papers.birthDate}
        onChange={(birthDate) => onChange({ ...papers, birthDate })}
      />
      <TextField
        label="Document number"
        hint="Of the passport or identity card."
        value={papers.documentNumber}
        onChange={(documentNumber) => onChange({ ...papers, documentNumber })}
      />
    </div>
  );
}
