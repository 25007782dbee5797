import { isPossibleBirthDate } from "@quorate/core/internal";
import { type IdentityDocument, personOf } from "@quorate/proofs/internal";
import type { ReactNode } from "react";
import { TextField } from "../ui/index.ts";

/** Empty ID details. */
export const emptyIdentity: IdentityDocument = { name: "", birthDate: "", documentNumber: "" };

/** Valid details, to check one field at a time. */
const SAMPLE: IdentityDocument = { name: "x", birthDate: "2000-01-01", documentNumber: "1" };

function findError(papers: IdentityDocument, field: keyof IdentityDocument): string | undefined {
  try {
    personOf({ ...SAMPLE, [field]: papers[field] });
  } catch {
    return "Type this exactly as it's written on the ID.";
  }

  const isImpossible = field === "birthDate" && !isPossibleBirthDate(papers.birthDate, Date.now());
  return isImpossible ? "Check the year. The date can't be in the future or before 1900." : undefined;
}

/** Whether ID details are complete and valid. */
export function isValidIdentity(papers: IdentityDocument): boolean {
  return (["name", "birthDate", "documentNumber"] as const).every((field) => findError(papers, field) === undefined);
}

/** Fields for the details on an ID, each with its error. An empty one only has an error with `isRequired`. */
export function IdentityFields({
  papers,
  onChange,
  isRequired = false,
}: {
  readonly papers: IdentityDocument;
  readonly onChange: (papers: IdentityDocument) => void;
  readonly isRequired?: boolean;
}): ReactNode {
  const bind = (field: keyof IdentityDocument) => ({
    value: papers[field],
    onChange: (text: string) => onChange({ ...papers, [field]: text }),
    error: isRequired || papers[field] !== "" ? findError(papers, field) : undefined,
  });

  return (
    <div className="grid-3">
      <TextField label="Name" {...bind("name")} />
      <TextField label="Birth date" type="date" {...bind("birthDate")} />
      <TextField label="Document number" {...bind("documentNumber")} />
    </div>
  );
}
