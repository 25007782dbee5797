import { type ReactNode, useEffect, useRef, useState } from "react";
import { useSession } from "../../connection/index.ts";
import { useAddressQuery } from "../../lib/location.ts";
import { Button, ErrorNote, Note, Page, Wait } from "../../ui/index.ts";
import { isDisposable } from "./draft.ts";
import { openLinkForm, parseLink } from "./open-link.ts";
import { RequestForm } from "./request-form.tsx";
import { type StoredDraft, useDraft } from "./use-draft.ts";

/** The page for a new job. */
export default function RequestPage(): ReactNode {
  const stored = useDraft();
  const { isOpening, error } = useLinked(stored);
  return (
    <Page title="New job" width={stored?.files.program === undefined ? "narrow" : "wide"}>
      {error === undefined ? undefined : <ErrorNote error={error} />}
      {stored?.aside === undefined ? undefined : (
        <Note>
          <p>You were working on another job. It's still here.</p>
          <div className="row">
            <Button isSmall onPress={() => void stored.aside?.takeBack()}>
              Go back to it
            </Button>
            <Button isSmall kind="quiet" onPress={() => void stored.aside?.forget()}>
              Forget it
            </Button>
          </div>
        </Note>
      )}
      {stored === undefined || isOpening ? <Wait>Loading the form</Wait> : <RequestForm stored={stored} />}
    </Page>
  );
}

/** Loads the program, example or announcement that the URL names. */
function useLinked(stored: StoredDraft | undefined): { readonly isOpening: boolean; readonly error: unknown } {
  const [query, setQuery] = useAddressQuery();
  const [error, setError] = useState<unknown>();
  const { jobs: client, relays } = useSession();
  const latest = useRef({ stored, setQuery, client, relays });
  latest.current = { stored, setQuery, client, relays };
  const isRead = stored !== undefined;
  const wanted = ["program", "code", "own", "link"].some((name) => query.has(name)) ? query.toString() : undefined;
  useEffect(() => {
    if (!isRead || wanted === undefined) return;
    setError(undefined);

    // A link can finish loading after its page was left, when another page may be editing the form.
    let isCurrent = true;
    const open = async (): Promise<void> => {
      const { stored: now } = latest.current;
      const asked = new URLSearchParams(wanted);
      const part = asked.get("link");
      const form = part === null ? await parseLink(asked) : await openLinkForm(latest.current, part);
      // The form of the same link may have a locked list.
      const isOpen = part !== null && now?.draft.link?.hash === form?.draft.link?.hash;
      if (!isCurrent || isOpen) return;

      if (form !== undefined) await now?.replace(form);
      else if (now !== undefined && isDisposable(now)) await now.clear();
    };
    open()
      .catch(setError)
      .finally(() => isCurrent && latest.current.setQuery(new URLSearchParams()));
    return () => {
      isCurrent = false;
    };
  }, [isRead, wanted]);
  return { isOpening: wanted !== undefined, error };
}
