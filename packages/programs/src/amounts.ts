/** A result's number or duration as a number, to compare or draw it. `7:30` is 7.5. */
export function toMagnitude(amount: string): number {
  const parts = amount.replace(/^-/, "").split(":");
  const size = parts.reduce((sum, part, place) => sum + Number(part) / 60 ** place, 0);
  return amount.startsWith("-") ? -size : size;
}
