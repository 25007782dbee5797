import type { AuditLogEntry } from "@quorate/domain/internal";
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
    withViews: true,
  });
  const entries = all.filter(({ outcome }) => outcome !== "consented" && outcome !== "viewed");
  const unusedConsents = all.filter(({ outcome }) => outcome === "consented");
  const views = all.filter(({ outcome }) => outcome === "viewed");

  const lines = all.map((entry) => {
    if (entry.outcome === "viewed") {
      const { reference, asker = "-", viewedAt, lastViewedAt, signIn, statement } = entry;
      const repeated = lastViewedAt > viewedAt ? `, last at ${formatTime(lastViewedAt)}` : "";
      const signedIn = `signed in ${describeSignIn(signIn)}${repeated}`;
      const asked = statement === undefined ? [] : [proofs.describeStatement(statement)];
      return [formatTime(viewedAt), reference, asker, "viewed", signedIn, ...asked].join("  ");
    }

    const { reference, asker, outcome, reason, quotedAt, query, consent } = entry;
    const ending = reason === undefined ? outcome : `${outcome} (${reason})`;
    const agreed = consent === undefined ? [] : [describeConsent(consent), proofs.describeStatement(consent.statement)];
    return [formatTime(quotedAt), reference, asker, ending, numberToHex(query, { size: 32 }), ...agreed].join("  ");
  });
  const hint = options.subject === undefined ? "" : " A reference has to match exactly, capitals too.";
  context.output.result(
    { entries, unusedConsents, views },
    lines.length === 0 ? [`The log has no such entry.${hint}`] : lines,
  );
}

function describeConsent({ at, signIn }: Consent): string {
  const when = signIn.method === "own key" ? "" : ` at ${formatTime(at)}`;
  return `agreed${when} ${describeSignIn(signIn)}`;
}

function describeSignIn(signIn: Consent["signIn"]): string {
  if (signIn.method === "own key") return "with their own key";
  return signIn.method === "code" ? "with a code" : `as ${JSON.stringify(signIn.account)} of ${signIn.issuer}`;
}

function formatTime(seconds: number): string {
  return new Date(seconds * 1_000).toISOString();
}
