import { settingsOf } from "@quorate/programs";
import type { CertificateAccepts } from "@quorate/sdk";
import { type ReactNode, useState } from "react";
import { Button, Disclosure, ErrorNote, FileDrop, TextField } from "../ui/index.ts";
import styles from "./certificate-view.module.css";

/** What a reader requires of a job, from its announcement. */
export type Announcement = Pick<CertificateAccepts, "rules" | "settings" | "engine" | "notBefore" | "table">;

const EMPTY = { rules: "", settings: "", engine: "", notBefore: "" };

/** Lets a reader require what the organizer announced. It's never filled in from the certificate or its link. */
export default function AnnouncementForm({
  onCheck,
}: {
  readonly onCheck: (announcement: Announcement) => void;
}): ReactNode {
  const [typed, setTyped] = useState(EMPTY);
  const [table, setTable] = useState<File>();
  const [failure, setFailure] = useState<unknown>();
  const bind = (name: keyof typeof EMPTY) => ({
    value: typed[name],
    onChange: (value: string) => setTyped({ ...typed, [name]: value }),
  });

  const rules = typed.rules.trim() || undefined;
  const engine = typed.engine.trim() || undefined;
  const lines = typed.settings.split("\n").flatMap((line) => line.trim().replace(/\s*=/, "=") || []);
  const settings = lines.length === 0 ? undefined : settingsOf(lines);
  const notBefore = typed.notBefore === "" ? undefined : Date.parse(typed.notBefore) / 1_000;

  const isHash = rules === undefined || /^(0x)?[0-9a-f]{64}$/i.test(rules);
  const isEngine = engine === undefined || /^[\w-]+@\S+$/.test(engine);
  const areSettings = Object.keys(settings ?? {}).length === lines.length;

  const compare = async (): Promise<void> => {
    setFailure(undefined);
    onCheck({ rules, settings, engine, notBefore, table: table && new Uint8Array(await table.arrayBuffer()) });
  };

  return (
    <div className={styles.screenOnly}>
      <Disclosure title="Compare with the announcement">
        <div className="stack">
          <p>Enter what the organizer announced before the job ran. Don't copy it from this certificate.</p>
          <TextField
            label="Rules hash"
            hint="It covers the program, the settings and the engine, but not the data."
            error={isHash ? undefined : "Paste the whole hash: 0x and 64 more characters."}
            {...bind("rules")}
          />
          <FileDrop
            label={
              table?.name ??
              "Drop the published table, to check that it yields the job's data. It stays in this browser."
            }
            button="Choose the table"
            onFiles={([file]) => setTable(file)}
          />
          {failure === undefined ? undefined : <ErrorNote error={failure} />}
          <TextField
            label="Announced settings"
            hint="Write one on each line."
            placeholder="winners=3"
            rows={2}
            error={areSettings ? undefined : "Write each setting once, with an equals sign between its name and value."}
            {...bind("settings")}
          />
          <TextField
            label="Engine"
            error={isEngine ? undefined : "Write its name and version, such as wasi-p1@1.3.0."}
            {...bind("engine")}
          />
          <TextField
            label="For a draw: when you saw the announcement"
            hint="In your local time. A list that was locked earlier isn't accepted."
            type="datetime-local"
            {...bind("notBefore")}
          />
          <div className="row">
            <Button
              isSmall
              isDisabled={!(isHash && isEngine && areSettings)}
              onPress={() => void compare().catch(setFailure)}
            >
              Compare
            </Button>
          </div>
        </div>
      </Disclosure>
    </div>
  );
}
