import { consentRequestToJson } from "@quorate/proofs";
import type { Asker } from "@quorate/sdk/queries";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { type OwnQuestion, useAsker } from "../../../connection/asker.ts";
import { useSession } from "../../../connection/index.ts";
import { downloadJson, toLinkPart } from "../../../lib/share.ts";
import { useChainTime } from "../../../market/index.ts";
import { SharedLink } from "../../../parts/shared-link.tsx";
import { routes } from "../../../routes.ts";
import { Button, ButtonLink, Card, Countdown, Disclosure, Wait } from "../../../ui/index.ts";
import { ShortLink } from "./short-link.tsx";

/** The request on its way to the person. */
export function HandOver({
  record,
  deadline,
  demo,
}: {
  readonly record: OwnQuestion["record"];
  /** Unix s. */
  readonly deadline: number | undefined;
  /** Name of the demo person, if the question is about them: then nobody else has to answer. */
  readonly demo: string | undefined;
}): ReactNode {
  const { queryId } = record;
  const asker = useAsker();
  const { network } = useSession();
  const now = useChainTime();
  const request = useQuery({
    queryKey: ["consent-request", queryId],
    enabled: asker !== undefined,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: async () => consentRequestToJson(await (asker as Asker).consentRequest(queryId)),
  });
  if (request.data === undefined) return <Wait>Writing the request</Wait>;
  const fragment = routes.consent(toLinkPart(request.data));
  const whole = (
    <SharedLink fragment={fragment} label="Link to the request for consent" copyLabel="Copy the long link">
      <Button onPress={() => downloadJson("request.json", request.data)}>Download as a file</Button>
    </SharedLink>
  );
  const countdown =
    deadline === undefined ? undefined : (
      <span className="soft small">
        <Countdown until={deadline} now={now} over="time's up" />
      </span>
    );
  if (demo !== undefined) {
    return (
      <Card title={`Now answer for ${demo}`} aside={countdown}>
        <div className="stack">
          <p>You'd normally send a link, and they'd decide on their own phone. {demo} doesn't exist, so you decide.</p>
          <div className="row">
            <ButtonLink kind="primary" href={fragment}>
              See what {demo} sees
            </ButtonLink>
          </div>
        </div>
      </Card>
    );
  }
  return (
    <Card title="Ask for their consent" aside={countdown}>
      <div className="stack">
        {network.relays.length === 0 ? (
          whole
        ) : (
          <>
            <ShortLink record={record} />
            <Disclosure title="Send it another way">
              <div className="stack">
                <p className="soft">
                  This link holds the whole question, so it works without relays. They send their consent back to you.
                </p>
                {whole}
              </div>
            </Disclosure>
          </>
        )}
      </div>
    </Card>
  );
}
