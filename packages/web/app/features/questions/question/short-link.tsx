import type { Asker, QueryRecord } from "@quorate/sdk/internal/queries";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect } from "react";
import { useAsker } from "../../../connection/asker.ts";
import { useSession } from "../../../connection/index.ts";
import { writeSetting } from "../../../data/settings.ts";
import { LinkCode, SharedLink } from "../../../parts/shared-link.tsx";
import { ErrorNote, Wait } from "../../../ui/index.ts";
import { consentSetting } from "../consent-file.ts";

/** The request for consent as a short link and a QR code. Relays carry it, sealed, and bring the consent back by themselves. */
export function ShortLink({ record }: { readonly record: QueryRecord }): ReactNode {
  const { queryId } = record;
  const asker = useAsker();
  const { relays, networkKey } = useSession();
  const link = useQuery({
    queryKey: ["short-link", networkKey, queryId],
    enabled: asker !== undefined,
    staleTime: Number.POSITIVE_INFINITY,
    retry: false,
    queryFn: ({ signal }) => (asker as Asker).shortLink(queryId, { app: document.baseURI, relays, signal }),
  });
  if (link.error !== null) return <ErrorNote error={link.error} onRetry={() => void link.refetch()} />;
  if (link.data === undefined) return <Wait>Making the link</Wait>;
  return (
    <div className="stack">
      <p>Send them this link, or let them scan the code. When they agree, you'll see it here.</p>
      <SharedLink fragment={new URL(link.data).hash} label="Link for them" copyLabel="Copy the link" />
      <LinkCode text={link.data} label="QR code of the link for them" />
      <p className="soft small">
        Anyone with the link can read the question. The servers that pass it on can't: only the link opens it.
      </p>
    </div>
  );
}

/** Waits for a consent from the relays, and stores it as if it were given in this browser. */
export function useConsentByRelay({ queryId }: QueryRecord): void {
  const asker = useAsker();
  const { relays } = useSession();
  useEffect(() => {
    if (asker === undefined) return;
    const controller = new AbortController();
    asker
      .consent(queryId, { relays, signal: controller.signal })
      .then((file) => writeSetting(consentSetting(queryId), file))
      // The page was left; or it's pasted by hand.
      .catch(() => {});
    return () => controller.abort();
  }, [asker, relays, queryId]);
}
