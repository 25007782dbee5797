import {
  type AttributeStatement,
  encodeStatement,
  parseStatement,
  type Statement,
  toJson,
} from "@quorate/proofs/internal";
import type { QueryRecord } from "@quorate/sdk/internal/queries";
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { navigate } from "wouter/use-hash-location";
import { toTypedNumber } from "../../../lib/parse-number.ts";
import { Button, ErrorNote } from "../../../ui/index.ts";
import { emptyDraft } from "../ask-draft.ts";
import { writeAskDraft } from "../use-ask-draft.ts";

/** Fills in the form with the same question. Its title stays behind, since the next one may be about someone else. */
export function Again({ record }: { readonly record: QueryRecord }): ReactNode {
  const again = useMutation({
    mutationFn: async () => {
      const { chainId, market, provider, providerUrl, dataset, subjectKey, person } = record;
      const card = { version: 1, chainId, market, provider, providerUrl, dataset, subjectKey };
      await writeAskDraft({
        ...emptyDraft,
        ...toDraft(parseStatement(record.statement)),
        providerUrl,
        dataset,
        ...record.about,
        // A check needs ID details.
        ...(person === 0n && { card: JSON.stringify(toJson(card)), identity: "nobody" }),
        askerName: record.askerName ?? "",
      });
      navigate("/ask");
    },
  });
  return (
    <>
      <div className="row">
        <Button isDisabled={again.isPending} onPress={() => again.mutate()}>
          Ask again
        </Button>
        <span className="soft">They have to agree again.</span>
      </div>
      {again.error && <ErrorNote error={again.error} />}
    </>
  );
}

function toDraft(statement: Statement): Partial<typeof emptyDraft> {
  const topic = encodeStatement(statement).nullifierTopic.toString();
  if (statement.kind === "scorecard") {
    return {
      topic,
      clauses: statement.clauses.map(({ coefficients, atLeast, weight }) => ({
        coefficients: Object.fromEntries(
          Object.entries(coefficients).map(([name, factor]) => [name, toTypedNumber(factor)]),
        ),
        atLeast: toTypedNumber(atLeast),
        weight: String(weight),
      })),
      cutoff: String(statement.cutoff),
    };
  }
  const values = statement satisfies AttributeStatement;
  return "low" in values
    ? { topic, relation: values.relation, value: toTypedNumber(values.low), high: toTypedNumber(values.high) }
    : { topic, relation: values.relation, value: toTypedNumber(values.value) };
}
