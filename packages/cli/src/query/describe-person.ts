import { oneLine } from "@quorate/core/internal";
import type { NamedPerson } from "@quorate/sdk/internal/queries";

/** Such as `Ada Sample, born 1990-05-17`. */
export function describePerson({ name, birthDate }: NamedPerson): string {
  return oneLine(`${name}, born ${birthDate}`);
}
