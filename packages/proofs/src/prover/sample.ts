import { type AttributeDefinition, encodeValue } from "@quorate/receipt-check/internal/questions";
import { buildInputs } from "../inputs.ts";
import { consentMessage, type Question, queryOfQuestion } from "../query.ts";
import { leafOf, type RecordData } from "../record.ts";
import { subjectFromSecret, subjectIdOf } from "../subject.ts";
import { createTree } from "../tree.ts";
import type { Proof, Prover } from "./prover.ts";

/**
 * Proves an answer about a fictional person, to check that a prover works before a bond depends on it.
 *
 * @throws As {@link Prover.prove}.
 */
export function proveSample(prover: Pick<Prover, "prove">, signal?: AbortSignal): Promise<Proof> {
  const [nobody, person, now] = ["0x0000000000000000000000000000000000000001", 1n, 1_728_000_000] as const;
  const subject = subjectFromSecret(new Uint8Array(32).fill(1), nobody);
  const { publicKey: subjectKey, nk } = subject;
  const attribute: AttributeDefinition = { name: "age", unit: "", scale: 0, signed: false, description: "Age" };
  const terms = { validFrom: now - 86_400, validUntil: now + 86_400, budget: 1 };
  const record: RecordData = { kind: "attribute", attribute, value: encodeValue("30", attribute), ...terms };
  const question: Question = {
    chainId: 1,
    market: nobody,
    provider: nobody,
    asker: nobody,
    verifier: nobody,
    nonce: 1n,
    subjectKey,
    subjectNonce: 1n,
    person,
    k: 1n << 247n,
    statement: { kind: "attribute", attribute, asOf: now, relation: "at-least", value: "18" },
  };
  const leaf = leafOf(record, { subjectId: subjectIdOf(subjectKey, person), nk });
  const tree = createTree();
  const path = tree.path(tree.insert(leaf));
  const query = queryOfQuestion(question);
  const consent = { query, leaf, notAfter: now + 60, signature: subject.sign(consentMessage(query, leaf)) };
  const known = { question, record, subjectKey, person, nk, consent, path, root: tree.root, i: 0, now };
  const { circuit, inputs, signals } = buildInputs(known);
  return prover.prove(circuit, inputs, { signal, signals });
}
