import type { Program } from "@quorate/programs";
import { argumentsOf, findProgram, markTypedSeed, takesCandidates } from "@quorate/programs/internal";
import type { ReactNode } from "react";
import { AddressName } from "../../connection/index.ts";
import { useTask } from "../../lib/use-task.ts";
import { routes } from "../../routes.ts";
import { Button, Disclosure, ErrorNote, Note } from "../../ui/index.ts";
import { isExample } from "./draft.ts";
import { getExampleSettings } from "./fixed-list.ts";
import { LaterNumber } from "./later-number.tsx";
import { CopiedAnnouncement } from "./link/copied-announcement.tsx";
import { BoundLink, CreateLink } from "./link/link-step.tsx";
import type { LinkPlan } from "./link/use-link-plan.ts";
import { chooseVersion } from "./open-link.ts";
import { SettingField } from "./setting-field.tsx";
import { StepCard } from "./step-card.tsx";
import { CandidatesField } from "./table/candidates-field.tsx";
import { MappingForm } from "./table/mapping-form.tsx";
import { OrderNote } from "./table/order-note.tsx";
import type { Prepared } from "./table/prepare.ts";
import type { Terms } from "./terms/use-terms.ts";
import type { StoredDraft } from "./use-draft.ts";
import type { Ready } from "./use-ready.ts";

/** Settings whose defaults suit almost everyone. */
const RARE = new Set(["places", "decimal", "total-line", "lower", "withdrawn"]);

/** A ready program: which columns it reads, and its settings. */
export default function ReadyProgram({
  stored,
  ready,
  terms,
  linked,
  prepared,
}: {
  readonly stored: StoredDraft;
  readonly ready: Ready;
  readonly terms: Terms | undefined;
  readonly linked: LinkPlan | undefined;
  readonly prepared: Prepared;
}): ReactNode {
  const { change } = stored;
  const { program, author, settings, isFixed } = ready;
  const switching = useTask();

  // Its form offers the newest version's settings, and runs the version that they choose.
  const isRewardRoot = program.name === "reward-root" && author === undefined;
  const offered = (isRewardRoot && findProgram("reward-root@1.3")) || program;
  const set = (name: string, value: string): void => {
    const next = { ...settings, [name]: value };
    change({ args: argumentsOf(next).join("\n") });
    if (isRewardRoot && findProgram(program.name, next) !== findProgram(program.name, settings))
      void switching.run(() => chooseVersion(stored, program.name));
  };

  const { sheet, shown } = prepared;
  const isElection = takesCandidates(program);
  const hasOwnField = (name: string): boolean => isElection && name === "candidates";
  const accepted = program.options.map(({ name }) => name);
  const options = offered.options.filter(
    ({ name, comesLater }) => comesLater === undefined && accepted.includes(name) && !hasOwnField(name),
  );
  const common = options.filter(({ name }) => !RARE.has(name));
  const needed = common.filter(({ otherwise }) => otherwise === undefined);
  const first = needed.length > 0 ? needed : common;
  const rest = options.filter((option) => !first.includes(option));
  const fields = (shown: Program["options"]): ReactNode => (
    <div className="grid-2" data-step="settings">
      {shown.map((option) => (
        <SettingField key={option.name} ready={ready} option={option} onChange={(value) => set(option.name, value)} />
      ))}
    </div>
  );

  const isDraw = program.options.some(({ comesLater }) => comesLater !== undefined);
  const hasNoSample = isElection && stored.files.data.length === 0;
  const hasColumns = hasNoSample || Boolean(prepared.files?.data.length);
  const isComplete = hasColumns && shown?.isSettled !== false && ready.problem === undefined;
  const isIntroduced = (stored.files.data.length === 0 && linked === undefined) || author !== undefined;
  const isEarlierCount = program.name === "stv" && author === undefined && !isElection;
  const canAnnounce = !isDraw && !isEarlierCount && author === undefined && linked === undefined && !isExample(stored);

  const renderColumns = (): ReactNode => {
    const countsAll = shown === undefined || (shown.isSettled && shown.view.leftOut.length === 0);
    if (stored.draft.typedNames && countsAll) return undefined;
    if (shown !== undefined) return <MappingForm stored={stored} shown={shown} isLocked={isFixed} />;
    if (sheet !== undefined || prepared.files?.data.length || linked !== undefined) return undefined;
    return <Example stored={stored} program={program} />;
  };

  return (
    <div className="stack">
      {isIntroduced ? <p className="soft">{offered.about}</p> : undefined}
      {isRewardRoot && (
        <Note>
          <p>
            You get a Merkle root and proofs for your own contract, and nobody is paid. Quorate's RewardDistributor
            can't accept a job bought here. To pay out through it, use the template <code>quorate create rewards</code>.
          </p>
        </Note>
      )}
      {switching.error === undefined ? undefined : <ErrorNote error={switching.error} />}
      {author === undefined ? undefined : (
        <Note>
          <p>
            {program.title} {program.version} is by <AddressName address={author} />. Nobody else has looked at it, so
            read it below before you rely on it.
          </p>
        </Note>
      )}
      {renderColumns()}
      {isEarlierCount && <OrderNote prepared={prepared} />}
      {linked === undefined ? (
        <>
          {isElection && <CandidatesField stored={stored} ready={ready} shown={shown} />}
          {first.length === 0 ? undefined : fields(first)}
          {rest.length === 0 ? undefined : <Disclosure title="More settings">{fields(rest)}</Disclosure>}
          {isIntroduced ? undefined : <Disclosure title="How it works">{offered.about}</Disclosure>}
          <CopiedAnnouncement draft={stored.draft} ready={ready} shown={shown} />
        </>
      ) : (
        <StepCard title={isDraw ? "1. Publish your link" : "Your link"}>
          <p className="soft small">
            {isDraw
              ? "Publish it before you lock the list. It shows the rules now, and the winners later."
              : "Publish it before you collect the data. It shows the rules now, and the result later. Once the data is in, add it here, or open the link in any browser with this account."}
          </p>
          <BoundLink stored={stored} linked={linked} />
        </StepCard>
      )}
      {isDraw && shown?.isSettled !== false && (
        <LaterNumber stored={stored} ready={ready} terms={terms} linked={linked} prepared={prepared} />
      )}
      {canAnnounce && (
        <StepCard title="Announce the rules">
          <p className="soft small">
            You get one link, which shows the rules now and the result later. Publish it before you collect the data. A
            sample export with a few test rows is enough for that, and it's free.
          </p>
          {isComplete && hasNoSample && (
            <Note tone="warn">
              <p>
                Without a sample, your ballots must be a BLT file, or a table with only the columns 1, 2, 3 and so on.
                If you use a form, add its export first, even an empty one.
              </p>
              <p>
                If your BLT file groups equal ballots in one line, they count as weighted. Then set “Ballots with
                weights” to “Make them public”, or readers can't check them.
              </p>
            </Note>
          )}
          {isComplete && <CreateLink stored={stored} ready={ready} shown={shown} />}
          {isElection && (
            <p className="soft small">
              Did you announce this election as text, without candidates?{" "}
              <a href={routes.program("stv@1.1")}>Count it with the version that you announced.</a>
            </p>
          )}
        </StepCard>
      )}
    </div>
  );
}

/** Shows the columns that a table needs, until one is added. */
function Example({ stored, program }: { readonly stored: StoredDraft; readonly program: Program }): ReactNode {
  const { files, change, changeFiles } = stored;
  const { columns, example } = program;
  if (columns.length === 0) return undefined;
  return (
    <div className="stack-tight">
      <h3>Columns of a spreadsheet</h3>
      <ul>
        {columns.map(({ name, about, isOptional }) => (
          <li key={name}>
            <strong>{name}</strong>
            {isOptional ? " (optional)" : ""}: {about}
          </li>
        ))}
      </ul>
      <div className="row">
        <Button
          isSmall
          onPress={() => {
            const bytes = new TextEncoder().encode(example.text);
            changeFiles({ ...files, data: [{ name: example.file, bytes }] });
            change({
              ...getExampleSettings(program, markTypedSeed(program, example.options), bytes),
              columns: {},
              typedNames: undefined,
              reading: stored.draft.published === undefined ? undefined : { header: 1 },
            });
          }}
        >
          Try it with an example
        </Button>
      </div>
    </div>
  );
}
