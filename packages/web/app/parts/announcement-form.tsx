import { FatalError } from "@quorate/core";
import { settingsOf } from "@quorate/programs/internal";
import type { CertificateAccepts } from "@quorate/sdk";
import { readAnnouncement } from "@quorate/sdk/internal";
import { type ReactNode, useMemo, useState } from "react";
import { type Address, isAddress } from "viem";
import { explain } from "../lib/explain.ts";
import { useTask } from "../lib/use-task.ts";
import { Button, Checkbox, Dialog, Disclosure, ErrorNote, FileDrop, TextField } from "../ui/index.ts";
import { type ChosenTable, readChosenTable, TableChoice } from "./table-choice.tsx";
import { type TakenLink, takeLink } from "./take-link.ts";

/** What a reader requires of a job. */
export type Requirements = Pick<
  CertificateAccepts,
  "requester" | "rules" | "settings" | "engine" | "notBefore" | "table" | "encoding"
> & {
  /** A link has the account and the rules, so it only comes with a time and a table. */
  readonly link?: TakenLink;
};

const EMPTY = { announcement: "", requester: "", rules: "", settings: "", engine: "", notBefore: "" };

const PROBLEMS = {
  incomplete:
    "Paste the link. Or paste a whole announcement and nothing else, from “Quorate announcement” to the end of its hash.",
  altered: "Its words don't match its hash, so it was changed or damaged. Copy it again from where it was published.",
  unknownProgram: "It names a program that this version of the app doesn't have.",
} as const;

/** Lets a reader require what the organizer announced. It's never filled in from the certificate or its link. */
export default function AnnouncementForm({
  isOpen,
  hasData,
  hasNote,
  isDrawJob,
  onCompare,
  onClose,
}: {
  readonly isOpen: boolean;
  /** Whether the certificate shows data that a table can be compared with. */
  readonly hasData: boolean;
  /** Whether the job says how its table was read. One that doesn't can't have followed a mapping. */
  readonly hasNote: boolean;
  readonly isDrawJob: boolean;
  readonly onCompare: (required: Requirements) => void;
  readonly onClose: () => void;
}): ReactNode {
  const [typed, setTyped] = useState(EMPTY);
  const [table, setTable] = useState<ChosenTable>();
  const [linkFile, setLinkFile] = useState<{ readonly name: string; readonly link: TakenLink }>();
  const [skipsTable, setSkipsTable] = useState(false);
  const { run, error } = useTask();
  const { required, errors, isDraw, withoutTable } = useMemo(() => parseForm(typed, linkFile?.link), [typed, linkFile]);
  const canSkipTable = hasNote && !hasData && withoutTable !== undefined && withoutTable !== required?.rules;

  const bind = (name: keyof typeof EMPTY) => ({
    value: typed[name],
    error: errors[name],
    onChange: (value: string) => setTyped({ ...typed, [name]: value }),
  });
  const compare = async (): Promise<void> => {
    const rules = canSkipTable && skipsTable ? withoutTable : required?.rules;
    onCompare({ ...required, rules, ...(await readChosenTable(table)) });
    onClose();
  };

  const takeFile = async (file: File): Promise<void> => {
    const link = takeLink(await file.text());
    if (link === undefined)
      throw new FatalError("FORM_INCOMPLETE", "That isn't a link's file. Download it on the link's page.");
    setLinkFile({ name: file.name, link });
  };

  const isEmpty = typed.announcement.trim() === "" && linkFile === undefined;
  const isCountAsText = !isEmpty && required?.rules !== undefined && !isDraw;
  const accountField = (
    <TextField
      label="The organizer's account"
      hint="A count's announcement as text names none. Without it, anyone's count passes."
      {...bind("requester")}
    />
  );
  const timeField = (
    <TextField
      label="When did you first see the draw announced?"
      hint="In your local time. The list must have been locked after that."
      type="datetime-local"
      {...bind("notBefore")}
    />
  );

  return (
    <Dialog title="Compare" isOpen={isOpen} onClose={onClose}>
      {linkFile === undefined ? (
        <TextField
          label="The organizer's link"
          hint="Take it from the post before the vote or the draw. One that only came with the result proves nothing. An announcement as text works too."
          rows={3}
          {...bind("announcement")}
        />
      ) : (
        <p className="row-apart">
          <code>{linkFile.name}</code>
          <Button isSmall kind="quiet" onPress={() => setLinkFile(undefined)}>
            Remove
          </Button>
        </p>
      )}
      {isEmpty && (
        <FileDrop
          isCompact
          label="Have the link's file? Drop it here."
          button="Choose a file"
          accept={[".json", "application/json"]}
          onFiles={([file]) => file && void run(() => takeFile(file))}
        />
      )}
      {(isDraw || (isDrawJob && required?.link !== undefined)) && timeField}
      {canSkipTable && (
        <Checkbox isSelected={skipsTable} onChange={setSkipsTable}>
          Skip the rules for columns and rows, which this certificate hides
        </Checkbox>
      )}
      {isCountAsText && accountField}
      {hasData && <TableChoice chosen={table} onChange={setTable} />}
      {isEmpty && (
        <Disclosure title="I only have a hash or settings" isOpenAtFirst={Object.values(typed).some(Boolean)}>
          <div className="stack">
            {accountField}
            <TextField
              label="Rules hash"
              hint="A hash doesn't say what it stands for, so also read the certificate's details."
              {...bind("rules")}
            />
            <TextField
              label="Announced settings"
              hint="Write one on each line."
              placeholder="winners=3"
              rows={2}
              {...bind("settings")}
            />
            <TextField label="Engine" {...bind("engine")} />
            {timeField}
          </div>
        </Disclosure>
      )}
      {error === undefined ? undefined : <ErrorNote error={error} />}
      <Button kind="primary" isDisabled={Object.values(errors).some(Boolean)} onPress={() => void run(compare)}>
        Compare
      </Button>
    </Dialog>
  );
}

function parseForm(
  typed: typeof EMPTY,
  fromFile: TakenLink | undefined,
): {
  readonly required?: Requirements;
  readonly errors: Partial<Record<keyof typeof EMPTY, string | undefined>>;
  readonly isDraw?: boolean;
  readonly withoutTable?: string;
} {
  const isTime = /^(2\d{3}-|$)/.test(typed.notBefore);
  const timeError = isTime ? undefined : "Check the year.";
  const notBefore = typed.notBefore === "" ? undefined : Date.parse(typed.notBefore) / 1_000;

  try {
    const link = fromFile ?? takeLink(typed.announcement);
    if (link !== undefined) return { required: { link, notBefore }, errors: { notBefore: timeError } };
  } catch (error) {
    return { errors: { announcement: explain(error).message } };
  }

  const requester = (typed.requester.trim() || undefined) as Address | undefined;
  const isAccount = requester === undefined || isAddress(requester, { strict: false });
  const accountError = isAccount ? undefined : "Paste the whole address: 0x and 40 more characters.";

  if (typed.announcement.trim() !== "") {
    const read = readAnnouncement(typed.announcement);
    if (typeof read === "string") return { errors: { announcement: PROBLEMS[read] } };

    const { rules, isDraw, withoutTable } = read;
    return isDraw
      ? { required: { rules, notBefore }, errors: { notBefore: timeError }, isDraw, withoutTable }
      : { required: { rules, requester }, errors: { requester: accountError }, withoutTable };
  }

  const rules = typed.rules.trim() || undefined;
  const engine = typed.engine.trim() || undefined;
  const lines = typed.settings.split("\n").flatMap((line) => line.trim().replace(/\s*=/, "=") || []);
  const settings = lines.length === 0 ? undefined : settingsOf(lines);

  const isHash = rules === undefined || /^(0x)?[0-9a-f]{64}$/i.test(rules);
  const isEngine = engine === undefined || /^[\w-]+@\S+$/.test(engine);
  const areSettings = Object.keys(settings ?? {}).length === lines.length;
  return {
    required: { requester, rules, settings, engine, notBefore },
    errors: {
      requester: accountError,
      rules: isHash ? undefined : "Paste the whole hash: 0x and 64 more characters.",
      settings: areSettings ? undefined : "Write each setting once, with an equals sign between its name and value.",
      engine: isEngine ? undefined : "Write its name and version, such as wasi-p1@1.3.0.",
      notBefore: timeError,
    },
  };
}
