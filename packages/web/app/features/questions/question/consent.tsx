import { consentRequestToJson } from "@quorate/proofs/internal";
import type { Asker } from "@quorate/sdk/internal/queries";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { type OwnQuestion, useAsker } from "../../../connection/asker.ts";
import { useSession } from "../../../connection/index.ts";
import { writeSetting } from "../../../data/settings.ts";
import { explain } from "../../../lib/explain.ts";
import { downloadJson, toLinkPart } from "../../../lib/share.ts";
import { SharedLink } from "../../../parts/shared-link.tsx";
import { routes } from "../../../routes.ts";
import { Button, Card, Disclosure, ErrorNote, Wait } from "../../../ui/index.ts";
import { consentSetting, readConsentFile } from "../consent-file.ts";
import { Deadline, HostWarning, TextOrFile } from "../parts.tsx";
import { ShortLink, useConsentByRelay } from "./short-link.tsx";

/** Hands the request to the person, and stores the consent that comes back. */
export default function Consent({ record, view }: OwnQuestion): ReactNode {
  const { queryId } = record;
  const asker = useAsker();
  const hasRelays = useSession().network.relays.length > 0;
  useConsentByRelay(record);
  const { data: request, error } = useQuery({
    queryKey: ["consent-request", queryId],
    enabled: asker !== undefined,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: () => (asker as Asker).consentRequest(queryId),
  });
  const [text, setText] = useState("");
  const pasting = useMutation({
    mutationFn: async (pasted: string) => writeSetting(consentSetting(queryId), readConsentFile(pasted, queryId)),
  });
  if (request === undefined) return error ? <ErrorNote error={error} /> : <Wait>Writing the request</Wait>;
  const json = consentRequestToJson(request);
  return (
    <Card title="Ask for their consent" aside={<Deadline at={view.deadline} />}>
      <div className="stack">
        <HostWarning url={document.baseURI} />
        {hasRelays ? <ShortLink record={record} /> : undefined}
        <Disclosure title="Send it another way" isOpenAtFirst={!hasRelays}>
          <div className="stack">
            <p className="soft">This long link holds the whole question. They send you their consent as a text.</p>
            <SharedLink
              fragment={routes.consent(toLinkPart(json))}
              label="Link to the request for consent"
              copyLabel="Copy the long link"
            >
              <Button onPress={() => downloadJson("request.json", json)}>Download as a file</Button>
            </SharedLink>
            <TextOrFile
              label="Their consent"
              hint="You can't read it. It's encrypted for the data provider."
              value={text}
              onChange={(pasted) => {
                setText(pasted);
                pasting.mutate(pasted);
              }}
              error={pasting.error && text !== "" ? explain(pasting.error).message : undefined}
            />
          </div>
        </Disclosure>
      </div>
    </Card>
  );
}
