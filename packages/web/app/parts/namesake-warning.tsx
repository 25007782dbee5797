import type { LinkAnnouncement } from "@quorate/sdk/internal/links";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { noteLinkAccount } from "../data/links.ts";
import { Note } from "../ui/index.ts";

/** Warns if this browser has seen another account's link whose name looks the same. Either could be the real one. */
export function NamesakeWarning({ announcement }: { readonly announcement: LinkAnnouncement }): ReactNode {
  const { name, requester } = announcement;
  const { data: others = [] } = useQuery({
    queryKey: ["namesakes", name, requester],
    gcTime: 0,
    queryFn: async () => {
      const { getNameKey } = await import("@quorate/sdk/internal/links");
      return await noteLinkAccount(getNameKey({ name }), requester);
    },
  });
  if (others.length === 0) return undefined;

  return (
    <Note tone="warn">
      <p>
        <strong>You've also opened another account's link with this name.</strong> One of them may be an imitation. The
        other account:
      </p>
      {others.map((account) => (
        <p key={account}>
          <code>{account}</code>
        </p>
      ))}
    </Note>
  );
}
