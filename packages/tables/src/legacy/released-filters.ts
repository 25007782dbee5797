/** How 0.4.0 compared a filter's values. Its paid runs are found by the rows that this keeps, so never change it. */
export function toReleasedFilterKey(value: string): string {
  return value.trim().normalize("NFC").toLowerCase();
}
