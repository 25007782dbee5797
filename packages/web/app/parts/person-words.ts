import type { NamedPerson } from "@quorate/sdk/internal/queries";
import { formatDay } from "../lib/format.ts";

/** Such as `1 Jan 1990`. */
export function formatBirthDate(birthDate: string): string {
  return formatDay(Date.parse(birthDate) / 1000);
}

/** Says whom a question is about. */
export function describePerson({ name, birthDate }: NamedPerson): string {
  return `About ${name}, born ${formatBirthDate(birthDate)}`;
}
