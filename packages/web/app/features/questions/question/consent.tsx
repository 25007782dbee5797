import type { ConsentFile } from "@quorate/sdk/queries";
import { type ReactNode, useState } from "react";
import type { Hex } from "viem";
import type { OwnQuestion } from "../../../connection/asker.ts";
import { useDemo } from "../../../connection/demo.ts";
import { useSetting } from "../../../data/settings.ts";
import { explain } from "../../../lib/explain.ts";
import { Button, Card, Disclosure, ErrorNote, Note, Wait } from "../../../ui/index.ts";
import { consentSetting, readConsentFile } from "../consent-file.ts";
import { TextOrFile } from "../parts.tsx";
import { HandOver } from "./hand-over.tsx";
import { useConsentByRelay } from "./short-link.tsx";
import { useIsAsker } from "./use-is-asker.tsx";
import { useQuoting } from "./use-quoting.ts";

/** Hands the request to the person, and takes the consent that comes back. */
export function Consent({ record, view }: OwnQuestion): ReactNode {
  const { queryId, subjectKey } = record;
  const demo = useDemo();
  const arrived = useSetting<ConsentFile>(consentSetting(queryId));
  useConsentByRelay(record, arrived.isLoaded && arrived.value === undefined);
  const [text, setText] = useState("");
  const pasted = readPasted(text, queryId);
  const consent = pasted.file ?? arrived.value;
  if (!arrived.isLoaded) return;
  return (
    <>
      {consent === undefined ? (
        <HandOver
          record={record}
          deadline={view.deadline}
          demo={demo?.isAbout(subjectKey) === true ? demo.person.name : undefined}
        />
      ) : (
        <Send record={record} consent={consent} />
      )}
      {arrived.value !== undefined ? undefined : (
        <Card>
          <Disclosure title="They sent you a text or a file">
            <TextOrFile
              label="Their consent"
              hint="You can't read it. It's encrypted for the data provider."
              dropLabel="Or drop consent.json here"
              value={text}
              onChange={setText}
              error={pasted.problem}
            />
          </Disclosure>
        </Card>
      )}
    </>
  );
}

/** The question goes to the data provider, which names its price. */
function Send({
  record,
  consent,
}: {
  readonly record: OwnQuestion["record"];
  readonly consent: ConsentFile;
}): ReactNode {
  const { canSign, notice } = useIsAsker(record);
  const quoting = useQuoting(record);
  return (
    <Card title="They agreed">
      <div className="stack">
        <Note tone="good">
          <p>You have their consent. Now get the price from the data provider. You don't pay yet.</p>
        </Note>
        {notice}
        <div className="row">
          <Button
            kind="primary"
            isDisabled={!canSign || quoting.isPending}
            onPress={() => quoting.mutate(consent.consent)}
          >
            Get the price
          </Button>
          {quoting.isPending ? <Wait>Confirm in your wallet, then wait for the price</Wait> : undefined}
        </div>
        {quoting.error === null ? undefined : <ErrorNote error={quoting.error} />}
      </div>
    </Card>
  );
}

function readPasted(text: string, queryId: Hex): { readonly file?: ConsentFile; readonly problem?: string } {
  if (text.trim() === "") return {};
  try {
    return { file: readConsentFile(text, queryId) };
  } catch (error) {
    return { problem: explain(error).message };
  }
}
