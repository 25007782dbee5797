import type { RunLimits } from "@quorate/core/internal";
import { fitLimits } from "@quorate/sdk/internal";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { Button, ErrorNote, Wait } from "../../ui/index.ts";
import { runInWorker } from "../../workers/run.ts";
import type { Parts } from "./draft.ts";
import { loadParts } from "./load-parts.ts";

/** Runs a program that hit a limit again with higher ones, on request, and passes on those that are enough. */
export default function NeededLimits({
  pkg,
  onFound,
}: {
  readonly pkg: Parts;
  readonly onFound: (limits: RunLimits) => void;
}): ReactNode {
  const [asked, setAsked] = useState<Parts>();
  const [failed, setFailed] = useState<{ readonly pkg: Parts; readonly error?: unknown }>();
  const report = useRef(onFound);
  report.current = onFound;

  useEffect(() => {
    if (asked !== pkg) return;
    const stop = new AbortController();
    const { signal } = stop;
    const fit = async () =>
      fitLimits(await loadParts(pkg), pkg.manifest.limits, {
        run: (raised, headroom) => runInWorker(raised, { signal, headroom }),
      });
    fit().then(
      ({ pkg: sized, result }) => {
        if (signal.aborted) return;
        if (result.kind === "ok") report.current(sized.manifest.limits);
        else setFailed({ pkg });
      },
      (error: unknown) => signal.aborted || setFailed({ pkg, error }),
    );
    return () => stop.abort();
  }, [asked, pkg]);

  if (failed?.pkg === pkg && failed.error !== undefined) return <ErrorNote error={failed.error} />;
  if (failed?.pkg === pkg) return <p>It doesn't finish with much higher limits either. Give it less to do.</p>;
  if (asked === pkg) return <Wait>Running it with higher limits</Wait>;
  return (
    <div className="row">
      <Button isSmall onPress={() => setAsked(pkg)}>
        Raise the limits as needed
      </Button>
    </div>
  );
}
