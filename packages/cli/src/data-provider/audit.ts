import type { AuditLogEntry } from "@quorate/domain";
import { numberToHex } from "viem";
import type { Context } from "../framework/context.ts";
import { parseDay } from "../input/units.ts";
import { loadQueries } from "../query/queries.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";

type Consent = NonNullable<AuditLogEntry["consent"]>;

/** `data-provider audit`: one line for each entry. */
export async function audit(
  context: Context,
  options: { readonly subject?: string; readonly since?: string },
): Promise<void> {
  // Midnight in the user's time zone.
  const day = options.since === undefined ? undefined : parseDay(options.since, "--since");
  const since = day === undefined ? undefined : new Date(`${day}T00:00:00`).getTime() / 1_000;

  const [{ auditLog }, { proofs }] = await Promise.all([loadDataProvider(), loadQueries()]);
  const all = await auditLog({
    ...(await getDataAccess(context)),
    reference: options.subject,
    since,
    withUnused: true,
  });
  const entries = all.filter(({ outcome }) => outcome !== "consented");
  const unusedConsents = all.filter(({ outcome }) => outcome === "consented");

  const lines = all.map(({ reference, asker, outcome, reason, quotedAt, query, consent }) => {
    const ending = reason === undefined ? outcome : `${outcome} (${reason})`;
    const agreed = consent === undefined ? [] : [describeSignIn(consent), proofs.describeStatement(consent.statement)];
    return [formatTime(quotedAt), reference, asker, ending, numberToHex(query, { size: 32 }), ...agreed].join("  ");
  });
  const hint = options.subject === undefined ? "" : " A reference has to match exactly, capitals too.";
  context.output.result(
    { entries, unusedConsents },
    lines.length === 0 ? [`The log has no such query.${hint}`] : lines,
  );
}

function describeSignIn({ at, signIn }: Consent): string {
  if (signIn.method === "own key") return "agreed with their own key";

  const how = signIn.method === "code" ? "with a code" : `as ${JSON.stringify(signIn.account)} of ${signIn.issuer}`;
  return `agreed at ${formatTime(at)} ${how}`;
}

function formatTime(seconds: number): string {
  return new Date(seconds * 1_000).toISOString();
}
