import { type Package, programHashOf } from "@quorate/core/internal";
import { findSettingWarnings, programOfHash } from "@quorate/programs/internal";
import { describeVersions, explainScriptError } from "@quorate/runtimes/internal";
import { type ReactNode, useEffect, useMemo, useState } from "react";
import { Note } from "../../ui/index.ts";
import type { TriedRun } from "../../workers/run.ts";
import type { Parts } from "./draft.ts";
import { loadParts } from "./load-parts.ts";
import styles from "./request.module.css";

/** A script's versions, and what to know about its settings or its failure. */
export default function ScriptNotes({
  parts,
  done,
}: {
  readonly parts: Parts;
  readonly done: { readonly run: TriedRun; readonly warning?: string | undefined } | undefined;
}): ReactNode {
  const pkg = usePackage(parts);
  const versions = useMemo(() => pkg && describeVersions(pkg), [pkg]);
  const warnings = useMemo(
    () => (pkg ? [findReadyWarnings(pkg), findRunWarnings(pkg, done?.run), done?.warning ?? []].flat() : []),
    [pkg, done],
  );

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

/** Undefined while it loads, and for a program that can't be loaded. Its preview says why. */
function usePackage(parts: Parts): Package | undefined {
  const [loaded, setLoaded] = useState<{ readonly parts: Parts; readonly pkg?: Package }>();
  useEffect(() => {
    let isHere = true;
    const show = (pkg?: Package): void => void (isHere && setLoaded({ parts, ...(pkg && { pkg }) }));
    loadParts(parts).then(show, () => show());
    return () => {
      isHere = false;
    };
  }, [parts]);
  return loaded?.parts === parts ? loaded.pkg : undefined;
}

function findReadyWarnings(parts: Parts): readonly string[] {
  const { engine, args } = parts.manifest;
  const ready = engine.name === "quickjs" ? programOfHash(programHashOf(parts)) : undefined;
  return ready === undefined ? [] : findSettingWarnings(ready, args);
}

function findRunWarnings(parts: Parts, run: TriedRun | undefined): readonly string[] {
  return run?.kind === "failed" ? [explainScriptError(parts, run.diagnostics) ?? []].flat() : [];
}
