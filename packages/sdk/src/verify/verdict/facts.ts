import { type Package, type Request, visibleText } from "@quorate/core/internal";
import { getAddress } from "viem";
import { listOwnVariables } from "../../chain/origins/variables.ts";
import type { IdentifiedProgram } from "../../programs/identify/identify-program.ts";
import type { CertificateWording } from "./wording.ts";

/** One line about the job. `text` can quote the certificate, so show it as text. */
export type CertificateFact<Id extends string = keyof CertificateWording["facts"]> = {
  readonly id: Id;
  readonly label: string;
  readonly text: string;
};

/** Lists what ran, with which inputs, and for whom. */
export function listFacts(
  request: Request,
  pkg: Package | undefined,
  program: IdentifiedProgram,
  wording: CertificateWording,
): readonly CertificateFact[] {
  const { args = [], stdin = "", tasks = [] } = pkg?.manifest ?? {};
  // A ready program's only variables hold the note about its table, which has its own facts.
  const variables = program.kind === "ready" ? [] : listOwnVariables(pkg?.manifest);
  const texts: Readonly<Record<keyof CertificateWording["facts"], string>> = {
    program: describeProgram(program, wording),
    settings: quoteAll("args" in program ? program.args : args),
    environment: quoteAll(variables.map(([name, value]) => `${name}=${value}`)),
    stdin,
    tasks: tasks.length === 0 ? "" : String(tasks.length),
    files: [...(pkg?.files.keys() ?? [])].join(", "),
    requester: getAddress(request.requester),
  };
  return (Object.keys(texts) as (keyof typeof texts)[])
    .filter((id) => texts[id] !== "")
    .map((id) => ({ id, label: wording.facts[id], text: texts[id] }));
}

function describeProgram(program: IdentifiedProgram, { programs, readyProgram }: CertificateWording): string {
  switch (program.kind) {
    case "ready":
      return `${readyProgram(program)}, SHA-256 ${program.sha256}`;
    case "custom":
      return `${programs.custom(program.language, program.file)}, SHA-256 ${program.sha256}`;
    default:
      return programs[program.kind];
  }
}

/** On one line, and quoted so that one value can't pass for two, or for a line of the verdict. */
function quoteAll(values: readonly string[]): string {
  return values.map((value) => (/^[\w=.,:/@+-]+$/.test(value) ? value : visibleText(JSON.stringify(value)))).join(" ");
}
