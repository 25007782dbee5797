import { formatLinkPart, isDraw, type OpenedLink } from "@quorate/sdk/internal/links";
import type { ReactNode } from "react";
import { isAddressEqual } from "viem";
import { useSession } from "../../connection/index.ts";
import { routes } from "../../routes.ts";
import { WalletButtons } from "../../shell/connect.tsx";
import { ButtonLink, Disclosure } from "../../ui/index.ts";

/** Leads the announced account to its job. */
export function OrganizerCard({ opened: { link, announcement, results } }: { readonly opened: OpenedLink }): ReactNode {
  const { account } = useSession();
  const { program, requester } = announcement;

  const hasResult = results.some(({ state }) => state === "found");
  if (isDraw(program) && hasResult) return undefined;

  if (account === undefined || !isAddressEqual(account.address, requester)) {
    return (
      <Disclosure title="I'm the organizer">
        <div className="stack">
          <p className="soft">
            Connect the organizer's account to run the job. No other account's result appears here.
          </p>
          {account === undefined && <WalletButtons isCompact />}
        </div>
      </Disclosure>
    );
  }

  const getLabel = (): string => {
    if (isDraw(program)) return "Draw the winners";
    if (program.name === "stv") return hasResult ? "Count again" : "Count the ballots";
    return hasResult ? "Run it again" : "Run the job";
  };

  return (
    <div className="row">
      <ButtonLink kind={hasResult ? "secondary" : "primary"} href={routes.runLink(formatLinkPart(link))}>
        {getLabel()}
      </ButtonLink>
    </div>
  );
}
