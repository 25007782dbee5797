import { isQuorateError } from "@quorate/core";
import {
  announceLink,
  formatLinkPart,
  hasNamesake,
  isDraw,
  type OpenedLink,
  organizerWording,
} from "@quorate/sdk/internal/links";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { Address } from "viem";
import { useSession } from "../../../connection/index.ts";
import { runStore } from "../../../data/stores.ts";
import { useTask } from "../../../lib/use-task.ts";
import { LinkRules } from "../../../parts/link-rules.tsx";
import { LinkSharing } from "../../../parts/link-sharing.tsx";
import { UnpublishedJob } from "../../../parts/unpublished-job.tsx";
import { routes } from "../../../routes.ts";
import { WalletButtons } from "../../../shell/connect.tsx";
import { Button, ButtonLink, Checkbox, Disclosure, ErrorNote, Note, TextField, Wait } from "../../../ui/index.ts";
import type { ShownMapping } from "../table/sheet.ts";
import type { StoredDraft } from "../use-draft.ts";
import type { Ready } from "../use-ready.ts";
import { bindLink } from "./bind-link.ts";
import { DeriveJobKeys, PaidJob } from "./paid-job.tsx";
import type { LinkPlan } from "./use-link-plan.ts";

/** Names a draw or a count, and makes its link. Nothing is uploaded before that press. */
export function CreateLink({
  stored,
  ready: { program, author, settings, problem },
  shown,
  isDisabled = false,
}: {
  readonly stored: StoredDraft;
  readonly ready: Ready;
  readonly shown: ShownMapping | undefined;
  readonly isDisabled?: boolean;
}): ReactNode {
  const { jobs: client, relays, account } = useSession();
  const { run, isBusy, error } = useTask();
  const { drawName: name = "" } = stored.draft;
  const isDrawing = isDraw(program);
  const isNamed = name.trim() !== "";

  const create = async (requester: Address): Promise<void> => {
    const rules = { program: `${program.name}@${program.version}`, name, settings, ...shown?.announced };
    const announced = await announceLink({ client, relays, runStore }, { ...rules, requester, app: location.origin });

    // A sample must not become the link's first count.
    if (!isDrawing) stored.changeFiles({ ...stored.latest().files, data: [] });
    stored.change(bindLink(announced));
    await stored.flush();
  };

  const getNameLabel = (): string => {
    if (isDrawing) return "Name of the draw";
    return program.name === "stv" ? "Name of the election" : "Name for readers";
  };

  return (
    <>
      <TextField
        label={getNameLabel()}
        hint="It becomes public, and your account can use it only once."
        value={name}
        isDisabled={isDisabled || isBusy}
        onChange={(drawName) => stored.change({ drawName })}
      />
      {account === undefined && (isNamed || isDrawing) && <WalletButtons isCompact />}
      {account !== undefined && author === undefined && (
        <Button
          kind={isNamed ? "primary" : "secondary"}
          isDisabled={isDisabled || isBusy || !isNamed || problem !== undefined || shown?.isSettled === false}
          onPress={() => void run(() => create(account.address))}
        >
          Create the link
        </Button>
      )}
      {account?.isBurner && (
        <p className="soft small">
          Only this account can add the result, and your test wallet is only in this browser.
        </p>
      )}
      {isBusy && <Wait>Giving the encrypted rules to the market's servers</Wait>}
      {error !== undefined && <ErrorNote error={error} />}
    </>
  );
}

/** The link that a form's result is for. */
export function BoundLink({ stored, linked }: { readonly stored: StoredDraft; readonly linked: LinkPlan }): ReactNode {
  const { opened, plan, paidJob, error, retry } = linked;
  const { link } = stored.draft;
  const hasRulesError = isQuorateError(error, "LINK_RULES_DIFFER");

  return (
    <div className="stack" data-step="link">
      {error !== undefined && <ErrorNote error={error} {...(!hasRulesError && { onRetry: retry })} />}
      {isQuorateError(error, "LINK_KEYS_MISSING") && <DeriveJobKeys />}
      {opened === undefined && error === undefined && <Wait>Opening the link</Wait>}
      {opened !== undefined && (
        <>
          {plan?.published !== undefined && <Published opened={opened} />}
          {paidJob && link ? <PaidJob stored={stored} link={link} job={paidJob} /> : <UnpublishedJob opened={opened} />}
          <Namesake opened={opened} />
          <LinkSharing opened={opened} />
          <Disclosure title="The announced rules">
            <LinkRules announcement={opened.announcement} />
          </Disclosure>
          <DataChoice stored={stored} linked={linked} />
        </>
      )}
      <div className="row">
        <Button isSmall kind="quiet" onPress={() => stored.change({ link: undefined, label: "" })}>
          Go on without this link
        </Button>
      </div>
    </div>
  );
}

function Namesake({ opened }: { readonly opened: OpenedLink }): ReactNode {
  const { data: isShared } = useQuery({
    queryKey: ["namesake", opened.link.hash],
    gcTime: 0,
    networkMode: "always",
    queryFn: () => hasNamesake(runStore, opened),
  });
  if (!isShared || opened.results.length > 0) return undefined;

  return (
    <Note tone="warn">
      <p>{organizerWording.sameName}</p>
    </Note>
  );
}

function Published({ opened }: { readonly opened: OpenedLink }): ReactNode {
  return (
    <Note tone="good">
      <p>The link already shows this result, so there's nothing to pay for.</p>
      <ButtonLink isSmall href={routes.link(formatLinkPart(opened.link))}>
        See the result
      </ButtonLink>
    </Note>
  );
}

/** Whether ballots are public is one of the announced rules. For other data, the organizer says. */
function DataChoice({
  stored: { draft, change },
  linked: { opened, plan },
}: {
  readonly stored: StoredDraft;
  readonly linked: LinkPlan;
}): ReactNode {
  const { link } = draft;
  const isSelected = link?.showsData ?? plan?.showsData;
  const program = opened?.announcement.program;
  if (link === undefined || isSelected === undefined || program === undefined) return undefined;
  if (program.name === "stv" || plan?.published !== undefined) return undefined;

  return (
    <Checkbox isSelected={isSelected} onChange={(showsData) => change({ link: { ...link, showsData } })}>
      {isDraw(program) ? "Show the whole list on the link." : "Show the data on the link."}{" "}
      <span className="soft">Readers need it to fully verify the result.</span>
    </Checkbox>
  );
}
