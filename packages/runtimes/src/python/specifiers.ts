const CLAUSE = /^(~=|===?|!=|<=?|>=?)\s*v?(\d+(?:\.\d+)*)(\.\*)?[\w.+-]*$/;

/**
 * Whether a version meets a PEP 440 specifier, such as `>=1.5,<2`. Only release numbers are compared.
 *
 * @returns Undefined if the specifier is malformed.
 */
export function satisfies(version: string, specifier: string): boolean | undefined {
  const clauses = specifier.split(",").map((clause) => clause.trim());
  const results = clauses.filter((clause) => clause !== "").map((clause) => meetsClause(version, clause));
  return results.includes(undefined) ? undefined : !results.includes(false);
}

function meetsClause(version: string, clause: string): boolean | undefined {
  const [, operator, release, wildcard] = CLAUSE.exec(clause) ?? [];
  if (operator === undefined || release === undefined) return undefined;

  const found = version.split(".").map((part) => Number.parseInt(part, 10) || 0);
  const wanted = release.split(".").map(Number);
  const compare = (length: number): number =>
    Array.from({ length }, (_, at) => (found[at] ?? 0) - (wanted[at] ?? 0)).find((step) => step !== 0) ?? 0;
  const order = compare(wildcard === undefined ? Math.max(found.length, wanted.length) : wanted.length);

  if (operator === "~=") return order >= 0 && compare(wanted.length - 1) === 0;
  if (operator === "!=") return order !== 0;
  if (order === 0) return operator.includes("=");
  return operator.startsWith(order > 0 ? ">" : "<");
}
