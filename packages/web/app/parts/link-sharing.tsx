import {
  encodeLinkFile,
  formatLinkPart,
  getKeptUntil,
  type Link,
  type LinkBlocks,
  uploadLink,
} from "@quorate/sdk/internal/links";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useSession } from "../connection/index.ts";
import { locale } from "../lib/locale.ts";
import { saveText } from "../lib/save.ts";
import { useTask } from "../lib/use-task.ts";
import { routes } from "../routes.ts";
import { Button, ErrorNote } from "../ui/index.ts";
import { SharedLink } from "./shared-link.tsx";

/** A link with its QR code and file, and how long the servers keep it. */
export function LinkSharing({ opened }: { readonly opened: LinkBlocks & { readonly link: Link } }): ReactNode {
  const { link, results } = opened;
  const { relays, networkKey } = useSession();
  const upload = useTask();
  const kept = useQuery({
    queryKey: ["link kept until", networkKey, link.hash, results.map((each) => each.state === "found" && each.hash)],
    gcTime: 0,
    queryFn: async ({ signal }) => ({ until: await getKeptUntil(relays, opened, { signal }) }),
  });

  const putBack = async (): Promise<void> => {
    await uploadLink(relays, opened);
    await kept.refetch();
  };

  const describeLifetime = (until: number | undefined): string => {
    if (until === undefined) return "No server that answered has all of this link, so others may not see it.";
    const day = new Intl.DateTimeFormat(locale, { dateStyle: "long" }).format(until * 1_000);
    return `The market's servers keep it until ${day}. Anyone with its file can put it back.`;
  };

  return (
    <>
      <SharedLink
        fragment={routes.link(formatLinkPart(link))}
        label="Open the link"
        copyLabel="Copy the link"
        codeLabel="QR code of the link"
      >
        <Button onPress={() => saveText(`link-${link.hash.slice(2, 10)}.json`, encodeLinkFile(opened))}>
          Download its file
        </Button>
      </SharedLink>
      {kept.data !== undefined && (
        <p className="soft small">
          {describeLifetime(kept.data.until)}{" "}
          <Button isSmall kind="quiet" isDisabled={upload.isBusy} onPress={() => void upload.run(putBack)}>
            {kept.data.until === undefined ? "Put it back" : "Renew it"}
          </Button>
        </p>
      )}
      {upload.error !== undefined && <ErrorNote error={upload.error} />}
    </>
  );
}
