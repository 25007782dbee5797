import { lazy, type ReactNode, Suspense, useState } from "react";
import { useTask } from "../../lib/use-task.ts";
import { Button, Card, Disclosure, ErrorNote, Note, Select, TextField, Wait } from "../../ui/index.ts";
import type { PartProblems } from "./build-parts.ts";
import { ChooseProgram } from "./choose-program.tsx";
import { DataCard } from "./data-card.tsx";
import { type DraftLimits, emptyDraft, once } from "./draft.ts";
import { type Example, loadExample } from "./examples.ts";
import { BLANK_PROGRAMS } from "./files.ts";
import { getDefaultLimits, getLimitsForTime } from "./limits.ts";
import type { LinkPlan } from "./link/use-link-plan.ts";
import { chooseProgram } from "./open-link.ts";
import { OwnProgram, written } from "./own-program.tsx";
import { getCustomProgramFiles, type Prepared } from "./table/prepare.ts";
import type { KnownTasks } from "./tasks/use-tasks.ts";
import type { Terms } from "./terms/use-terms.ts";
import type { StoredDraft } from "./use-draft.ts";
import type { Ready } from "./use-ready.ts";

const HowOften = lazy(() => import("./tasks/how-often.tsx"));
const ReadyProgram = lazy(() => import("./ready-program.tsx"));

const NO_STDIN = "-";

/** The data, and the program that runs on it. */
export function ProgramSection({
  stored,
  known,
  ready,
  terms,
  linked,
  prepared,
  problems,
  preview,
}: {
  readonly stored: StoredDraft;
  readonly known: KnownTasks;
  readonly ready: Ready | undefined;
  readonly terms: Terms | undefined;
  readonly linked: LinkPlan | undefined;
  readonly prepared: Prepared;
  readonly problems: PartProblems | undefined;
  /** Stands below the editor. */
  readonly preview: ReactNode;
}): ReactNode {
  const { draft, files, change, changeFiles } = stored;
  const loading = useTask();
  const [isAskedForBatch, setAskedForBatch] = useState(draft.each !== undefined);
  const takeExample = async (example: Example): Promise<void> => {
    changeFiles(await loadExample(example));
    change({
      source: "example",
      example: example.id,
      args: example.args.join("\n"),
      stdin: "",
      label: example.title,
      limits: emptyDraft.limits,
      columns: undefined,
      published: undefined,
      ...once,
    });
  };
  const write = async (): Promise<void> => {
    const own = await getCustomProgramFiles(stored.latest(), true);
    changeFiles({ ...own, program: written(BLANK_PROGRAMS["program.js"], "program.js") });
    change({
      source: "editor",
      example: undefined,
      args: "",
      stdin: "",
      reading: undefined,
      limits: getDefaultLimits("program.js"),
      ...once,
    });
    scrollTo({ top: 0 });
  };
  const edit = (): void => {
    // The program goes on reading the columns that it knows.
    if (prepared.files !== undefined) changeFiles({ ...prepared.files, note: undefined });
    const settings = Object.entries({ ...ready?.settings, ...ready?.later });
    change({
      source: "editor",
      example: undefined,
      published: undefined,
      columns: undefined,
      later: undefined,
      link: undefined,
      args: settings.map(([name, value]) => `${name}=${value}`).join("\n"),
    });
    scrollTo({ top: 0 });
  };
  const title = ready?.program.title ?? (draft.source === "example" ? draft.label : "Your program");

  // The editor comes first, so that it fits on the screen with its preview. The key keeps the card's state as it moves.
  const isEditing = draft.source === "editor";
  const data = <DataCard key="data" stored={stored} prepared={prepared} isLocked={ready?.isFixed === true} />;

  return (
    <>
      {!isEditing && data}
      <Card
        isPlain
        title={files.program === undefined ? "What do you want to do with it?" : title}
        aside={
          files.program === undefined ? undefined : (
            <Button
              isSmall
              kind="quiet"
              onPress={() => {
                // The next program begins with the table as it was brought.
                changeFiles({ ...files, program: undefined, data: files.data.map((file) => file.from?.file ?? file) });
                change({
                  ...(draft.source !== "ready" && { reading: files.data[0]?.from?.reading }),
                  source: "example",
                  example: undefined,
                  published: undefined,
                  columns: undefined,
                  ...once,
                  args: "",
                  label: "",
                });
              }}
            >
              Choose something else
            </Button>
          )
        }
      >
        <div className="stack" data-step="program">
          {loading.isBusy ? <Wait>Loading it</Wait> : undefined}
          {loading.error === undefined ? undefined : <ErrorNote error={loading.error} />}
          {files.program === undefined ? (
            <ChooseProgram
              onReady={(name) => void loading.run(() => chooseProgram(stored, name))}
              onPublished={(file) => void loading.run(() => chooseProgram(stored, undefined, file))}
              onExample={(example) => void loading.run(() => takeExample(example))}
              onWrite={() => void loading.run(write)}
            />
          ) : undefined}
          {draft.source === "ready" && files.program !== undefined ? (
            <Suspense fallback={<Wait>Loading the program</Wait>}>
              {ready === undefined ? undefined : (
                <ReadyProgram stored={stored} ready={ready} terms={terms} linked={linked} prepared={prepared} />
              )}
            </Suspense>
          ) : undefined}
          <OwnProgram stored={stored} onEdit={edit} preview={preview} />
          {files.program === undefined || draft.source === "ready" ? undefined : (
            <>
              <Disclosure
                title="Run it for each line or file"
                isOpenAtFirst={draft.each !== undefined}
                onOpen={() => setAskedForBatch(true)}
              >
                <div className="stack">
                  <Suspense>
                    {(isAskedForBatch || draft.each !== undefined) && <HowOften stored={stored} known={known} />}
                  </Suspense>
                </div>
              </Disclosure>
              <Options stored={stored} problems={problems} />
            </>
          )}
          {known.kind === "refused" && draft.each === undefined ? (
            <Note tone="bad">
              <p>{known.problem}</p>
            </Note>
          ) : undefined}
        </div>
      </Card>
      {isEditing && data}
    </>
  );
}

/** Options that most programs don't need. */
function Options({
  stored: { draft, files, change },
  problems,
}: {
  readonly stored: StoredDraft;
  readonly problems: PartProblems | undefined;
}): ReactNode {
  const getArgumentsHint = () => {
    if (draft.each === undefined) return "One per line. Python finds them in sys.argv, JavaScript as args.";
    if (draft.each === "lines") return `One per line. ${"{column}"} stands for a cell.`;
    return `One per line. ${"{file}"} stands for the file's name.`;
  };

  return (
    <Disclosure
      title="Arguments, input and limits"
      isOpenAtFirst={problems !== undefined && Object.keys(problems.limits).length > 0}
    >
      <div className="stack">
        <div className="grid-2">
          <TextField
            label="Arguments"
            hint={getArgumentsHint()}
            rows={3}
            value={draft.args}
            onChange={(args) => change({ args })}
            error={problems?.args}
          />
          <Select
            label="Standard input"
            hint={problems?.stdin ?? "A data file that the program reads as its input."}
            value={draft.stdin === "" ? NO_STDIN : draft.stdin}
            onChange={(name) => change({ stdin: name === NO_STDIN ? "" : name })}
            options={[{ id: NO_STDIN, label: "None" }, ...files.data.map(({ name }) => ({ id: name, label: name }))]}
          />
        </div>
        <Limits
          limits={draft.limits}
          problems={problems?.limits ?? {}}
          onChange={(limits) => change({ limits: { ...draft.limits, ...limits } })}
        />
      </div>
    </Disclosure>
  );
}

function Limits({
  limits,
  problems,
  onChange,
}: {
  readonly limits: DraftLimits;
  readonly problems: PartProblems["limits"];
  readonly onChange: (limits: Partial<DraftLimits>) => void;
}): ReactNode {
  return (
    <div className="grid-2">
      <TextField
        label="Compute limit"
        unit="million steps"
        inputMode="numeric"
        hint="It follows the time limit. Every provider stops at the same step."
        value={limits.fuelMillions}
        onChange={(fuelMillions) => onChange({ fuelMillions })}
        error={problems.fuelMillions}
      />
      <TextField
        label="Memory"
        unit="MiB"
        inputMode="numeric"
        hint="For the program and its interpreter."
        value={limits.memoryMiB}
        onChange={(memoryMiB) => onChange({ memoryMiB })}
        error={problems.memoryMiB}
      />
      <TextField
        label="Output"
        unit="KiB"
        inputMode="numeric"
        hint="Largest result."
        value={limits.outputKiB}
        onChange={(outputKiB) => onChange({ outputKiB })}
        error={problems.outputKiB}
      />
      <TextField
        label="Time"
        unit="s"
        inputMode="numeric"
        hint="After that, a provider gives up."
        value={limits.wallTimeS}
        onChange={(wallTimeS) => onChange(getLimitsForTime(wallTimeS))}
        error={problems.wallTimeS}
      />
    </div>
  );
}
