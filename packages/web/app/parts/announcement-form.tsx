import { settingsOf } from "@quorate/programs/internal";
import type { CertificateAccepts } from "@quorate/sdk";
import { readAnnouncement } from "@quorate/sdk/internal";
import { type ReactNode, useMemo, useState } from "react";
import { type Address, isAddress } from "viem";
import { useTask } from "../lib/use-task.ts";
import { Button, Checkbox, Dialog, Disclosure, ErrorNote, TextField } from "../ui/index.ts";
import { TableChoice } from "./table-choice.tsx";

/** What a reader requires of a job. */
export type Requirements = Pick<
  CertificateAccepts,
  "requester" | "rules" | "settings" | "engine" | "notBefore" | "table"
>;

const EMPTY = { announcement: "", requester: "", rules: "", settings: "", engine: "", notBefore: "" };

const PROBLEMS = {
  incomplete: "Paste the whole announcement and nothing else, from “Quorate announcement” to the end of its hash.",
  altered: "Its words don't match its hash, so it was changed or damaged. Copy it again from where it was published.",
  unknownProgram: "It names a program that this version of the app doesn't have.",
} as const;

/** Lets a reader require what the organizer announced. It's never filled in from the certificate or its link. */
export default function AnnouncementForm({
  isOpen,
  hasData,
  hasNote,
  onCompare,
  onClose,
}: {
  readonly isOpen: boolean;
  /** Whether the certificate shows data that a table can be compared with. */
  readonly hasData: boolean;
  /** Whether the job says how its table was read. One that doesn't can't have followed a mapping. */
  readonly hasNote: boolean;
  readonly onCompare: (required: Requirements) => void;
  readonly onClose: () => void;
}): ReactNode {
  const [typed, setTyped] = useState(EMPTY);
  const [table, setTable] = useState<File>();
  const [skipsTable, setSkipsTable] = useState(false);
  const { run, error } = useTask();
  const { required, errors, isDraw, withoutTable } = useMemo(() => parseForm(typed), [typed]);
  const canSkipTable = hasNote && !hasData && withoutTable !== undefined && withoutTable !== required?.rules;

  const bind = (name: keyof typeof EMPTY) => ({
    value: typed[name],
    error: errors[name],
    onChange: (value: string) => setTyped({ ...typed, [name]: value }),
  });
  const compare = async (): Promise<void> => {
    const rules = canSkipTable && skipsTable ? withoutTable : required?.rules;
    onCompare({ ...required, rules, table: table && new Uint8Array(await table.arrayBuffer()) });
    onClose();
  };

  const hasText = typed.announcement.trim() !== "";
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
      <TextField
        label="The organizer's announcement"
        hint="If you were given a link, open that instead. Paste the text that was published before the vote or the draw. One that only came with the result proves nothing."
        rows={5}
        {...bind("announcement")}
      />
      {isDraw && timeField}
      {canSkipTable && (
        <Checkbox isSelected={skipsTable} onChange={setSkipsTable}>
          Skip the rules for columns and rows, which this certificate hides
        </Checkbox>
      )}
      {!isDraw && (
        <TextField
          label="The organizer's account"
          hint="A count's announcement as text names none. Without it, anyone's count passes."
          {...bind("requester")}
        />
      )}
      {hasData && <TableChoice file={table} onChange={setTable} />}
      {!hasText && (
        <Disclosure title="I only have a hash or settings" isOpenAtFirst={Object.values(typed).some(Boolean)}>
          <div className="stack">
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

function parseForm(typed: typeof EMPTY): {
  readonly required?: Requirements;
  readonly errors: Partial<Record<keyof typeof EMPTY, string | undefined>>;
  readonly isDraw?: boolean;
  readonly withoutTable?: string;
} {
  const isTime = /^(2\d{3}-|$)/.test(typed.notBefore);
  const timeError = isTime ? undefined : "Check the year.";
  const notBefore = typed.notBefore === "" ? undefined : Date.parse(typed.notBefore) / 1_000;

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
