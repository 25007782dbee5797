import { type ConsentFile, returnWithConsent, sendConsent } from "@quorate/sdk/internal/queries";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useOwnQuestion } from "../../../connection/asker.ts";
import { useSession } from "../../../connection/index.ts";
import { formatMoment } from "../../../lib/format.ts";
import { downloadJson } from "../../../lib/share.ts";
import { routes } from "../../../routes.ts";
import { CopyTextButton } from "../../../ui/copy-text-button.tsx";
import { Button, ButtonLink, Card, ErrorNote, Note, Wait } from "../../../ui/index.ts";

/** The consent, and how it reaches the asker. */
export default function Given({
  file,
  back,
  secret,
}: {
  readonly file: ConsentFile;
  /** The page to return to, if the link names one. */
  readonly back: string | undefined;
  /** The secret of the request's short link, which also carries the consent back. */
  readonly secret: string | undefined;
}): ReactNode {
  const text = JSON.stringify(file);
  const { relays, networkKey } = useSession();
  const { question } = useOwnQuestion(file.query);
  const sent = useQuery({
    queryKey: ["send-consent", networkKey, secret, file.query],
    enabled: secret !== undefined,
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: async ({ signal }) => {
      await sendConsent(secret ?? "", file, { relays, signal });
      return true;
    },
  });
  const backLink = back && (
    <ButtonLink kind="primary" href={returnWithConsent(back, file)}>
      Go back to {new URL(back).host}
    </ButtonLink>
  );
  if ((question !== undefined && back === undefined) || sent.data === true) {
    return (
      <Note tone="good">
        {back === undefined ? <p>They have your consent. You can close this page.</p> : <p>They have your consent.</p>}
        {backLink}
        {question && <a href={routes.question(file.query)}>Back to the question</a>}
      </Note>
    );
  }

  const renderSending = (): ReactNode => {
    if (secret === undefined) return undefined;
    if (sent.error === null) return <Wait>Sending it</Wait>;

    return <ErrorNote error={sent.error} onRetry={() => void sent.refetch()} />;
  };

  return (
    <Card title="You agreed">
      <div className="stack">
        <p className="soft">
          Your consent is for this question only, until {formatMoment(file.notAfter)}. It's encrypted for the data
          provider, so the asker can pass it on but not read it.
        </p>
        {renderSending()}
        <p>{back === undefined ? "Send it to whoever asked you." : "Go back with it, and you're done."}</p>
        <div className="row">
          {backLink}
          <CopyTextButton
            kind={back === undefined ? "primary" : "secondary"}
            text={text}
            label="Copy the consent"
            done="Copied: now send it"
          />
          <Button onPress={() => downloadJson("consent.json", file)}>Download as a file</Button>
        </div>
      </div>
    </Card>
  );
}
