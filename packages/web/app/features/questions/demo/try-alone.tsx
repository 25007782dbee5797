import { toJson } from "@quorate/proofs";
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { navigate } from "wouter/use-hash-location";
import type { Demo } from "../../../connection/demo.ts";
import { Button, Card, ErrorNote, Wait } from "../../../ui/index.ts";
import { readAskDraft, writeAskDraft } from "../use-ask-draft.ts";

const EXAMPLE = "100000";

/** Begins a question about the demo person, so that nobody needs a partner to try one. */
export function TryAlone({ demo }: { readonly demo: Demo }): ReactNode {
  const { name, birthDate, documentNumber } = demo.person;
  const beginning = useMutation({
    mutationFn: async () => {
      const card = await (await demo.subject()).card();
      const draft = await readAskDraft();
      await writeAskDraft({
        ...draft,
        providerUrl: "",
        dataset: undefined,
        card: JSON.stringify(toJson(card)),
        topic: "",
        identity: "papers",
        name,
        birthDate,
        documentNumber,
        label: `About ${name}`,
        value: draft.value === "" ? EXAMPLE : draft.value,
      });
      navigate("/ask");
    },
  });
  return (
    <Card title="Try it on your own">
      <div className="stack">
        <p>
          {name} doesn't exist, but this test market has their payroll record. Ask what they earn, then switch sides and
          answer for them. It takes a minute and costs only test money.
        </p>
        <div className="row">
          <Button isDisabled={beginning.isPending} onPress={() => beginning.mutate()}>
            Ask about {name}
          </Button>
          {beginning.isPending ? <Wait>Getting their card</Wait> : undefined}
        </div>
        {beginning.error === null ? undefined : <ErrorNote error={beginning.error} />}
      </div>
    </Card>
  );
}
