import { programHashOf } from "@quorate/core/internal";
import { findSettingWarnings, programOfHash } from "@quorate/programs/internal";
import { describeVersions, explainScriptError } from "@quorate/runtimes/internal";
import { type ReactNode, useMemo } from "react";
import { Note } from "../../ui/index.ts";
import type { TriedRun } from "../../workers/run.ts";
import { tryPython } from "./choose-python.ts";
import type { Parts } from "./draft.ts";
import styles from "./request.module.css";

/** A script's versions, and what to know about its settings or its failure. */
export default function ScriptNotes({
  parts,
  run,
}: {
  readonly parts: Parts;
  readonly run: TriedRun | undefined;
}): ReactNode {
  const pkg = useMemo(() => tryPython(parts), [parts]);
  const versions = useMemo(() => pkg && describeVersions(pkg), [pkg]);
  const warnings = useMemo(() => (pkg ? [findReadyWarnings(pkg), findRunWarnings(pkg, run)].flat() : []), [pkg, run]);

  return (
    <>
      {versions === undefined ? undefined : <p className="soft small">{versions}</p>}
      {warnings.map((words) => (
        <Note key={words} tone="warn">
          <p className={styles.lines}>{words}</p>
        </Note>
      ))}
    </>
  );
}

function findReadyWarnings(parts: Parts): readonly string[] {
  const { engine, args } = parts.manifest;
  const ready = engine.name === "quickjs" ? programOfHash(programHashOf(parts)) : undefined;
  return ready === undefined ? [] : findSettingWarnings(ready, args);
}

function findRunWarnings(parts: Parts, run: TriedRun | undefined): readonly string[] {
  return run?.kind === "failed" ? [explainScriptError(parts, run.diagnostics) ?? []].flat() : [];
}
