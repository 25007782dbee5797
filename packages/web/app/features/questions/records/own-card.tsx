import { toJson } from "@quorate/proofs/internal";
import type { SubjectClient } from "@quorate/sdk/queries";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useSession } from "../../../connection/index.ts";
import { downloadJson, toDenseLinkPart } from "../../../lib/share.ts";
import { SharedLink } from "../../../parts/shared-link.tsx";
import { routes } from "../../../routes.ts";
import { Button, Card, ErrorNote, Wait } from "../../../ui/index.ts";

/** The card to hand to whoever may ask. */
export function OwnCard({ subject }: { readonly subject: SubjectClient }): ReactNode {
  const { networkKey } = useSession();
  const query = useQuery({
    queryKey: ["card", networkKey, subject.publicKey[0].toString()],
    queryFn: () => subject.card(),
    staleTime: Number.POSITIVE_INFINITY,
  });
  const json = query.data === undefined ? undefined : toJson(query.data);

  const renderLink = (): ReactNode => {
    if (json !== undefined)
      return (
        <SharedLink
          fragment={routes.askAbout(toDenseLinkPart(json))}
          label="Link for asking about you"
          copyLabel="Copy the link"
          codeLabel="QR code of your link"
        >
          <Button onPress={() => downloadJson("card.json", json)}>Download as a file</Button>
        </SharedLink>
      );
    if (query.error === null) return <Wait>Making the link</Wait>;

    return undefined;
  };

  return (
    <Card isPlain title="Your link">
      <div className="stack">
        <p>
          Give this to anyone who may ask about you. It only says where your records are. You still decide on every
          question.
        </p>
        {query.error === null ? undefined : <ErrorNote error={query.error} onRetry={() => void query.refetch()} />}
        {renderLink()}
      </div>
    </Card>
  );
}
